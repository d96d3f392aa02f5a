package io.statehouse.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The claim, retry and approval options of a tool call. Start with {@link #DEFAULT}.
 *
 * @param claim how long after its last heartbeat a worker is presumed dead; heartbeats are sent automatically while the
 *     tool runs
 * @param attemptsMax the maximum number of attempts for a tool that fails, from 1 to 1,000
 * @param retryAfter the backoff after the first failure, which doubles with each further failure up to one hour
 * @param isRepeatable whether the side effect is safe to repeat, so that it runs again after a worker dies instead of
 *     becoming {@link ToolException.Reason#AMBIGUOUS}
 * @param approval the ID of the approval that the claim consumes, or null if none is required
 */
public record ToolOptions(
        Duration claim,
        int attemptsMax,
        Duration retryAfter,
        boolean isRepeatable,
        @Nullable String approval) {
    private static final int ATTEMPTS_MAX = 1_000;
    private static final Duration RETRY_AFTER_MAX = Duration.ofHours(1);

    /** The default options: a 30-second claim, one attempt, not repeatable, and no approval. */
    public static final ToolOptions DEFAULT = new ToolOptions(Duration.ofSeconds(30), 1, Duration.ZERO, false);

    /**
     * Creates options for a tool call that requires no approval.
     *
     * @param claim how long after its last heartbeat a worker is presumed dead; heartbeats are sent automatically while
     *     the tool runs
     * @param attemptsMax the maximum number of attempts for a tool that fails, from 1 to 1,000
     * @param retryAfter the backoff after the first failure, which doubles with each further failure up to one hour
     * @param isRepeatable whether the side effect is safe to repeat, so that it runs again after a worker dies instead
     *     of becoming {@link ToolException.Reason#AMBIGUOUS}
     */
    public ToolOptions(Duration claim, int attemptsMax, Duration retryAfter, boolean isRepeatable) {
        this(claim, attemptsMax, retryAfter, isRepeatable, null);
    }

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if {@code claim} is less than 1 ms, {@code attemptsMax} is out of range, or
     *     {@code retryAfter} is negative or more than one hour
     */
    public ToolOptions {
        if (claim.toMillis() < 1) {
            throw new IllegalArgumentException("claim is " + claim + "; it must be a millisecond or more");
        }
        if (attemptsMax < 1 || attemptsMax > ATTEMPTS_MAX) {
            throw new IllegalArgumentException("attemptsMax is " + attemptsMax + "; it must be 1 to " + ATTEMPTS_MAX);
        }
        if (retryAfter.isNegative() || retryAfter.compareTo(RETRY_AFTER_MAX) > 0) {
            throw new IllegalArgumentException("retryAfter is " + retryAfter + "; it must be 0 to " + RETRY_AFTER_MAX);
        }
    }

    /**
     * {@return a copy with the given claim duration}
     *
     * @param changed how long after its last heartbeat a worker is presumed dead; at least 1 ms
     */
    public ToolOptions claim(Duration changed) {
        return new ToolOptions(changed, attemptsMax, retryAfter, isRepeatable, approval);
    }

    /**
     * {@return a copy with the given retry settings}
     *
     * @param max the maximum number of attempts, from 1 to 1,000
     * @param after the backoff after the first failure, at most one hour
     */
    public ToolOptions attempts(int max, Duration after) {
        return new ToolOptions(claim, max, after, isRepeatable, approval);
    }

    /** {@return a copy for a side effect that is safe to repeat} */
    public ToolOptions repeatable() {
        return new ToolOptions(claim, attemptsMax, retryAfter, true, approval);
    }

    /**
     * {@return a copy that requires and consumes an approval}
     *
     * @param id the ID of an approval whose action is the tool's name and whose arguments are the tool's input
     */
    public ToolOptions approvedBy(String id) {
        return new ToolOptions(claim, attemptsMax, retryAfter, isRepeatable, id);
    }

    /** Returns the backoff after a failed attempt; attempts are numbered from 1. */
    Duration waitAfter(long attempt) {
        Duration wait = retryAfter;
        for (long doubled = 1; doubled < attempt && wait.compareTo(RETRY_AFTER_MAX) < 0; doubled++) {
            wait = wait.multipliedBy(2);
            if (wait.isZero()) {
                return wait;
            }
        }
        return wait.compareTo(RETRY_AFTER_MAX) > 0 ? RETRY_AFTER_MAX : wait;
    }
}
