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
 * The time that a leader stamps on log entries: that of the clock, but strictly increasing.
 *
 * <p>Log time does not go back by itself. While it is ahead of the clock, it runs a little slower than the clock until the clock has caught up.
 * Were it to stand still instead, no lease would end and no key would expire for as long as that takes.
 */
public final class LogTime implements InstantSource {
    /** The speed of log time while it is ahead, in percent of true time. A lease lasts longer by as much. */
    private static final int SLOWED_PERCENT = 90;

    private static final int ALL_PERCENT = 100;

    private final InstantSource clock;
    private final LongSupplier nanos;
    private final LongSupplier appliedMillis;

    /** Whether log time was ahead at the last call; since when and from where it runs slower. Guarded by this. */
    private boolean isSlowed;

    private long slowedFromMillis;
    private long slowedAtNanos;

    /** Guarded by this. */
    private boolean isBeingReset;

    /**
     * @param clock may jump
     * @param nanos goes on steadily whatever the clock is set to, as {@link System#nanoTime} does
     * @param appliedMillis log time as of the last entry that was applied here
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
            // Log time was set back, so what it had come to before does not count.
            restart();
        }
        long reached = isSlowed ? slowedMillis() : now;
        if (!isBeingReset && reached < applied) {
            // The clock has only now fallen behind, or another leader has moved log time on.
            slowedFromMillis = applied;
            slowedAtNanos = nanos.getAsLong();
            reached = applied;
        }
        isSlowed = reached > now;
        return Math.max(now, reached);
    }

    /**
     * Forgets what log time had come to here, when this member begins or ceases to lead: meanwhile another leader may have had it set
     * back and moved it on. It goes on from what is applied.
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
     * Sets log time back to the clock when it is ahead, and finishes an earlier reset that was interrupted.
     *
     * @param ahead how far log time is ahead now; completes with it
     * @param hasRest whether keys are left whose deadlines are of the time that was wrong
     */
    public CompletableFuture<Duration> reset(
            Duration ahead, BooleanSupplier hasRest, Function<ResetLogTime, CompletableFuture<Reply>> propose) {
        if (ahead.compareTo(ClusterClock.APART_MAX) <= 0 && !hasRest.getAsBoolean()) {
            return CompletableFuture.completedFuture(Duration.ZERO);
        }
        beginReset();
        return CompletableFuture.completedFuture(new ResetLogTime())
                .thenCompose(command -> proposeUntilDone(command, hasRest, propose))
                .whenComplete((done, failure) -> endReset())
                .thenApply(done -> ahead);
    }

    /** Again until no key is left that would live too long. */
    private static CompletableFuture<Reply> proposeUntilDone(
            ResetLogTime command, BooleanSupplier hasRest, Function<ResetLogTime, CompletableFuture<Reply>> propose) {
        return propose.apply(command)
                .thenCompose(done -> hasRest.getAsBoolean()
                        ? proposeUntilDone(command, hasRest, propose)
                        : CompletableFuture.completedFuture(done));
    }

    /**
     * While log time is being set back, entries get the time of the clock: they may stand in the log behind the command that does it,
     * and would take log time ahead again.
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

    /** How far log time is ahead of the clock; zero when it is not. */
    public Duration ahead() {
        return Duration.ofMillis(Math.max(0, appliedMillis.getAsLong() - clock.millis()));
    }
}
