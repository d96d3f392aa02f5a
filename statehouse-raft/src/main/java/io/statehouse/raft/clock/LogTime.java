package io.statehouse.raft.clock;

import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.ResetLogTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The time that a leader stamps on log entries, which follows the clock but never decreases on its own.
 *
 * <p>While log time is ahead of the clock, it runs slightly slower until the clock catches up. If it stopped instead,
 * no lease or key would expire during that period.
 */
public final class LogTime implements InstantSource {
    /** The speed of log time while it is ahead, in percent of real time. Leases last correspondingly longer. */
    private static final int SLOWED_PERCENT = 90;

    private static final int ALL_PERCENT = 100;

    private final InstantSource clock;
    private final LongSupplier nanos;
    private final LongSupplier appliedMillis;

    /** Whether log time was ahead at the last call, and the point from which it runs slower. Guarded by this. */
    private boolean isSlowed;

    private long slowedFromMillis;
    private long slowedAtNanos;

    /** Guarded by this. */
    private boolean isBeingReset;

    /**
     * Creates log time from its time sources.
     *
     * @param clock a wall clock, which may jump
     * @param nanos a monotonic clock, such as {@link System#nanoTime}
     * @param appliedMillis the log time of the last entry applied here
     */
    public LogTime(InstantSource clock, LongSupplier nanos, LongSupplier appliedMillis) {
        this.clock = clock;
        this.nanos = nanos;
        this.appliedMillis = appliedMillis;
    }

    @Override
    public synchronized long millis() {
        long now = clock.millis();
        long applied = appliedMillis.getAsLong();
        if (isBeingReset || applied < slowedFromMillis) {
            // Log time was reset, so discard the value that it had reached.
            restart();
        }
        long reached = isSlowed ? slowedMillis() : now;
        if (!isBeingReset && reached < applied) {
            // The clock has just fallen behind, or another leader has advanced log time.
            slowedFromMillis = applied;
            slowedAtNanos = nanos.getAsLong();
            reached = applied;
        }
        isSlowed = reached > now;
        return Math.max(now, reached);
    }

    /**
     * Discards the local progress and resumes from the applied log time. Called when this member gains or loses
     * leadership, because another leader may have reset and advanced log time in between.
     */
    public synchronized void restart() {
        isSlowed = false;
        slowedFromMillis = 0;
    }

    private long slowedMillis() {
        long passed = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - slowedAtNanos);
        return slowedFromMillis + passed * SLOWED_PERCENT / ALL_PERCENT;
    }

    /**
     * Resets log time to the clock if it is ahead, and finishes an interrupted earlier reset.
     *
     * @param ahead how far log time is ahead; the future completes with this value
     * @param hasRest whether any keys still have deadlines based on the wrong time
     */
    public CompletableFuture<Duration> reset(
            Duration ahead, BooleanSupplier hasRest, Function<ResetLogTime, CompletableFuture<Reply>> propose) {
        if (ahead.compareTo(ClusterClock.SKEW_MAX) <= 0 && !hasRest.getAsBoolean()) {
            return CompletableFuture.completedFuture(Duration.ZERO);
        }
        beginReset();
        return CompletableFuture.completedFuture(new ResetLogTime())
                .thenCompose(command -> proposeUntilDone(command, hasRest, propose))
                .whenComplete((done, failure) -> endReset())
                .thenApply(done -> ahead);
    }

    /** Repeats the command until no key has a deadline based on the wrong time. */
    private static CompletableFuture<Reply> proposeUntilDone(
            ResetLogTime command, BooleanSupplier hasRest, Function<ResetLogTime, CompletableFuture<Reply>> propose) {
        return propose.apply(command)
                .thenCompose(done -> hasRest.getAsBoolean()
                        ? proposeUntilDone(command, hasRest, propose)
                        : CompletableFuture.completedFuture(done));
    }

    /**
     * Stamps entries with the clock's time during a reset. They may follow the reset command in the log, and would
     * otherwise move log time ahead again.
     */
    synchronized void beginReset() {
        isBeingReset = true;
    }

    synchronized void endReset() {
        isBeingReset = false;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    /** Returns how far log time is ahead of the clock, or zero. */
    public Duration ahead() {
        return Duration.ofMillis(Math.max(0, appliedMillis.getAsLong() - clock.millis()));
    }
}
