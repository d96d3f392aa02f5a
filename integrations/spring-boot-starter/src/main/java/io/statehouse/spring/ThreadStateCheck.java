package io.statehouse.spring;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Stops an application that keeps state in its threads, until it has said whether its guarded methods depend on that state.
 *
 * <p>Otherwise all tenants would share their keys, and an approved call would run in the background for the default tenant.
 */
final class ThreadStateCheck {
    private static final String PROPERTY = "statehouse.ignore-thread-state";

    private static final List<String> BEAN_TYPES = List.of(
            "org.hibernate.context.spi.CurrentTenantIdentifierResolver",
            "org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource");

    /** Matches the end of a class name, which a class file that refers to the class contains as text. */
    private static final Pattern REFERENCE = Pattern.compile(
            "/(\\w*(ThreadLocal(Accessor)?|ScopedValue"
                    + "|(Security|Request)ContextHolder|Tenant(Context|Holder|ContextHolder|IdentifierResolver)|RoutingDataSource))\\b");

    private ThreadStateCheck() {}

    /** @throws IllegalStateException if the application has such state, and neither carries nor ignores it */
    static void require(ConfigurableListableBeanFactory beans) {
        if (beans.getBeanNamesForType(CallerContext.class, true, false).length > 0
                || beans.getBean(Environment.class).getProperty(PROPERTY, Boolean.class, false)) {
            return;
        }
        inspectBeans(beans);
        ApplicationClasses.forEach(beans, file -> {
            Matcher reference = REFERENCE.matcher(file.text());
            if (reference.find()) {
                throw refusal(file.name() + " uses " + reference.group(1));
            }
        });
    }

    private static void inspectBeans(ConfigurableListableBeanFactory beans) {
        for (String typeName : BEAN_TYPES) {
            if (ClassUtils.isPresent(typeName, beans.getBeanClassLoader())) {
                Class<?> type = ClassUtils.resolveClassName(typeName, beans.getBeanClassLoader());
                String[] names = beans.getBeanNamesForType(type, true, false);
                if (names.length > 0) {
                    throw refusal("the bean " + names[0] + " is of the type " + type.getSimpleName());
                }
            }
        }
        for (String name : beans.getBeanDefinitionNames()) {
            String scope = beans.getBeanDefinition(name).getScope();
            if (scope != null && Set.of("request", "session").contains(scope)) {
                throw refusal("the bean " + name + " has the scope " + scope);
            }
        }
    }

    private static IllegalStateException refusal(String evidence) {
        return new IllegalStateException("Cannot guard the methods of an application with thread-local state ("
                + evidence + "): tenants would share their keys, and a background call would lack its caller's tenant"
                + " and user. Declare a CallerContext bean that carries them, or set " + PROPERTY
                + "=true if no guarded method depends on that state");
    }
}
