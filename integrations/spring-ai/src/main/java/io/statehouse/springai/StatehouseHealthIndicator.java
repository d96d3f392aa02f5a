package io.statehouse.springai;

import io.statehouse.client.StatehouseClient;
import java.time.Duration;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/** Reports UP if a linearizable read succeeds, which requires a leader and read access to the namespace. */
final class StatehouseHealthIndicator extends AbstractHealthIndicator {
    /** Longer than the usual one-second probe timeout, so that a leader election does not report DOWN. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final StatehouseClient client;

    StatehouseHealthIndicator(StatehouseClient client) {
        super("Statehouse health check failed");
        this.client = client.withTimeout(TIMEOUT);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        long commit = client.get("health", "probe").readTs();
        builder.up().withDetail("namespace", client.options().namespace()).withDetail("commit", commit);
    }
}
