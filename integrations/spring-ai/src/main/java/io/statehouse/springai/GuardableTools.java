package io.statehouse.springai;

import io.statehouse.client.runs.GuardException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.metadata.ToolMetadata;
import org.springframework.ai.tool.method.MethodToolCallback;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses guarded tools that Spring would run without their guard, or more than once under it. */
final class GuardableTools {
    /** The annotations of Spring Framework, Spring Retry, Resilience4j and MicroProfile. */
    private static final Set<String> RETRY_ANNOTATIONS = Set.of("Retryable", "Retry");

    private static final String GUARDED = "io.statehouse.spring.Guarded";
    private static final String MOCKITO = "org.mockito.Mockito";

    // Both lookups are reflective: Spring AI 2.0 lacks the first, and the second is private.
    private static final @Nullable Method CONFIRMATION =
            ReflectionUtils.findMethod(ToolMetadata.class, "requiresConfirmation");
    private static final @Nullable Field TOOL_METHOD =
            ReflectionUtils.findField(MethodToolCallback.class, null, Method.class);

    private GuardableTools() {}

    static void require(Set<String> guarded, ToolCallback tool) {
        String name = RecordedTool.name(tool);
        if (!guarded.contains(name)) {
            return;
        }
        // Spring AI 2.1 runs a confirmed call outside the tool loop.
        if (CONFIRMATION != null
                && Boolean.TRUE.equals(ReflectionUtils.invokeMethod(CONFIRMATION, tool.getToolMetadata()))) {
            throw new GuardException(
                    name
                            + " requires Spring AI's confirmation, which runs it without its guard; use Guard.approval instead");
        }
        if (isRetried(tool)) {
            throw new GuardException(
                    name + " has a retry annotation, which could repeat its side effect under one claim;"
                            + " remove the annotation and use Guard.reconcile");
        }
    }

    /** The starter's guard is in a bean's proxy. A {@link ToolCallback} does not reveal its object, so it cannot be checked. */
    static void requireProxy(Object tools) {
        if (AopUtils.isAopProxy(tools) || isMock(tools)) {
            return;
        }
        for (Method method : ReflectionUtils.getAllDeclaredMethods(tools.getClass())) {
            if (MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                    .isPresent(GUARDED)) {
                throw new GuardException(method.getDeclaringClass().getSimpleName() + "." + method.getName()
                        + " is @Guarded, but its object has no proxy, so it would run without its guard;"
                        + " pass the injected bean instead of an object from new or this");
            }
        }
    }

    /** Unlike a spy, a {@code @MockitoBean} has no effect to guard. */
    private static boolean isMock(Object tools) {
        ClassLoader loader = tools.getClass().getClassLoader();
        if (!ClassUtils.isPresent(MOCKITO, loader)) {
            return false;
        }
        Method details =
                ClassUtils.getMethod(ClassUtils.resolveClassName(MOCKITO, loader), "mockingDetails", Object.class);
        Object found = ReflectionUtils.invokeMethod(details, null, tools);
        return Boolean.TRUE.equals(Accessors.read(found, "isMock"))
                && Boolean.FALSE.equals(Accessors.read(found, "isSpy"));
    }

    /** Returns the method of a {@code @Tool}, or null for any other tool. */
    static @Nullable Method method(ToolCallback tool) {
        if (TOOL_METHOD == null || !(tool instanceof MethodToolCallback)) {
            return null;
        }
        ReflectionUtils.makeAccessible(TOOL_METHOD);
        return (Method) ReflectionUtils.getField(TOOL_METHOD, tool);
    }

    private static boolean isRetried(ToolCallback tool) {
        Method method = method(tool);
        return method != null
                && Stream.of(method, method.getDeclaringClass())
                        .flatMap(element ->
                                MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                                        .stream())
                        .anyMatch(annotation ->
                                RETRY_ANNOTATIONS.contains(annotation.getType().getSimpleName()));
    }
}
