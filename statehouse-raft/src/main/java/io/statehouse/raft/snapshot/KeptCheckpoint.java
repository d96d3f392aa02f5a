package io.statehouse.raft.snapshot;

import io.statehouse.raft.StateCopy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the checkpoint of an unfinished transfer, so that the follower can resume from the same files.
 *
 * <p>A new checkpoint would lack every file that was compacted in the meantime. On a link that breaks often, the follower might then
 * lose its progress as fast as it makes it.
 */
final class KeptCheckpoint implements AutoCloseable {
    private final Duration idleMax;

    // All guarded by this.
    private @Nullable StateCopy kept;
    private int transfers;
    private long generation;

    /** Creates a holder that keeps a checkpoint for {@code idleMax} while no transfer is in flight. */
    KeptCheckpoint(Duration idleMax) {
        this.idleMax = idleMax;
    }

    /** Returns a new reader of the kept checkpoint, or null if there is none or the entries after it are purged. */
    synchronized @Nullable StateCopy resume(long logStartIndex) {
        return kept != null && index() + 1 >= logStartIndex ? kept.share() : null;
    }

    /** Starts a transfer and keeps its checkpoint, replacing any other. */
    synchronized void begin(StateCopy copy) {
        StateCopy shared = copy.share();
        close();
        kept = shared;
        transfers++;
        generation++;
    }

    /** Ends a transfer. After a complete one, its checkpoint is no longer kept. */
    synchronized void end(StateCopy copy, boolean isComplete) {
        transfers--;
        if (isComplete && kept != null && kept.hasSameFiles(copy)) {
            close();
        } else {
            long ended = ++generation;
            CompletableFuture.delayedExecutor(idleMax.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> expire(ended));
        }
    }

    private synchronized void expire(long ended) {
        if (transfers == 0 && generation == ended) {
            close();
        }
    }

    /** Returns the last log index in the kept checkpoint, or {@link Long#MAX_VALUE} if there is none. */
    synchronized long index() {
        return kept == null ? Long.MAX_VALUE : kept.holds().position().index();
    }

    @Override
    public synchronized void close() {
        if (kept != null) {
            kept.close();
            kept = null;
        }
    }
}
