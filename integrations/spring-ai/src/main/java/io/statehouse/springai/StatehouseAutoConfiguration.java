package io.statehouse.springai;

import io.micrometer.core.instrument.MeterRegistry;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import org.springframework.ai.chat.client.ChatClientBuilderCustomizer;
import org.springframework.ai.chat.memory.ChatMemoryRepository;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Configures a {@link StatehouseClient} and a chat memory repository. With Actuator, also adds a health indicator and client
 * metrics.
 */
// Runs first, because Spring AI's auto-configuration would otherwise create an in-memory repository.
@AutoConfiguration(beforeName = "org.springframework.ai.model.chat.memory.autoconfigure.ChatMemoryAutoConfiguration")
@EnableConfigurationProperties(StatehouseProperties.class)
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
public class StatehouseAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    StatehouseClient statehouseClient(
            StatehouseProperties properties, Environment environment, ObjectProvider<MeterRegistry> metrics) {
        ClientOptions options =
                properties.options(System.getenv()).actor(environment.getProperty("spring.application.name", ""));
        MeterRegistry registry = metrics.getIfUnique();
        return StatehouseClient.connect(registry == null ? options : options.observer(new CallMetrics(registry)));
    }

    @Bean
    @ConditionalOnMissingBean(ChatMemoryRepository.class)
    StatehouseChatMemoryRepository statehouseChatMemoryRepository(StatehouseClient client, Environment environment) {
        String timeline = environment.getProperty("statehouse.timeline", "");
        return new StatehouseChatMemoryRepository(timeline.isEmpty() ? client : client.onTimeline(timeline));
    }

    /** Adds {@link ConversationIdAdvisor} and {@link StatehouseRuns#inheritGuards} to auto-configured chat clients. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ChatClientBuilderCustomizer.class)
    static class ChatClients {
        @Bean
        ChatClientBuilderCustomizer statehouseConversationIds() {
            return builder -> StatehouseRuns.inheritGuards(builder.defaultAdvisors(new ConversationIdAdvisor()));
        }
    }

    /** Adds the health indicator if Spring Boot's health module is present. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class Health {
        @Bean
        @ConditionalOnMissingBean(name = "statehouseHealthIndicator")
        @ConditionalOnEnabledHealthIndicator("statehouse")
        HealthIndicator statehouseHealthIndicator(StatehouseClient client) {
            return new StatehouseHealthIndicator(client);
        }
    }
}
