package io.statehouse.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Retry limits and exponential backoff with jitter.
 *
 * <p>The delay after round {@code n} is chosen uniformly from the upper half of
 * {@code min(initialDelay * 2^n, maxDelay)}, so that clients that fail together do not retry together.
 *
 * @param initialDelay the upper bound of the first delay
 * @param maxDelay the upper bound of any delay
 * @param triesMax the maximum number of attempts per call, even if time remains
 * @param conflictTriesMax the maximum number of times that {@link StatehouseClient#transact} runs its body before
 *     reporting a conflict; {@link Integer#MAX_VALUE} retries until {@link ClientOptions#callTimeout()} elapses, with
 *     at least ten runs
 */
public record RetryPolicy(Duration initialDelay, Duration maxDelay, int triesMax, int conflictTriesMax) {
    /**
     * The default policy: backoff from 10 ms to 250 ms, up to 500 attempts per call, and conflict retries until the
     * call timeout.
     */
    public static final RetryPolicy DEFAULT =
            new RetryPolicy(Duration.ofMillis(10), Duration.ofMillis(250), 500, Integer.MAX_VALUE);

    /** A policy that never retries. */
    public static final RetryPolicy NONE = new RetryPolicy(Duration.ofMillis(10), Duration.ofMillis(250), 1, 1);

    // More doublings could overflow a long; maxDelay caps the delay much earlier.
    private static final int DOUBLINGS_MAX = 30;

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if {@code initialDelay} is not positive or exceeds {@code maxDelay}, or an
     *     attempt limit is less than 1
     */
    public RetryPolicy {
        if (initialDelay.isNegative() || initialDelay.isZero() || maxDelay.compareTo(initialDelay) < 0) {
            throw new IllegalArgumentException("retry delays must be positive, and initialDelay at most maxDelay");
        }
        if (triesMax < 1 || conflictTriesMax < 1) {
            throw new IllegalArgumentException("triesMax and conflictTriesMax must be at least 1");
        }
    }

    /**
     * {@return the backoff before the next attempt}
     *
     * @param round the round of attempts, starting at 0
     * @param random the source of jitter
     */
    public Duration delay(int round, RandomGenerator random) {
        long doubled = initialDelay.toNanos() << Math.min(Math.max(round, 0), DOUBLINGS_MAX);
        long longest = doubled <= 0 ? maxDelay.toNanos() : Math.min(doubled, maxDelay.toNanos());
        return Duration.ofNanos(longest - random.nextLong(longest / 2 + 1));
    }
}
