package io.statehouse.raft.read;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Measures how old a member's state is, from the times at which the leader reported its commit indexes. */
final class ApplyLag {
    private static final int SAMPLES_MAX = 64;

    private final LongSupplier appliedIndex;
    private final LongSupplier nanoTime;
    private final Duration lagMax;

    /** The reports that have not been applied, oldest first. This and the following field are guarded by this. */
    private final Deque<Sample> unapplied = new ArrayDeque<>();

    private @Nullable Sample applied;

    private record Sample(long index, long nanos) {}

    ApplyLag(LongSupplier appliedIndex, LongSupplier nanoTime, Duration lagMax) {
        this.appliedIndex = appliedIndex;
        this.nanoTime = nanoTime;
        this.lagMax = lagMax;
    }

    /** Records an index that covers every commit acknowledged before {@code requestedNanos}. */
    synchronized void record(long index, long requestedNanos) {
        advance();
        if (unapplied.size() == SAMPLES_MAX) {
            unapplied.removeFirst();
        }
        unapplied.addLast(new Sample(index, requestedNanos));
    }

    /** Returns whether the state is known to be recent. */
    synchronized boolean isCaughtUp() {
        advance();
        return applied != null && !isOld(applied);
    }

    /** Returns whether the state is known to be old. Without recent reports, it may be neither old nor recent. */
    synchronized boolean isBehind() {
        advance();
        return !unapplied.isEmpty() && isOld(unapplied.getFirst());
    }

    private void advance() {
        while (!unapplied.isEmpty() && unapplied.getFirst().index() <= appliedIndex.getAsLong()) {
            applied = unapplied.removeFirst();
        }
    }

    private boolean isOld(Sample sample) {
        return nanoTime.getAsLong() - sample.nanos() > lagMax.toNanos();
    }
}
