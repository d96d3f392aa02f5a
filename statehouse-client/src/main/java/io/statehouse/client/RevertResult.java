package io.statehouse.client;

import java.time.Instant;
import java.util.List;

/**
 * The result of a committed revert.
 *
 * @param transactionId the transaction ID
 * @param commitTs the commit's sequence number
 * @param committedAt the wall-clock time of the commit, with millisecond precision
 * @param changedKeys the keys that were written or deleted, or empty if the state already matched
 * @param replayed whether the ID had already been committed, so that this is the original result
 */
public record RevertResult(
        String transactionId, long commitTs, Instant committedAt, List<String> changedKeys, boolean replayed) {
    /** Creates an instance with immutable copies of the given collections. */
    public RevertResult {
        changedKeys = List.copyOf(changedKeys);
    }
}
