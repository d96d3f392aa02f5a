package io.statehouse.node;

import io.statehouse.node.error.Refusals;
import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.ReplicatedLog;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Completes the archive of a single node that is stopping, since no other member will. */
final class FinalUpload {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** How long a failing archive delays the stop. At the default interval, this allows one retry. */
    private static final Duration FAILURE_WAIT = Duration.ofSeconds(3);

    private final ReplicatedLog log;
    private final Duration baseInterval;
    private final long endNanos;
    private long healthyNanos = System.nanoTime();

    /** The log must have an archive. */
    FinalUpload(ReplicatedLog log, Duration baseInterval, Duration timeout) {
        this.log = log;
        this.baseInterval = baseInterval;
        this.endNanos = healthyNanos + timeout.toNanos();
    }

    /** Waits until every commit can be restored. Returns null if so, and otherwise a warning that gives the reason. */
    @Nullable
    String run() {
        CompletableFuture<ArchiveStatus> sync = log.syncArchive();
        await(sync::isDone);
        if (sync.cancel(false)) {
            return warning(Objects.requireNonNullElse(status().failure(), "the upload did not finish in time"));
        }
        if (sync.isCompletedExceptionally()) {
            return warning(Refusals.line(sync.exceptionNow()));
        }
        awaitDueBase();
        return null;
    }

    /** A node that only ever runs for seconds would otherwise abandon each base, and its archive would never expire. */
    private void awaitDueBase() {
        ArchiveStatus.BaseSummary last = status().lastBase();
        if (last != null && log.logTime().millis() - last.wallMillis() >= baseInterval.toMillis()) {
            await(() -> !last.equals(status().lastBase()));
        }
    }

    private void await(BooleanSupplier isDone) {
        while (!isDone.getAsBoolean()) {
            long now = System.nanoTime();
            if (status().failure() == null) {
                healthyNanos = now;
            }
            if (now - endNanos > 0 || now - healthyNanos > FAILURE_WAIT.toNanos()) {
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private String warning(String reason) {
        return "the node stopped before its last commits reached the archive " + status().location() + " (" + reason
                + "); they are in its data directory, and it tries again when it next runs";
    }

    private ArchiveStatus status() {
        return Objects.requireNonNull(log.archiveStatus());
    }
}
