package io.statehouse.node.admin;

import io.statehouse.node.limit.DiskGauge;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.disk.Ballast;
import io.statehouse.raft.settings.RaftOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors free disk space on a dedicated thread, since a slow disk can block the check. A leader with a nearly full
 * disk transfers leadership, and a node that is out of space halts while it can still do so safely.
 */
public final class DiskWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** Initial backoff between transfers. It doubles, since leadership would bounce if all disks are full. */
    private static final Duration HAND_OVER_PAUSE_MIN = Duration.ofSeconds(5);

    private static final Duration HAND_OVER_PAUSE_MAX = Duration.ofMinutes(5);

    /** Delays the ballast file so that it does not compete with the writes of a starting node. */
    private static final Duration BALLAST_AFTER = Duration.ofMinutes(1);

    private final DiskGauge gauge;
    private final ReplicatedLog log;
    private final @Nullable Path directory;
    private final Halt halt;
    private final LongSupplier nanoTime;
    private final long beganNanos;
    private final ScheduledExecutorService thread;

    /** This field and the following ones are confined to the monitor thread. */
    private Duration pause = HAND_OVER_PAUSE_MIN;

    private long nextHandOverNanos;
    private boolean hasBallast;

    /**
     * Creates a monitor that is idle until {@link #start}.
     *
     * @param directory the data directory, or null for an in-memory node
     */
    public DiskWatch(DiskGauge gauge, ReplicatedLog log, @Nullable Path directory, Halt halt, LongSupplier nanoTime) {
        this.gauge = gauge;
        this.log = log;
        this.directory = directory;
        this.halt = halt;
        this.nanoTime = nanoTime;
        this.beganNanos = nanoTime.getAsLong();
        this.nextHandOverNanos = beganNanos;
        this.thread = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("statehouse-disk").daemon().factory());
    }

    /** Starts the checks, and samples the trend on the same thread. */
    public void start(DiskTrend trend) {
        var _ = thread.scheduleWithFixedDelay(
                () -> checkOnce(trend), 0, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void checkOnce(DiskTrend trend) {
        try {
            check();
            trend.sampleIfDue();
        } catch (RuntimeException e) {
            // An uncaught exception would cancel the periodic task.
            LOG.error("a periodic check of the disk failed", e);
        }
    }

    void check() {
        boolean _ = gauge.measure();
        DiskGauge.Space space = gauge.space();
        if (space.totalBytes() > 0 && space.freeBytes() < RaftOptions.FREE_BYTES_MIN) {
            halt.now(
                    ExitCode.STORAGE_FAILED,
                    "only " + space.freeBytes() + " bytes of the disk are free; free space, or temporarily delete "
                            + Ballast.NAME + " in the data directory, and restart",
                    null);
        } else if (gauge.isFull()) {
            handOverIfLeading();
        } else {
            pause = HAND_OVER_PAUSE_MIN;
            nextHandOverNanos = nanoTime.getAsLong();
            keepBallast(space);
        }
    }

    /** Transfers leadership as soon as this node leads with a full disk, and retries with backoff. */
    private void handOverIfLeading() {
        var cluster = log.cluster();
        if (!cluster.isReady() || cluster.voters().size() < 2 || nanoTime.getAsLong() - nextHandOverNanos < 0) {
            return;
        }
        nextHandOverNanos = nanoTime.getAsLong() + pause.toNanos();
        pause = pause.compareTo(HAND_OVER_PAUSE_MAX) < 0 ? pause.multipliedBy(2) : HAND_OVER_PAUSE_MAX;
        var _ = log.transferLeadership(null).whenComplete((leader, failure) -> {
            if (failure == null) {
                LOG.warn("leadership handed over because the disk is nearly full leader={}", leader);
            } else {
                LOG.warn(
                        "leadership could not be handed over although the disk is nearly full: {}", failure.toString());
            }
        });
    }

    private void keepBallast(DiskGauge.Space space) {
        if (hasBallast
                || directory == null
                || nanoTime.getAsLong() - beganNanos < BALLAST_AFTER.toNanos()
                || space.freeBytes() < space.reserveBytes() + 2 * Ballast.BYTES) {
            return;
        }
        // Only once per process; otherwise a deleted ballast file would be recreated before its space was used.
        hasBallast = true;
        try {
            if (!Ballast.exists(directory)) {
                Ballast.take(directory);
            }
        } catch (IOException e) {
            LOG.warn("cannot reserve emergency disk space in {}", directory.resolve(Ballast.NAME), e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
