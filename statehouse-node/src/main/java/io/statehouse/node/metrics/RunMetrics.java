package io.statehouse.node.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.statehouse.proto.agent.RunControlContract.AttentionCounts;
import io.statehouse.raft.LogException;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stalled runs and approvals of all namespaces.
 *
 * <p>Counting reads every unfinished run. A scrape therefore reports the previous count, and starts the next in the background.
 */
final class RunMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(RunMetrics.class);

    private static final int PAGE_NAMESPACES = 1_000;

    /** The pause after a count, as a multiple of its duration. */
    private static final int PAUSE_FACTOR = 20;

    private final ReplicatedLog log;
    private final Function<String, AttentionCounts> counter;
    private final AtomicBoolean isCounting = new AtomicBoolean();
    private volatile long dueNanos = System.nanoTime();
    private volatile @Nullable AttentionCounts counts;

    RunMetrics(MeterRegistry registry, ReplicatedLog log, Function<String, AttentionCounts> counter) {
        this.log = log;
        this.counter = counter;
        gauge(registry, "runs.parked", "Runs that crashed three workers", AttentionCounts::parked);
        gauge(registry, "runs.abandoned", "Runs whose worker's lease has expired", AttentionCounts::abandoned);
        gauge(registry, "runs.unserved", "Runs that have been ready for 30 seconds", AttentionCounts::unserved);
        gauge(registry, "runs.held", "Runs that wait for a hold to be lifted", AttentionCounts::held);
        gauge(
                registry,
                "approvals.unused",
                "Approvals not executed 30 seconds after they were granted",
                AttentionCounts::unusedApprovals);
    }

    void refresh() {
        if (System.nanoTime() - dueNanos >= 0 && isCounting.compareAndSet(false, true)) {
            Thread.ofPlatform().name("statehouse-run-metrics").daemon().start(this::update);
        }
    }

    private void gauge(MeterRegistry registry, String name, String description, ToLongFunction<AttentionCounts> value) {
        Gauge.builder("statehouse." + name, () -> {
                    AttentionCounts latest = counts;
                    return latest == null ? Double.NaN : (double) value.applyAsLong(latest);
                })
                .description(description)
                .register(registry);
    }

    private void update() {
        long began = System.nanoTime();
        try {
            counts = countAll();
        } catch (LogException e) {
            // The node is starting or stopping.
            counts = null;
        } catch (RuntimeException e) {
            LOG.warn("stalled runs were not counted", e);
            counts = null;
        } finally {
            long now = System.nanoTime();
            dueNanos = now + PAUSE_FACTOR * (now - began);
            isCounting.set(false);
        }
    }

    private AttentionCounts countAll() {
        var sum = new AttentionCounts(0, 0, 0, 0, 0);
        String after = null;
        do {
            var request = new PageRequest("", after, PAGE_NAMESPACES, Long.MAX_VALUE);
            ListPage<String> page = log.query(machine -> machine.view().namespaces(TimelineId.MAIN, request));
            sum = page.items().stream().map(counter).reduce(sum, RunMetrics::add);
            after = page.next();
        } while (after != null);
        return sum;
    }

    private static AttentionCounts add(AttentionCounts one, AttentionCounts other) {
        return new AttentionCounts(
                one.parked() + other.parked(),
                one.abandoned() + other.abandoned(),
                one.unserved() + other.unserved(),
                one.held() + other.held(),
                one.unusedApprovals() + other.unusedApprovals());
    }
}
