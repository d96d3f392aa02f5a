package io.statehouse.spring;

import io.statehouse.client.runs.Finding;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The {@code reconcile} method of a guard, which takes the guarded method's parameters by name. */
record Lookup(Method method, List<String> parameters) {
    /** @throws IllegalArgumentException if the bean has no such method, or it cannot be called with those parameters */
    static Lookup of(String name, Class<?> beanType, Signature signature) {
        Method[] named = ReflectionUtils.getUniqueDeclaredMethods(
                beanType, one -> one.getName().equals(name) && !one.isSynthetic());
        Assert.isTrue(
                named.length == 1,
                "reconcile names " + name + ", but the class has " + named.length + " methods of that name");
        Method method = named[0];
        Assert.isTrue(
                method.getReturnType() == Finding.class,
                name + " must return a Finding: Finding.done(result), NOT_DONE or UNKNOWN");
        Assert.isTrue(
                !Signature.hasAnnotation(method, "Cacheable"),
                name + " is @Cacheable, so an old NOT_DONE could repeat the effect; remove that annotation");
        List<String> names = Signature.names(method);
        for (int index = 0; index < names.size(); index++) {
            Class<?> type = method.getParameterTypes()[index];
            Assert.isTrue(
                    signature
                            .slot(names.get(index))
                            .filter(slot ->
                                    ClassUtils.isAssignable(type, slot.type().toClass()))
                            .isPresent(),
                    name + " takes " + type.getSimpleName() + " " + names.get(index)
                            + ", which the guarded method lacks");
        }
        return new Lookup(method, names);
    }

    /** @param proxy the bean with its advice, such as that of {@code @Transactional} */
    Finding ask(Object proxy, Object target, Map<String, @Nullable Object> arguments) {
        boolean isAdvised = GuardedMethod.isInterceptable(method)
                && method.getDeclaringClass().isInstance(proxy);
        ReflectionUtils.makeAccessible(method);
        Object answer = ReflectionUtils.invokeMethod(
                method,
                isAdvised ? proxy : target,
                parameters.stream().map(arguments::get).toArray());
        return answer instanceof Finding finding ? finding : Finding.UNKNOWN;
    }
}
