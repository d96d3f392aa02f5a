package io.statehouse.spring;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.EventObject;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.BasicInterpreter;
import org.objectweb.asm.tree.analysis.BasicValue;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Refuses a class whose guarded method could be called on {@code this}, which no proxy sees.
 *
 * <p>It follows {@code this} through the bytecode of the class, its supertypes and their nested classes. {@code pay(id)} and
 * {@code ids.forEach(this::pay)} are calls. {@code registry.add(this)} is a leak, because the registry could make one. A call
 * on another reference, such as the bean's own injected proxy, is allowed.
 */
final class SelfCalls {
    /** Stands for {@code this} of the bean. Its type differs from that of all other values, which is how ASM compares them. */
    private static final BasicValue SELF = new BasicValue(Type.getObjectType("self"));

    /** The classes that take {@code this} as an {@code Object} only to print, compare or measure it. */
    private static final Pattern OBSERVERS =
            Pattern.compile("java/lang/(Object|Class|String\\w*|System)|java/util/Objects"
                    + "|(kotlin/jvm/internal|org/slf4j|org/apache/(commons/)?logging|io/micrometer)/.*");

    private final GuardedMethod guarded;
    private final ClassLoader loader;
    private final Set<String> supertypes = new HashSet<>();

    /** The supertypes through which the method can be called. */
    private final Set<String> callable = new HashSet<>();

    /** The descriptors of the method, and of the bridges that lead to it. */
    private final Set<String> descriptors = new HashSet<>();

    private final Map<String, ClassNode> classes = new LinkedHashMap<>();

    /** The parameters, fields and results of those classes that may hold {@code this}. */
    private final Set<String> carriers = new HashSet<>();

    private SelfCalls(GuardedMethod guarded, ClassLoader loader) {
        this.guarded = guarded;
        this.loader = loader;
    }

    /** @throws IllegalArgumentException if code of the class reaches the method without the proxy, or lets other code do so */
    static void refuse(Class<?> beanType, GuardedMethod guarded) {
        Set<Class<?>> types = new LinkedHashSet<>(ClassUtils.getAllInterfacesForClassAsSet(beanType));
        for (Class<?> type = beanType; type != null; type = type.getSuperclass()) {
            types.add(type);
        }
        var search = new SelfCalls(guarded, beanType.getClassLoader());
        for (Class<?> type : types) {
            String name = Type.getInternalName(type);
            search.supertypes.add(name);
            for (Method method : ReflectionUtils.getAllDeclaredMethods(type)) {
                if (AopUtils.getMostSpecificMethod(method, beanType).equals(guarded.method)) {
                    search.callable.add(name);
                    search.descriptors.add(Type.getMethodDescriptor(method));
                }
            }
            if (!name.startsWith("java/")) {
                search.load(name);
            }
        }
        int known;
        do {
            known = search.carriers.size();
            search.classes.values().forEach(search::inspect);
        } while (search.carriers.size() > known);
    }

    private void load(String className) {
        ClassNode type;
        try (InputStream stream = loader.getResourceAsStream(className + ".class")) {
            if (stream == null || classes.containsKey(className)) {
                return;
            }
            type = ApplicationClasses.parse(stream.readAllBytes());
            classes.put(className, type);
        } catch (IOException failure) {
            throw unreadable(className, failure);
        }
        type.innerClasses.stream()
                .map(inner -> inner.name)
                .filter(name -> name.startsWith(className + "$"))
                .forEach(this::load);
    }

    private void inspect(ClassNode type) {
        for (MethodNode method : type.methods) {
            if ((method.access & Opcodes.ACC_BRIDGE) == 0 || !isGuarded(method.name, method.desc)) {
                try {
                    var _ = new Analyzer<>(new Tracer(type.name, method)).analyze(type.name, method);
                } catch (AnalyzerException failure) {
                    throw failure.getCause() instanceof IllegalArgumentException refusal
                            ? refusal
                            : unreadable(type.name, failure);
                }
            }
        }
    }

    private static IllegalArgumentException unreadable(String className, Exception cause) {
        return new IllegalArgumentException(
                "the class " + className + " cannot be checked for calls through this", cause);
    }

    private boolean isGuarded(String name, String descriptor) {
        return name.equals(guarded.method.getName()) && descriptors.contains(descriptor);
    }

    private boolean isObserver(String className) {
        return OBSERVERS.matcher(className).matches()
                || EventObject.class.isAssignableFrom(ClassUtils.resolveClassName(className.replace('/', '.'), loader));
    }

    /** Follows {@code this} through one method. */
    private final class Tracer extends BasicInterpreter {
        private final String className;
        private final MethodNode method;
        private final boolean isOfBean;

        Tracer(String className, MethodNode method) {
            super(Opcodes.ASM9);
            this.className = className;
            this.method = method;
            this.isOfBean = supertypes.contains(className) && (method.access & Opcodes.ACC_STATIC) == 0;
        }

        @Override
        public BasicValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
            return (isOfBean && local == 0) || carriers.contains(method.name + method.desc + local)
                    ? SELF
                    : newValue(type);
        }

        @Override
        public BasicValue newOperation(AbstractInsnNode instruction) throws AnalyzerException {
            return readsCarrier(instruction) ? SELF : super.newOperation(instruction);
        }

        @Override
        public BasicValue unaryOperation(AbstractInsnNode instruction, BasicValue value) throws AnalyzerException {
            if (instruction.getOpcode() == Opcodes.PUTSTATIC) {
                store((FieldInsnNode) instruction, value);
            }
            return readsCarrier(instruction) || (instruction.getOpcode() == Opcodes.CHECKCAST && SELF.equals(value))
                    ? SELF
                    : super.unaryOperation(instruction, value);
        }

        @Override
        public BasicValue binaryOperation(AbstractInsnNode instruction, BasicValue first, BasicValue second)
                throws AnalyzerException {
            if (instruction instanceof FieldInsnNode field) {
                store(field, second);
            }
            return super.binaryOperation(instruction, first, second);
        }

        /** Frameworks take their tool objects as varargs. So do loggers, which is why other beans may do this. */
        @Override
        public BasicValue ternaryOperation(
                AbstractInsnNode instruction, BasicValue array, BasicValue index, BasicValue value)
                throws AnalyzerException {
            if (guarded.isTool && SELF.equals(value)) {
                leak(Type.getType(Object.class), "an array");
            }
            return super.ternaryOperation(instruction, array, index, value);
        }

        @Override
        public BasicValue naryOperation(AbstractInsnNode instruction, List<? extends BasicValue> values)
                throws AnalyzerException {
            boolean isOnSelf = !values.isEmpty() && SELF.equals(values.get(0));
            if (instruction instanceof MethodInsnNode call) {
                boolean isParent = call.getOpcode() == Opcodes.INVOKESPECIAL
                        && isGuarded(method.name, method.desc)
                        && !call.owner.equals(className);
                if (isOnSelf && !isParent) {
                    requireUnguarded(call.owner, call.name, call.desc);
                }
                pass(call, values);
                if (isOnSelf && carriers.contains(call.name + call.desc)) {
                    return SELF;
                }
            } else if (instruction instanceof InvokeDynamicInsnNode lambda
                    && lambda.bsm.getOwner().endsWith("LambdaMetafactory")
                    && lambda.bsmArgs[1] instanceof Handle target) {
                if (isOnSelf) {
                    requireUnguarded(target.getOwner(), target.getName(), target.getDesc());
                }
                carry(target.getName() + target.getDesc(), values, target.getTag() != Opcodes.H_INVOKESTATIC);
            }
            return super.naryOperation(instruction, values);
        }

        /** If a method of the bean returns its target, the proxy returns itself instead. */
        @Override
        public void returnOperation(AbstractInsnNode instruction, BasicValue value, BasicValue expected) {
            if (SELF.equals(value) && isOfBean && !method.name.startsWith("lambda$")) {
                carriers.add(method.name + method.desc);
            } else if (SELF.equals(value)) {
                leak(Type.getReturnType(method.desc), "its caller");
            }
        }

        @Override
        public BasicValue merge(BasicValue first, BasicValue second) {
            return SELF.equals(first) || SELF.equals(second) ? SELF : super.merge(first, second);
        }

        private boolean readsCarrier(AbstractInsnNode instruction) {
            return instruction instanceof FieldInsnNode field && carriers.contains(field.owner + "." + field.name);
        }

        private void store(FieldInsnNode field, BasicValue value) {
            if (SELF.equals(value)) {
                carriers.add(field.owner + "." + field.name);
                ClassNode owner = classes.get(field.owner);
                if (owner == null
                        || owner.fields.stream()
                                .noneMatch(one -> one.name.equals(field.name)
                                        && (one.access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC)) != 0)) {
                    leak(Type.getType(field.desc), "the field " + field.name);
                }
            }
        }

        private void pass(MethodInsnNode call, List<? extends BasicValue> values) {
            Type[] parameters = Type.getArgumentTypes(call.desc);
            int first = values.size() - parameters.length;
            boolean isOverridable =
                    call.getOpcode() == Opcodes.INVOKEVIRTUAL || call.getOpcode() == Opcodes.INVOKEINTERFACE;
            if (classes.containsKey(call.owner) && (!isOverridable || SELF.equals(values.get(0)))) {
                carry(call.name + call.desc, values, first > 0);
                return;
            }
            for (int index = 0; index < parameters.length; index++) {
                if (SELF.equals(values.get(first + index))
                        && (callable.contains(parameters[index].getInternalName()) || !isObserver(call.owner))) {
                    leak(parameters[index], simpleName(call.owner) + "." + call.name);
                }
            }
        }

        private void carry(String target, List<? extends BasicValue> values, boolean hasReceiver) {
            int local = 0;
            for (BasicValue value : values) {
                if (SELF.equals(value) && (local > 0 || !hasReceiver)) {
                    carriers.add(target + local);
                }
                local += value.getSize();
            }
        }

        private void requireUnguarded(String owner, String name, String descriptor) {
            Assert.isTrue(
                    !(supertypes.contains(owner) && isGuarded(name, descriptor)),
                    () -> place() + " calls it through this, which would bypass the guard;"
                            + " call it from another bean, or on an injected reference to this one");
        }

        /** A supertype that lacks the method, such as a library's base class, may pass itself on as an {@code Object}. */
        private void leak(Type type, String recipient) {
            boolean knowsMethod = callable.stream().anyMatch(one -> (className + "$").startsWith(one + "$"));
            Assert.isTrue(
                    !callable.contains(type.getInternalName())
                            && !(knowsMethod && type.equals(Type.getType(Object.class))),
                    () -> place() + " passes this to " + recipient
                            + ", which could call the method without its guard; pass the injected bean");
        }

        private String place() {
            return simpleName(className) + "." + method.name;
        }

        private static String simpleName(String className) {
            return className.substring(className.lastIndexOf('/') + 1);
        }
    }
}
