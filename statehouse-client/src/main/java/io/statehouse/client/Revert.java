package io.statehouse.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A request to restore a key or an agent to an earlier state; see {@link HistoryClient#revert}. Start with
 * {@link #agent} or {@link #key(StateKey)}, then choose one target version, commit or time.
 *
 * @param key the key; an empty key name selects the whole agent
 * @param toVersion the version to restore, or 0 if unset
 * @param toCommitTs the commit whose resulting state to restore, or null
 * @param toTime the time whose state to restore, with millisecond precision, or null
 * @param id the transaction ID that makes the revert idempotent, or empty to generate one
 * @param origin the actor, trace ID and labels to record
 */
public record Revert(
        StateKey key,
        long toVersion,
        @Nullable Long toCommitTs,
        @Nullable Instant toTime,
        String id,
        Origin origin) {
    /**
     * {@return a request to revert a whole agent in the client's namespace}
     *
     * @param agentId the agent ID
     */
    public static Revert agent(String agentId) {
        return key(StateKey.of(agentId, ""));
    }

    /**
     * {@return a request to revert one key}
     *
     * @param key the key
     */
    public static Revert key(StateKey key) {
        return new Revert(key, 0, null, null, "", Origin.NONE);
    }

    /**
     * {@return a copy that restores a version of the key}
     *
     * @param version the version
     */
    public Revert toVersion(long version) {
        return new Revert(key, version, null, null, id, origin);
    }

    /**
     * {@return a copy that restores the state immediately after a commit}
     *
     * @param commitTs the commit's sequence number
     */
    public Revert to(long commitTs) {
        return new Revert(key, 0, commitTs, null, id, origin);
    }

    /**
     * {@return a copy that restores the state after the latest commit at or before a time}
     *
     * @param time the time, with millisecond precision
     */
    public Revert to(Instant time) {
        return new Revert(key, 0, null, time, id, origin);
    }

    /**
     * {@return a copy with the given transaction ID} The revert is then applied at most once however often it is
     * submitted, and conflicts are not retried.
     *
     * @param transactionId the transaction ID
     */
    public Revert id(String transactionId) {
        return new Revert(key, toVersion, toCommitTs, toTime, transactionId, origin);
    }

    /**
     * {@return a copy with the given origin}
     *
     * @param whoAndWhat the actor, trace ID and labels to record
     */
    public Revert origin(Origin whoAndWhat) {
        return new Revert(key, toVersion, toCommitTs, toTime, id, whoAndWhat);
    }
}
