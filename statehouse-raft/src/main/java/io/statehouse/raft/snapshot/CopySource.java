package io.statehouse.raft.snapshot;

import io.statehouse.raft.Member;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the member that a snapshot is copied from. Not thread-safe.
 *
 * <p>Each member has its own files, so a copy resumes only from the member that began it, and any member can send one. The copy
 * therefore stays with that member after a leader change. Otherwise it might never finish while leaders change faster than it runs.
 */
final class CopySource {
    /** A silent source is awaited for as long as it has been sending, which is what starting over costs, up to this limit. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    /** A resumed checkpoint may be outdated. If the fresh one after it is outdated too, the source itself lags. */
    private static final int OUTDATED_COPIES_MAX = 2;

    /** A source with an unreadable file keeps sending frames for the files before it. */
    private static final int FRUITLESS_ATTEMPTS_MAX = 3;

    private final LongSupplier nanos;
    private @Nullable Member source;
    private long sendingNanos;
    private long lastProgressNanos;
    private int outdatedCopies;
    private boolean hasReceived;
    private long heldBytesMax;
    private int fruitlessAttempts;

    CopySource(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns the member for the next attempt: the previous one while it makes progress, or else the leader. */
    Member choose(Member leader) {
        hasReceived = false;
        if (source == null || (!source.id().equals(leader.id()) && isExhausted())) {
            sendingNanos = 0;
            lastProgressNanos = nanos.getAsLong();
            outdatedCopies = 0;
            heldBytesMax = 0;
            fruitlessAttempts = 0;
            source = leader;
        } else if (source.id().equals(leader.id())) {
            // The leader's address may have changed.
            source = leader;
        }
        return source;
    }

    /** Returns the same frames, and records each one as progress. */
    Iterator<byte[]> track(Iterator<byte[]> frames) {
        return new Iterator<>() {
            private long previousNanos = nanos.getAsLong();

            @Override
            public boolean hasNext() {
                return frames.hasNext();
            }

            @Override
            public byte[] next() {
                byte[] frame = frames.next();
                hasReceived = true;
                lastProgressNanos = nanos.getAsLong();
                sendingNanos += lastProgressNanos - previousNanos;
                previousNanos = lastProgressNanos;
                return frame;
            }
        };
    }

    /** Records a failed transfer, after which the unfinished copy has {@code heldBytes}. */
    void interrupted(long heldBytes) {
        if (hasReceived) {
            fruitlessAttempts = heldBytes > heldBytesMax ? 0 : fruitlessAttempts + 1;
            heldBytesMax = Math.max(heldBytesMax, heldBytes);
        }
    }

    /**
     * Records a complete, verified copy. The source stays, because a further round from it transfers only the difference.
     *
     * @param isOutdated whether the copy is too old to be installed
     */
    void completed(boolean isOutdated) {
        lastProgressNanos = nanos.getAsLong();
        heldBytesMax = 0;
        fruitlessAttempts = 0;
        outdatedCopies = isOutdated ? outdatedCopies + 1 : 0;
    }

    /** Makes the next attempt use the leader. */
    void forget() {
        source = null;
    }

    private boolean isExhausted() {
        long silentNanos = nanos.getAsLong() - lastProgressNanos;
        return fruitlessAttempts >= FRUITLESS_ATTEMPTS_MAX
                || outdatedCopies >= OUTDATED_COPIES_MAX
                || silentNanos >= Math.min(sendingNanos, SILENCE_MAX.toNanos());
    }
}
