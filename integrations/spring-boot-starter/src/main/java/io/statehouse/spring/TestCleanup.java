package io.statehouse.spring;

import io.statehouse.client.ErasureTarget;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.ToolLimit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/** Erases the namespace of {@link AutoConfigureStatehouse} after each test. Its limits stay, because applications set them once. */
final class TestCleanup implements TestExecutionListener {
    private static final String CLIENT = TestCleanup.class.getName() + ".client";

    /** The tests that are running in a namespace, and its limits before the first of them. */
    private static final class Use {
        final List<ToolLimit> limits;
        int tests;

        Use(List<ToolLimit> limits) {
            this.limits = limits;
        }
    }

    private static final Map<StatehouseClient, Use> USES = new HashMap<>();

    @Override
    public void beforeTestMethod(TestContext test) {
        if (test.hasApplicationContext()) {
            testClient(test.getApplicationContext()).ifPresent(client -> {
                begin(client);
                test.setAttribute(CLIENT, client);
            });
        }
    }

    @Override
    public void afterTestMethod(TestContext test) {
        if (test.removeAttribute(CLIENT) instanceof StatehouseClient client) {
            end(client);
        }
    }

    private static synchronized void begin(StatehouseClient client) {
        USES.computeIfAbsent(client, any -> new Use(client.agentLayer().limits().list())).tests++;
    }

    private static synchronized void end(StatehouseClient client) {
        Use use = USES.get(client);
        if (use != null && --use.tests == 0) {
            USES.remove(client);
            client.erasures().erase("the test has ended", ErasureTarget.wholeNamespace());
            use.limits.forEach(client.agentLayer().limits()::set);
        }
    }

    /** A client that the application declares itself may name a namespace with real data. */
    private static Optional<StatehouseClient> testClient(ApplicationContext context) {
        StatehouseSettings settings =
                context.getBeanProvider(StatehouseSettings.class).getIfAvailable();
        if (settings == null || !settings.test()) {
            return Optional.empty();
        }
        String namespace = context.getBean(LocalNode.class).testNamespace;
        return context.getBeanProvider(StatehouseClient.class).stream()
                .filter(client -> client.options().namespace().equals(namespace))
                .findFirst();
    }
}
