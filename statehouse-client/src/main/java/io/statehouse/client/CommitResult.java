package io.statehouse.client;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a successful commit.
 *
 * @param transactionId the transaction ID
 * @param commitTs the commit's sequence number in the cluster, starting at 1; not a time
 * @param committedAt the wall-clock time assigned by the leader, with millisecond precision
 * @param versions the version created by each operation, in order; 0 for an operation that created none of its own
 * @param replayed whether the ID had already been committed, possibly by an earlier attempt of this call, so that this
 *     is the original result
 * @param deleted the keys removed by prefix deletes, each with the version that the delete created
 */
public record CommitResult(
        String transactionId,
        long commitTs,
        Instant committedAt,
        List<Long> versions,
        boolean replayed,
        Map<StateKey, Long> deleted) {
    /** Creates an instance with immutable copies of the given collections. */
    public CommitResult {
        versions = List.copyOf(versions);
        deleted = Collections.unmodifiableMap(new LinkedHashMap<>(deleted));
    }

    /**
     * Creates the result of a commit that deleted nothing by prefix.
     *
     * @param transactionId the transaction ID
     * @param commitTs the commit's sequence number in the cluster, starting at 1; not a time
     * @param committedAt the wall-clock time assigned by the leader, with millisecond precision
     * @param versions the version created by each operation, in order; 0 for an operation that created none of its own
     * @param replayed whether the ID had already been committed, possibly by an earlier attempt of this call, so that
     *     this is the original result
     */
    public CommitResult(
            String transactionId, long commitTs, Instant committedAt, List<Long> versions, boolean replayed) {
        this(transactionId, commitTs, committedAt, versions, replayed, Map.of());
    }
}
