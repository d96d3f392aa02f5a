package io.statehouse.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.ToolLimit;
import io.statehouse.client.ToolLimits;
import io.statehouse.client.runs.CallRefusedException;
import io.statehouse.client.runs.RunPausedException;
import java.math.BigDecimal;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

@Tag("cluster")
@SpringBootTest(
        classes = AutoConfigureStatehouseTest.Shop.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = "spring.main.banner-mode=off")
@AutoConfigureStatehouse
class AutoConfigureStatehouseTest {
    private static final List<String> PAID = new CopyOnWriteArrayList<>();

    @Configuration
    @ImportAutoConfiguration(GuardAutoConfiguration.class)
    @Import(Refunds.class)
    static class Shop {
        @Bean
        ApplicationRunner limits(StatehouseClient client) {
            var daily = ToolLimit.on("daily", "refund").amount("amount");
            return arguments ->
                    client.agentLayer().limits().set(daily.max(new BigDecimal("1000"), ToolLimit.Period.DAY));
        }
    }

    static class Refunds {
        @Guarded(key = "#order", approval = "#amount > 500")
        public void refund(String order, int amount) {
            PAID.add(order);
        }
    }

    static class OwnClient {
        @Bean
        StatehouseClient own() {
            return StatehouseClient.connect(ClientOptions.of(Applications.address())
                    .namespace("n-" + UUID.randomUUID())
                    .callTimeout(Applications.DEADLINE));
        }
    }

    @RepeatedTest(3)
    void eachTestHasOwnKeysApprovalsAndSumsUnderTheApplicationsLimits(@Autowired ApplicationContext context) {
        Refunds refunds = context.getBean(Refunds.class);
        ToolLimits limits = context.getBean(StatehouseClient.class).agentLayer().limits();
        PAID.clear();

        refunds.refund("A", 100);
        refunds.refund("A", 100);
        assertThat(PAID).containsExactly("A");
        assertThat(Applications.approvals(context).pending()).isEmpty();
        assertThatThrownBy(() -> refunds.refund("B", 600)).isInstanceOf(RunPausedException.class);
        assertThatThrownBy(() -> refunds.refund("C", 600)).isInstanceOf(RunPausedException.class);
        var approvals = Applications.approvals(context);
        approvals.approve(approvals.pending().get(0), "ada", "checked");
        await().atMost(Applications.DEADLINE).until(() -> PAID.size() == 2);
        assertThatThrownBy(() -> refunds.refund("D", 400)).isInstanceOf(CallRefusedException.class);

        assertThat(limits.list()).extracting(ToolLimit::name).containsExactly("daily");
        limits.set(ToolLimit.on("own", "refund").amount("amount").each(BigDecimal.ONE));
    }

    @Nested
    @SpringBootTest(
            classes = {OwnClient.class, Shop.class},
            webEnvironment = SpringBootTest.WebEnvironment.NONE,
            properties = "spring.main.banner-mode=off")
    class WithTheApplicationsOwnClient {
        @RepeatedTest(2)
        void itsNamespaceIsNotErased(@Autowired StatehouseClient client, RepetitionInfo repetition) {
            client.put("shop", "test-" + repetition.getCurrentRepetition(), Json.of("kept"));

            assertThat(client.get("shop", "test-1").value()).isEqualTo(Json.of("kept"));
        }
    }
}
