package io.statehouse.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Finds the guarded methods of all beans, stops the application if one cannot be guarded, and proxies the others. */
final class GuardedBeans implements SmartInstantiationAwareBeanPostProcessor, SmartInitializingSingleton, Ordered {
    private static final Log LOG = LogFactory.getLog(GuardedBeans.class);
    private static final String MOCKITO = "org.mockito.Mockito";

    /** Has no order, so it follows the post-processors that add advice. */
    static final class Completion implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            GuardedProxy guard = GuardedProxy.of(bean);
            if (guard != null) {
                guard.watch();
            }
            return bean;
        }
    }

    private final ConfigurableListableBeanFactory beans;
    private final Supplier<JsonMapping> mapping;
    private final Supplier<GuardedCalls> calls;
    private final Map<Class<?>, Map<Method, Guarded>> annotations = new ConcurrentHashMap<>();
    private final Map<List<Object>, Map<Method, GuardedMethod>> declared = new ConcurrentHashMap<>();
    private final Map<String, Map<String, GuardedMethod>> byFunction = new ConcurrentHashMap<>();
    private final Set<String> proxied = ConcurrentHashMap.newKeySet();
    private final Set<String> early = ConcurrentHashMap.newKeySet();

    GuardedBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.mapping = SingletonSupplier.of(() -> JsonMapping.of(beans));
        this.calls = () -> beans.getBean(GuardedCalls.class);
    }

    /** Guards a bean in a circular reference, whose early reference is final. */
    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        early.add(name);
        return new Completion().postProcessAfterInitialization(guarded(bean, name), name);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return early.remove(name) ? bean : guarded(bean, name);
    }

    private Object guarded(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        if (annotated(type).isEmpty() && Proxy.isProxyClass(bean.getClass())) {
            type = bean.getClass();
        }
        if (annotated(type).isEmpty() || bean instanceof ScopedObject || GuardedProxy.of(bean) != null) {
            return bean;
        }
        var guard = new GuardedProxy(bean, type, declare(name, type), calls);
        proxied.add(name);
        return guard.advised;
    }

    /** Checks the lazy and scoped beans too, so that their mistakes do not wait for their first use. */
    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = proxied.contains(name) || beans.containsBean(ScopedProxyUtils.getTargetBeanName(name))
                    ? null
                    : beans.getType(name, false);
            if (type != null
                    && !type.isInterface()
                    && !annotated(ClassUtils.getUserClass(type)).isEmpty()) {
                Object singleton = beans.getSingleton(name);
                if (singleton == null || singleton instanceof FactoryBean) {
                    declare(name, ClassUtils.getUserClass(type));
                } else {
                    Assert.state(
                            GuardedProxy.of(singleton) != null || isMock(singleton),
                            "Cannot guard the bean " + name
                                    + ": it was registered as an instance, or created for a post-processor");
                }
            }
        }
        UnproxiedTools.refuse(beans, type -> !annotated(type).isEmpty());
        if (!byFunction.isEmpty()) {
            ThreadStateCheck.require(beans);
        }
    }

    /** Follows the proxy of transactions, and precedes the post-processors that keep the bean, as for listeners and MCP tools. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 100;
    }

    /** Returns the methods whose calls the application can finish, by their names. */
    Map<String, List<GuardedMethod>> served() {
        return byFunction.values().stream()
                .flatMap(methods -> methods.values().stream())
                .filter(method -> method.isServed)
                .collect(Collectors.groupingBy(method -> method.name));
    }

    private Map<Method, Guarded> annotated(Class<?> type) {
        return annotations.computeIfAbsent(
                type, any -> AnnotationUtils.isCandidateClass(type, Guarded.class) ? select(type) : Map.of());
    }

    private static Map<Method, Guarded> select(Class<?> type) {
        try {
            return MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<Guarded>)
                    method -> AnnotatedElementUtils.findMergedAnnotation(method, Guarded.class));
        } catch (IllegalStateException missingDependency) {
            // Spring cannot proxy such a class either. Libraries have them for their optional dependencies.
            LOG.debug("The methods of " + type.getName() + " cannot be read", missingDependency);
            return Map.of();
        }
    }

    private Map<Method, GuardedMethod> declare(String beanName, Class<?> type) {
        return declared.computeIfAbsent(List.of(beanName, type), any -> {
            Map<Method, GuardedMethod> methods = new HashMap<>();
            annotated(type).forEach((method, annotation) -> {
                try {
                    Assert.isTrue(
                            Proxy.isProxyClass(type) || !Modifier.isFinal(type.getModifiers()),
                            "its class is final, so a proxy cannot intercept it");
                    Assert.isTrue(
                            Stream.of(type.getMethods()).noneMatch(GuardedBeans::isHiddenTool),
                            "Spring AI cannot call a public @Tool on the proxy of a class that is not public; make the class public");
                    Assert.isTrue(
                            (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED | Modifier.PRIVATE)) != 0
                                    || method.getDeclaringClass()
                                            .getPackageName()
                                            .equals(type.getPackageName()),
                            "it is package-private in another package, so a proxy cannot intercept it");
                    Assert.isTrue(
                            !isCallback(beanName, type, method),
                            "Spring calls it as a lifecycle callback, without the proxy; call it from an ApplicationRunner");
                    var guarded = new GuardedMethod(beanName, type, method, annotation, beans, mapping);
                    SelfCalls.refuse(type, guarded);
                    register(guarded);
                    methods.put(method, guarded);
                } catch (IllegalArgumentException wrong) {
                    throw new IllegalStateException(
                            "Cannot guard " + type.getSimpleName() + "." + method.getName() + ": " + wrong.getMessage(),
                            wrong.getCause());
                }
            });
            return methods;
        });
    }

    private boolean isCallback(String beanName, Class<?> type, Method method) {
        List<@Nullable String> names = new ArrayList<>();
        if (InitializingBean.class.isAssignableFrom(type)) {
            names.add("afterPropertiesSet");
        }
        if (beans.containsBeanDefinition(beanName)) {
            names.add(beans.getBeanDefinition(beanName).getInitMethodName());
            names.add(beans.getBeanDefinition(beanName).getDestroyMethodName());
        }
        return names.contains(method.getName())
                || Stream.of("PostConstruct", "PreDestroy").anyMatch(one -> Signature.hasAnnotation(method, one));
    }

    /** Spring registers a {@code @MockitoBean} as an instance. Unlike a spy, it has no effect to guard. */
    private static boolean isMock(Object bean) {
        ClassLoader loader = bean.getClass().getClassLoader();
        if (!ClassUtils.isPresent(MOCKITO, loader)) {
            return false;
        }
        Method details =
                ClassUtils.getMethod(ClassUtils.resolveClassName(MOCKITO, loader), "mockingDetails", Object.class);
        Object found = ReflectionUtils.invokeMethod(details, null, bean);
        // Not read as bean properties: the details have getMock too, and Spring takes whichever the JVM lists first.
        Predicate<String> answers = name -> Boolean.TRUE.equals(
                ReflectionUtils.invokeMethod(ClassUtils.getMethod(details.getReturnType(), name), found));
        return answers.test("isMock") && !answers.test("isSpy");
    }

    private static boolean isHiddenTool(Method method) {
        return !Modifier.isPublic(method.getDeclaringClass().getModifiers())
                && MergedAnnotations.from(method).isPresent("org.springframework.ai.tool.annotation.Tool");
    }

    private void register(GuardedMethod method) {
        Map<String, GuardedMethod> named = byFunction.computeIfAbsent(method.name, any -> new ConcurrentHashMap<>());
        for (GuardedMethod other : named.values()) {
            boolean isSameBean = other.beanName.equals(method.beanName);
            boolean isSameMethod = other.method.equals(method.method)
                    || (isSameBean
                            && ClassUtils.getMostSpecificMethod(other.method, method.method.getDeclaringClass())
                                    .equals(method.method));
            Assert.isTrue(
                    isSameMethod,
                    "it has the same name as " + other + ", so the two would share their keys and approvals; set name");
            Assert.isTrue(
                    isSameBean || !method.annotation.receiver().isEmpty(),
                    "the bean " + other.beanName + " has it too, so the two would share their approvals; set receiver");
        }
        named.put(method.beanName, method);
        if (method.annotation.executeApproved() && !method.isServed) {
            LOG.warn("Outside a recorded run, an approved or crashed call of " + method
                    + " is finished only when it is repeated, because " + method.needsCaller
                    + "; set executeApproved = false to accept that");
        }
    }
}
