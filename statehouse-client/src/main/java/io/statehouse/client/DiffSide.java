package io.statehouse.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One side of a {@link HistoryClient#diff diff}: a key or a whole agent at a point in history. Start with
 * {@link #of(String)} or {@link #of(StateKey)}. If no version, commit or time is set, the current state is used.
 *
 * @param key the key; an empty key name selects the whole agent
 * @param version the version of the key to compare, or 0 if unset
 * @param commitTs the commit as of which to read, or null
 * @param time the time as of which to read, with millisecond precision, or null
 */
public record DiffSide(
        StateKey key,
        long version,
        @Nullable Long commitTs,
        @Nullable Instant time) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if more than one of {@code version}, {@code commitTs} and {@code time} is set
     */
    public DiffSide {
        if ((version != 0 ? 1 : 0) + (commitTs != null ? 1 : 0) + (time != null ? 1 : 0) > 1) {
            throw new IllegalArgumentException("a side can have only one of a version, a commit and a time");
        }
    }

    /**
     * {@return a side for the current state of an agent in the client's namespace}
     *
     * @param agentId the agent ID
     */
    public static DiffSide of(String agentId) {
        return of(StateKey.of(agentId, ""));
    }

    /**
     * {@return a side for the current value of a key}
     *
     * @param key the key
     */
    public static DiffSide of(StateKey key) {
        return new DiffSide(key, 0, null, null);
    }

    /**
     * {@return a copy that selects a version of the key}
     *
     * @param number the version
     */
    public DiffSide version(long number) {
        return new DiffSide(key, number, null, null);
    }

    /**
     * {@return a copy that selects the state immediately after a commit}
     *
     * @param commit the {@code commit_ts}
     */
    public DiffSide asOf(long commit) {
        return new DiffSide(key, 0, commit, null);
    }

    /**
     * {@return a copy that selects the state after the latest commit at or before a time}
     *
     * @param moment the time, with millisecond precision
     */
    public DiffSide asOf(Instant moment) {
        return new DiffSide(key, 0, null, moment);
    }
}
