package io.statehouse.spring;

import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Stops an application that gives a model a guarded tool without its proxy, as in {@code prompt.tools(new Refunds())}.
 *
 * <p>It refuses a class that both registers tools and creates an object with guarded methods, unless the creating method may
 * return that object, as a {@code @Bean} method does. Tests are exempt.
 */
final class UnproxiedTools {
    private static final Pattern FRAMEWORK = Pattern.compile("org/springframework/ai/|dev/langchain4j/");
    private static final Pattern TEST = Pattern.compile("org/(junit|testng)/");
    private static final Set<String> REGISTRATIONS = Set.of("tools", "defaultTools", "toolObjects");

    private final @Nullable ClassLoader loader;
    private final Predicate<Class<?>> isGuarded;

    private UnproxiedTools(@Nullable ClassLoader loader, Predicate<Class<?>> isGuarded) {
        this.loader = loader;
        this.isGuarded = isGuarded;
    }

    /** @throws IllegalStateException if the application has such a class */
    static void refuse(ConfigurableListableBeanFactory beans, Predicate<Class<?>> isGuarded) {
        var search = new UnproxiedTools(beans.getBeanClassLoader(), isGuarded);
        ApplicationClasses.forEach(beans, file -> {
            if (FRAMEWORK.matcher(file.text()).find()
                    && !TEST.matcher(file.text()).find()) {
                search.inspect(file.parse());
            }
        });
    }

    private void inspect(ClassNode type) {
        if (type.methods.stream().flatMap(UnproxiedTools::instructions).noneMatch(UnproxiedTools::registersTools)) {
            return;
        }
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions) {
                Class<?> created = instruction instanceof TypeInsnNode node && node.getOpcode() == Opcodes.NEW
                        ? load(Type.getObjectType(node.desc))
                        : null;
                if (created != null && isGuarded.test(created) && !mayReturn(method, created)) {
                    throw new IllegalStateException("Cannot guard " + created.getSimpleName() + ": "
                            + Type.getObjectType(type.name).getClassName()
                            + " registers tools and creates one with new,"
                            + " which has no proxy and would run without its guard; make it a bean, and inject that");
                }
            }
        }
    }

    private static Stream<AbstractInsnNode> instructions(MethodNode method) {
        return Stream.of(method.instructions.toArray());
    }

    private static boolean registersTools(AbstractInsnNode instruction) {
        return instruction instanceof MethodInsnNode call
                && FRAMEWORK.matcher(call.owner).lookingAt()
                && (REGISTRATIONS.contains(call.name) || call.owner.endsWith("/ToolCallbacks"));
    }

    private boolean mayReturn(MethodNode method, Class<?> created) {
        Class<?> returned = load(Type.getReturnType(method.desc));
        return returned != null && returned != Object.class && returned.isAssignableFrom(created);
    }

    /** Returns null for a class of an optional dependency that is absent. */
    private @Nullable Class<?> load(Type type) {
        try {
            return ClassUtils.forName(type.getClassName(), loader);
        } catch (ClassNotFoundException | LinkageError absent) {
            return null;
        }
    }
}
