package io.statehouse.raft.clock;

import io.statehouse.raft.LogException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time for log entries: that of this member's clock, unless it is far from the clocks of the others.
 *
 * <p>Log time never goes back, so a clock that is years ahead would push it there for ever. Between two comparisons, time goes on
 * by the monotonic clock: a clock that is set meanwhile has no effect before it has been compared. When a majority of the clocks
 * jumps ahead, time goes on by the monotonic clock for a while too: most such jumps are soon put right.
 */
public final class ClusterClock implements InstantSource {
    /** So far from the others' a clock may be and is still believed. */
    static final Duration APART_MAX = Duration.ofSeconds(10);

    /** A forward jump is accepted once it has lasted this long. The system property is only for the soak test. */
    static final Duration JUMP_LASTS = Duration.ofMillis(Long.getLong("statehouse.soak.clockJumpMillis", 300_000));

    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);
    private static final Duration READING_AGE_MAX = Duration.ofSeconds(10);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final InstantSource own;
    private final LongSupplier nanos;
    private final LongSupplier sleptMillis;
    private final ConcurrentHashMap<String, Reading> readings = new ConcurrentHashMap<>();

    /** The times that members went by who were there before this one. */
    private final ConcurrentHashMap<String, Reading> agreedElsewhere = new ConcurrentHashMap<>();

    private final CompletableFuture<Void> agreed = new CompletableFuture<>();
    private volatile @Nullable Reading base;

    /** Guarded by this. */
    private boolean isApart;

    /** What {@link #sleptMillis} said at the last comparison; guarded by this. */
    private long sleptBeforeMillis;

    /** The jump ahead that is not believed yet; guarded by this. */
    private @Nullable Jump jump;

    /** So far the clocks are ahead of the time that this member goes by, and since when. */
    private record Jump(long byMillis, long atNanos) {
        boolean isSame(long otherMillis) {
            return Math.abs(byMillis - otherMillis) <= APART_MAX.toMillis();
        }
    }

    /** What a clock said, and when by our monotonic clock. */
    private record Reading(long millis, long atNanos) {
        long millisAt(long nowNanos) {
            return millis + (nowNanos - atNanos) / NANOS_PER_MILLI;
        }
    }

    /**
     * @param nanos goes on steadily whatever the clock is set to, as {@link System#nanoTime} does
     * @param sleptMillis grows by the time for which the machine, and with it {@code nanos}, stood still
     */
    ClusterClock(InstantSource own, LongSupplier nanos, LongSupplier sleptMillis) {
        this.own = own;
        this.nanos = nanos;
        this.sleptMillis = sleptMillis;
    }

    /** This member's own clock, for the others to compare theirs with. */
    public long ownMillis() {
        return own.millis();
    }

    /** Takes note of another member's clock as it was at an instant of our monotonic clock. */
    void learn(String memberId, long millis, long atNanos) {
        readings.put(memberId, new Reading(millis, atNanos));
    }

    /** The time that this member goes by, for members that start; 0 before a majority has been heard. */
    public long agreedMillis() {
        Reading from = base;
        return from == null ? 0 : from.millisAt(nanos.getAsLong());
    }

    /** Takes note of the time that another member went by at an instant of our monotonic clock. */
    void learnAgreed(String memberId, long millis, long atNanos) {
        agreedElsewhere.put(memberId, new Reading(millis, atNanos));
    }

    /**
     * Chooses the time to go on from: the own clock's, or the middle of all where the own is far from it. Of two in the middle
     * it is the earlier, since time that was too early can be made up for. Without a majority all stays as it is.
     *
     * @param others the other voting members
     */
    synchronized void agree(Collection<String> others) {
        long now = nanos.getAsLong();
        long mine = own.millis();
        List<Long> clocks = new ArrayList<>(List.of(mine));
        for (String other : others) {
            Reading reading = readings.get(other);
            if (reading != null && now - reading.atNanos() <= READING_AGE_MAX.toNanos()) {
                clocks.add(reading.millisAt(now));
            }
        }
        if (clocks.size() * 2 <= others.size() + 1) {
            return;
        }
        Collections.sort(clocks);
        long middle = clocks.get((clocks.size() - 1) / 2);
        warnOnce(mine - middle);
        base = unlessJumped(isApart ? middle : mine, now);
        agreed.complete(null);
    }

    /** The clocks' time; or, for a while after they have jumped ahead, the time as it was and went on. */
    private Reading unlessJumped(long clocksMillis, long now) {
        Reading steady = steady(clocksMillis, now);
        long byMillis = clocksMillis - steady.millisAt(now);
        Jump seen = jump;
        if (byMillis <= APART_MAX.toMillis()) {
            jump = null;
            return new Reading(clocksMillis, now);
        }
        if (seen == null || !seen.isSame(byMillis)) {
            LOG.warn(
                    "the clocks of a majority jumped ahead; the jump is ignored unless it persists jump_ms={}"
                            + " lasts_s={}",
                    byMillis,
                    JUMP_LASTS.toSeconds());
            jump = new Jump(byMillis, now);
            return steady;
        }
        if (now - seen.atNanos < JUMP_LASTS.toNanos()) {
            return steady;
        }
        LOG.warn("accepting a lasting clock jump of a majority jump_ms={}", byMillis);
        jump = null;
        return new Reading(clocksMillis, now);
    }

    /**
     * The time without any jump since this member started, or since the first of those that run did; the clocks' time where none
     * was there before.
     */
    private Reading steady(long clocksMillis, long now) {
        long slept = sleptMillis.getAsLong();
        long sleptSince = slept - sleptBeforeMillis;
        sleptBeforeMillis = slept;
        Reading before = base;
        return before != null
                ? new Reading(before.millis + sleptSince, before.atNanos)
                : agreedElsewhere.values().stream()
                        .min(Comparator.comparingLong(reading -> reading.millisAt(now)))
                        .orElse(new Reading(clocksMillis, now));
    }

    private void warnOnce(long aheadMillis) {
        boolean wasApart = isApart;
        isApart = Math.abs(aheadMillis) > APART_MAX.toMillis();
        if (isApart && !wasApart) {
            LOG.warn(
                    "this node's clock differs from the other members' clocks; using their time ahead_ms={}",
                    aheadMillis);
        } else if (wasApart && !isApart) {
            LOG.info("this node's clock agrees with the other members' clocks again");
        }
    }

    /** Completes when a majority has been heard for the first time. */
    public CompletableFuture<Void> agreed() {
        return agreed;
    }

    /** @throws LogException.Unavailable before a majority has been heard */
    @Override
    public long millis() {
        Reading from = base;
        if (from == null) {
            throw new LogException.Unavailable("this member has not compared its clock with a majority yet", null);
        }
        return from.millisAt(nanos.getAsLong());
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }
}
