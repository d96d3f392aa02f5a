package io.statehouse.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.statehouse.client.CallObserver;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.runs.Recorder;
import io.statehouse.memory.CallMetrics;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Configures a {@link StatehouseClient} and a {@link Recorder}, and guards the {@link Guarded} methods of all beans. */
@AutoConfiguration(beforeName = "io.statehouse.springai.StatehouseAutoConfiguration")
@EnableConfigurationProperties(StatehouseSettings.class)
public class GuardAutoConfiguration {
    @Bean
    static GuardedBeans statehouseGuardedBeans(ConfigurableListableBeanFactory beans) {
        return new GuardedBeans(beans);
    }

    @Bean
    static GuardedBeans.Completion statehouseGuardCompletion() {
        return new GuardedBeans.Completion();
    }

    @Bean
    LocalNode statehouseLocalNode(StatehouseSettings settings, Environment environment) {
        return new LocalNode(settings, environment);
    }

    @Bean
    @ConditionalOnMissingBean
    StatehouseClient statehouseClient(
            StatehouseSettings settings,
            LocalNode node,
            Environment environment,
            ObjectProvider<CallObserver> observers) {
        ClientOptions options =
                settings.options(System.getenv(), node).actor(environment.getProperty("spring.application.name", ""));
        CallObserver observer = observers.getIfUnique();
        return StatehouseClient.connect(observer == null ? options : options.observer(observer));
    }

    @Bean
    @ConditionalOnMissingBean
    Recorder statehouseRecorder(StatehouseClient client, StatehouseSettings settings, Environment environment) {
        String name = settings.name() == null
                ? environment.getProperty("spring.application.name", "application")
                : settings.name();
        return Recorder.builder(client, name).lease(settings.lease()).build();
    }

    @Bean
    GuardedCalls statehouseGuardedCalls(
            Recorder recorder,
            StatehouseClient client,
            StatehouseSettings settings,
            LocalNode node,
            ObjectProvider<McpCaller> callers,
            ObjectProvider<CallerContext> contexts,
            ApplicationEventPublisher events) {
        boolean hasSecurity = ClassUtils.isPresent(
                "org.springframework.security.core.Authentication", getClass().getClassLoader());
        McpCaller caller = callers.getIfAvailable(() -> hasSecurity ? new SecurityCaller() : () -> null);
        return new GuardedCalls(
                recorder,
                settings,
                new McpCalls(recorder, caller, settings.mcp(), settings.approvalsUrl(client.options(), node)),
                contexts.getIfAvailable(),
                events);
    }

    @Bean
    @Lazy(false)
    @ConditionalOnProperty(name = "statehouse.serve", matchIfMissing = true)
    CallWorker statehouseCallWorker(Recorder recorder, GuardedBeans guarded, BeanFactory beans) {
        return new CallWorker(recorder, guarded, beans);
    }

    /** Adds meters if Micrometer is present. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Meters {
        @Bean
        @ConditionalOnMissingBean
        CallObserver statehouseCallMetrics(ObjectProvider<MeterRegistry> registries) {
            return new CallMetrics(registries.getIfUnique(CompositeMeterRegistry::new));
        }

        @Bean
        GuardMeters statehouseGuardMeters(ObjectProvider<MeterRegistry> registries, StatehouseClient client) {
            return new GuardMeters(registries, client);
        }
    }

    /** Adds the statuses of MCP results if the MCP SDK is present. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.modelcontextprotocol.server.McpStatelessServerFeatures")
    static class Mcp {
        @Bean
        static McpToolResults statehouseMcpToolResults() {
            return new McpToolResults();
        }
    }

    /** Adds the responses of pending and refused calls to a web application. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication
    static class Web {
        @Bean
        GuardProblems statehouseGuardProblems() {
            return new GuardProblems();
        }
    }
}
