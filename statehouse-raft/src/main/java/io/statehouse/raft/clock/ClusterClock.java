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
 * The time source for log entries: this member's clock, unless it is far from the other members' clocks.
 *
 * <p>Log time never goes back, so a clock that is years ahead would advance it permanently. Between comparisons, time
 * follows the monotonic clock, so a clock change has no effect until the next comparison. If a majority of the clocks
 * jump ahead, time also follows the monotonic clock for a while, because most such jumps are soon corrected.
 */
public final class ClusterClock implements InstantSource {
    /** The maximum skew from the other clocks at which a clock is still trusted. */
    static final Duration SKEW_MAX = Duration.ofSeconds(10);

    /** A forward jump is accepted once it has lasted this long. The system property is only for the soak test. */
    static final Duration JUMP_ACCEPTED_AFTER =
            Duration.ofMillis(Long.getLong("statehouse.soak.clockJumpMillis", 300_000));

    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);
    private static final Duration READING_AGE_MAX = Duration.ofSeconds(10);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final InstantSource own;
    private final LongSupplier nanos;
    private final LongSupplier sleptMillis;
    private final ConcurrentHashMap<String, Reading> readings = new ConcurrentHashMap<>();

    /** The agreed times reported by members that were running before this one. */
    private final ConcurrentHashMap<String, Reading> agreedElsewhere = new ConcurrentHashMap<>();

    private final CompletableFuture<Void> agreed = new CompletableFuture<>();
    private volatile @Nullable Reading base;

    /** Guarded by this. */
    private boolean isSkewed;

    /** The value of {@link #sleptMillis} at the last comparison. Guarded by this. */
    private long sleptBeforeMillis;

    /** The forward jump that has not been accepted yet. Guarded by this. */
    private @Nullable Jump jump;

    /** The offset of the clocks from this member's agreed time, and when it was first observed. */
    private record Jump(long byMillis, long atNanos) {
        boolean isSame(long otherMillis) {
            return Math.abs(byMillis - otherMillis) <= SKEW_MAX.toMillis();
        }
    }

    /** A clock reading, with the local monotonic time at which it was taken. */
    private record Reading(long millis, long atNanos) {
        long millisAt(long nowNanos) {
            return millis + (nowNanos - atNanos) / NANOS_PER_MILLI;
        }
    }

    /**
     * Creates a clock from its time sources.
     *
     * @param nanos a monotonic clock, such as {@link System#nanoTime}
     * @param sleptMillis the cumulative time that the machine was suspended, during which {@code nanos} stops
     */
    ClusterClock(InstantSource own, LongSupplier nanos, LongSupplier sleptMillis) {
        this.own = own;
        this.nanos = nanos;
        this.sleptMillis = sleptMillis;
    }

    /** Returns this member's own clock, for other members to compare with theirs. */
    public long ownMillis() {
        return own.millis();
    }

    /** Records another member's clock reading at a local monotonic time. */
    void learn(String memberId, long millis, long atNanos) {
        readings.put(memberId, new Reading(millis, atNanos));
    }

    /** Returns this member's agreed time, for members that are starting, or 0 until a majority has responded. */
    public long agreedMillis() {
        Reading from = base;
        return from == null ? 0 : from.millisAt(nanos.getAsLong());
    }

    /** Records another member's agreed time at a local monotonic time. */
    void learnAgreed(String memberId, long millis, long atNanos) {
        agreedElsewhere.put(memberId, new Reading(millis, atNanos));
    }

    /**
     * Chooses the base time: this member's clock, or the median of all clocks if this one is far from it. Uses the
     * lower of two middle values, because time that is behind can catch up. Does nothing without a majority.
     *
     * @param others the other voters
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
        base = unlessJumped(isSkewed ? middle : mine, now);
        agreed.complete(null);
    }

    /** Returns the clocks' time, or the monotonic extrapolation while a forward jump is not yet accepted. */
    private Reading unlessJumped(long clocksMillis, long now) {
        Reading steady = steady(clocksMillis, now);
        long byMillis = clocksMillis - steady.millisAt(now);
        Jump seen = jump;
        if (byMillis <= SKEW_MAX.toMillis()) {
            jump = null;
            return new Reading(clocksMillis, now);
        }
        if (seen == null || !seen.isSame(byMillis)) {
            LOG.warn(
                    "the clocks of a majority jumped ahead; the jump is ignored unless it persists jump_ms={}"
                            + " lasts_s={}",
                    byMillis,
                    JUMP_ACCEPTED_AFTER.toSeconds());
            jump = new Jump(byMillis, now);
            return steady;
        }
        if (now - seen.atNanos < JUMP_ACCEPTED_AFTER.toNanos()) {
            return steady;
        }
        LOG.warn("accepting a lasting clock jump of a majority jump_ms={}", byMillis);
        jump = null;
        return new Reading(clocksMillis, now);
    }

    /**
     * Returns the time extrapolated from the previous base. Without one, uses the earliest agreed time of the running
     * members, or the clocks' time if there are none.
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
        boolean wasApart = isSkewed;
        isSkewed = Math.abs(aheadMillis) > SKEW_MAX.toMillis();
        if (isSkewed && !wasApart) {
            LOG.warn(
                    "this node's clock differs from the other members' clocks; using their time ahead_ms={}",
                    aheadMillis);
        } else if (wasApart && !isSkewed) {
            LOG.info("this node's clock agrees with the other members' clocks again");
        }
    }

    /** Completes when a majority has responded for the first time. */
    public CompletableFuture<Void> agreed() {
        return agreed;
    }

    /**
     * Returns the agreed time.
     *
     * @throws LogException.Unavailable until a majority has responded
     */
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
