package io.statehouse.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The consistency level of a read and the point in history that it reads. Without an as-of point, it reads the current
 * state.
 *
 * @param freshness the consistency level
 * @param atLeastCommitTs the commit that must be visible with {@link Freshness#AT_LEAST}; otherwise 0
 * @param asOfCommitTs the commit as of which to read, or null
 * @param asOfTime the time as of which to read, with millisecond precision, or null
 */
public record Read(
        Freshness freshness,
        long atLeastCommitTs,
        @Nullable Long asOfCommitTs,
        @Nullable Instant asOfTime) {
    /** The consistency level: which commits a node must have applied before it responds. */
    public enum Freshness {
        /** Sees every commit acknowledged to any client before the call began. */
        LINEARIZABLE,
        /** Sees at least a given commit. This provides read-your-writes consistency without contacting the leader. */
        AT_LEAST,
        /**
         * Sees whatever the node has applied. This is cheap but may be stale, and successive reads may go back in time.
         */
        LOCAL
    }

    private static final Read LINEARIZABLE = new Read(Freshness.LINEARIZABLE, 0, null, null);
    private static final Read LOCAL = new Read(Freshness.LOCAL, 0, null, null);

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if both {@code asOfCommitTs} and {@code asOfTime} are set
     */
    public Read {
        if (asOfCommitTs != null && asOfTime != null) {
            throw new IllegalArgumentException("a read can be as of a commit or as of a time, not both");
        }
    }

    /** {@return a read that sees every commit acknowledged before the call began} This is the default. */
    public static Read linearizable() {
        return LINEARIZABLE;
    }

    /**
     * {@return a read that waits until the responding node has applied the given commit}
     *
     * @param commitTs the commit that must be visible
     */
    public static Read atLeast(long commitTs) {
        return new Read(Freshness.AT_LEAST, commitTs, null, null);
    }

    /** {@return a read of the responding node's local state, which may be stale} */
    public static Read local() {
        return LOCAL;
    }

    /**
     * {@return a copy that reads the state immediately after a commit}
     *
     * @param commitTs the commit's sequence number
     */
    public Read asOf(long commitTs) {
        return new Read(freshness, atLeastCommitTs, commitTs, null);
    }

    /**
     * {@return a copy that reads the state after the latest commit at or before a time}
     *
     * @param time the time, with millisecond precision
     */
    public Read asOf(Instant time) {
        return new Read(freshness, atLeastCommitTs, null, time);
    }

    /** Returns a copy that requires a node that has applied at least {@code commitTs}. */
    Read butAtLeast(long commitTs) {
        return new Read(Freshness.AT_LEAST, commitTs, asOfCommitTs, asOfTime);
    }
}
