package io.statehouse.spring;

import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.ServedCall;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.Pointcuts;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Puts the guard into a bean's chain of advice.
 *
 * <p>The guard comes directly before the transaction, so that a result is stored after its commit. Access checks and retries
 * therefore come before the guard: a caller without access gets no stored result, and each retry is decided anew.
 */
final class GuardedProxy implements MethodInterceptor {
    private static final String SECURITY = "org.springframework.security.";

    /** The advice that needs the caller's thread. The caller's access was checked when it made the call. */
    private static final Pattern CALLERS_ADVICE =
            Pattern.compile(Pattern.quote(SECURITY) + ".*|.*AsyncExecutionInterceptor");

    final Advised advised;
    private final Class<?> type;
    private final Map<Method, GuardedMethod> methods;
    private final Supplier<GuardedCalls> calls;
    private final Pointcut pointcut = new StaticMethodMatcherPointcut() {
        @Override
        public boolean matches(Method method, Class<?> targetClass) {
            return find(method) != null;
        }
    };

    /** @param type the class that declares the methods */
    GuardedProxy(Object bean, Class<?> type, Map<Method, GuardedMethod> methods, Supplier<GuardedCalls> calls) {
        this.type = type;
        this.methods = methods;
        this.calls = calls;
        // The last advice of a proxy without a target class, such as a repository, never proceeds.
        boolean isExtensible = bean instanceof Advised proxy && !proxy.isFrozen() && !Proxy.isProxyClass(type);
        this.advised = (Advised) (isExtensible ? bean : wrap(bean));
        methods.values().forEach(method -> Transactions.requireRollbacks(advised, method));
        for (Method method : methods.keySet()) {
            Assert.state(
                    !AopUtils.isJdkDynamicProxy(advised)
                            || Stream.of(advised.getClass().getMethods()).anyMatch(one -> isDeclaredAs(one, method)),
                    () -> "Cannot guard " + methods.get(method)
                            + ": its proxy has only interfaces, and none declares it; set spring.aop.proxy-target-class=true");
        }
        List<Advisor> chain = List.of(advised.getAdvisors());
        int position = (int) chain.stream()
                .takeWhile(advisor -> !Transactions.isTransactional(advisor))
                .count();
        // An application may order its transactions first. Access is then checked on both sides of the guard.
        for (Advisor inner : chain.subList(position, chain.size())) {
            if (inner instanceof PointcutAdvisor check
                    && check.getAdvice().getClass().getName().startsWith(SECURITY)) {
                advised.addAdvisor(
                        position++,
                        new DefaultPointcutAdvisor(
                                Pointcuts.intersection(pointcut, check.getPointcut()), check.getAdvice()));
            }
        }
        advised.addAdvisor(position, new DefaultPointcutAdvisor(pointcut, this));
    }

    /** Returns the guard of a bean, or null if it has none. */
    static @Nullable GuardedProxy of(Object bean) {
        for (Advisor advisor : bean instanceof Advised proxy ? proxy.getAdvisors() : new Advisor[0]) {
            if (advisor.getAdvice() instanceof GuardedProxy guard) {
                return guard;
            }
        }
        return bean instanceof Advised && AopProxyUtils.getSingletonTarget(bean) instanceof Advised inner
                ? of(inner)
                : null;
    }

    /** Adds the innermost advice, once all other post-processors have added theirs. */
    void watch() {
        if (!isWatched()) {
            advised.addAdvisor(new DefaultPointcutAdvisor(pointcut, MethodEntry.ADVICE));
        }
    }

    boolean isWatched() {
        return advised.indexOf(MethodEntry.ADVICE) >= 0;
    }

    Object target() {
        return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(advised), advised);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        return calls.get()
                .call(this, Objects.requireNonNull(find(invocation.getMethod())), (ProxyMethodInvocation) invocation);
    }

    /** Returns the bean with the advice that applies on any thread. */
    Object withoutCaller() {
        return copy(this);
    }

    /** Makes a stored call again, through all advice that applies on any thread. A cache or a fallback cannot complete it. */
    void finish(GuardedMethod method, ServedCall served) throws Throwable {
        var failure = new AtomicReference<@Nullable Throwable>(new GuardException("advice answered in place of "
                + method.name + ", which was not run; repeat the call, or retry its run"));
        Object proxy = copy(invocation -> {
            try {
                failure.set(null);
                return calls.get().finish(this, method, (ProxyMethodInvocation) invocation, served);
            } catch (Throwable thrown) {
                failure.set(thrown);
                throw thrown;
            }
        });
        Method callable = Stream.of(proxy.getClass().getMethods())
                .filter(one -> AopUtils.isJdkDynamicProxy(proxy) && isDeclaredAs(one, method.method))
                .findFirst()
                .orElse(method.method);
        Object[] arguments = method.signature
                .rebuild(served.arguments(), new Object[method.method.getParameterCount()])
                .values()
                .toArray();
        AopUtils.invokeJoinpointUsingReflection(proxy, callable, arguments);
        Throwable hidden = failure.get();
        if (hidden != null) {
            throw hidden;
        }
    }

    private Object copy(MethodInterceptor guard) {
        var factory = new ProxyFactory();
        factory.setTargetSource(advised.getTargetSource());
        factory.setInterfaces(advised.getProxiedInterfaces());
        factory.setProxyTargetClass(!AopUtils.isJdkDynamicProxy(advised));
        factory.setExposeProxy(advised.isExposeProxy());
        for (Advisor advisor : advised.getAdvisors()) {
            if (advisor.getAdvice() instanceof GuardedProxy) {
                factory.addAdvisor(new DefaultPointcutAdvisor(pointcut, guard));
            } else if (!CALLERS_ADVICE
                    .matcher(advisor.getAdvice().getClass().getName())
                    .matches()) {
                factory.addAdvisor(advisor);
            }
        }
        return factory.getProxy(advised.getClass().getClassLoader());
    }

    private @Nullable GuardedMethod find(Method method) {
        GuardedMethod declared = methods.get(method);
        return declared == null ? methods.get(AopUtils.getMostSpecificMethod(method, type)) : declared;
    }

    /** Returns whether a method of a proxy's class leads to a guarded one. */
    private boolean isDeclaredAs(Method proxied, Method guarded) {
        return Stream.of(proxied.getDeclaringClass().getInterfaces())
                .map(one -> ClassUtils.getMethodIfAvailable(one, proxied.getName(), proxied.getParameterTypes()))
                .anyMatch(one -> one != null && Objects.equals(find(one), methods.get(guarded)));
    }

    private static Object wrap(Object bean) {
        var factory = new ProxyFactory(bean);
        factory.setProxyTargetClass(!Proxy.isProxyClass(bean.getClass()));
        return factory.getProxy(bean.getClass().getClassLoader());
    }
}
