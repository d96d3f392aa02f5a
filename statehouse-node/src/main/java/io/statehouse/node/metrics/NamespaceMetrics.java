package io.statehouse.node.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.statehouse.raft.LogException;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.state.Usage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Quota usage per namespace, sampled once per scrape. These metrics have their own registry, because not every caller
 * may see namespace names.
 */
final class NamespaceMetrics {
    /** Maximum number of namespaces reported; those closest to a quota limit are chosen. */
    static final int SHOWN_MAX = 100;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ReplicatedLog log;
    private final MultiGauge bytes =
            gauge("statehouse.namespace.bytes", "Bytes of the current keys and values of the namespace");
    private final MultiGauge bytesMax = gauge("statehouse.namespace.quota.bytes", "Byte quota of the namespace");
    private final MultiGauge agents = gauge("statehouse.namespace.agents", "Agents in the namespace");
    private final MultiGauge agentsMax = gauge("statehouse.namespace.quota.agents", "Agent quota of the namespace");
    private final MultiGauge operationsMax = gauge(
            "statehouse.namespace.quota.operations.per.second",
            "Rate quota of the namespace, in operations per second");
    private volatile long bounded;

    NamespaceMetrics(ReplicatedLog log) {
        this.log = log;
        Gauge.builder("statehouse.quota.namespaces", () -> bounded)
                .description("Namespaces with a quota, including those left out of the per-namespace metrics")
                .register(registry);
    }

    private MultiGauge gauge(String name, String description) {
        return MultiGauge.builder(name).description(description).register(registry);
    }

    /** Returns the metrics in the Prometheus text format, or an empty string if the log is not running. */
    String scrape() {
        try {
            show(log.query(StateMachine::usages));
        } catch (LogException e) {
            return "";
        }
        return registry.scrape();
    }

    private void show(Map<String, Usage> usages) {
        var all = usages.entrySet().stream()
                .filter(one -> !one.getValue().quota().equals(Quota.NONE))
                .toList();
        bounded = all.size();
        // The sort is stable, so ties stay in name order and each scrape reports the same namespaces.
        var shown = all.stream()
                .sorted(Comparator.comparingDouble(one -> -share(one.getValue())))
                .limit(SHOWN_MAX)
                .toList();
        bytes.register(rows(shown, Usage::isCounted, Usage::bytes), true);
        agents.register(rows(shown, Usage::isCounted, Usage::agents), true);
        bytesMax.register(bounds(shown, Quota::bytesMax), true);
        agentsMax.register(bounds(shown, Quota::agentsMax), true);
        operationsMax.register(bounds(shown, Quota::operationsPerSecondMax), true);
    }

    /** Returns the larger of the used fractions of the byte quota and the agent quota; 1 means at the limit. */
    private static double share(Usage usage) {
        Quota quota = usage.quota();
        return Math.max(share(usage.bytes(), quota.bytesMax()), share(usage.agents(), quota.agentsMax()));
    }

    private static double share(long taken, long max) {
        return max == 0 ? 0 : (double) taken / max;
    }

    private static List<MultiGauge.Row<?>> bounds(List<Map.Entry<String, Usage>> shown, ToLongFunction<Quota> bound) {
        return rows(shown, usage -> bound.applyAsLong(usage.quota()) > 0, usage -> bound.applyAsLong(usage.quota()));
    }

    private static List<MultiGauge.Row<?>> rows(
            List<Map.Entry<String, Usage>> shown, Predicate<Usage> isKnown, ToLongFunction<Usage> value) {
        return shown.stream()
                .filter(one -> isKnown.test(one.getValue()))
                .<MultiGauge.Row<?>>map(
                        one -> MultiGauge.Row.of(Tags.of("namespace", one.getKey()), value.applyAsLong(one.getValue())))
                .toList();
    }
}
