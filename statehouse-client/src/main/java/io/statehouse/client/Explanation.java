package io.statehouse.client;

import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The provenance of a transaction: what it wrote, what it read, and which later transactions depended on it.
 *
 * @param event the transaction's writes and origin
 * @param reads the versions that it read, with their values at that time
 * @param downstream the later transactions that read its writes, or empty unless requested
 */
public record Explanation(Event event, List<ExplainedRead> reads, List<DownstreamRead> downstream) {
    /** Creates an instance with immutable copies of the given collections. */
    public Explanation {
        reads = List.copyOf(reads);
        downstream = List.copyOf(downstream);
    }

    /**
     * A version that the transaction read.
     *
     * @param key the key
     * @param version the version, or 0 if the key had never been written
     * @param commitTs the commit that created the version, or 0 if there is none
     * @param transactionId the transaction that created the version, or empty if there is none
     * @param value the value, or null if there was none or it has been erased
     * @param erased whether the version was superseded and retention has removed its value
     * @param timeline the number of the version's timeline; 0 is main
     */
    public record ExplainedRead(
            StateKey key,
            long version,
            long commitTs,
            String transactionId,
            @Nullable Json value,
            boolean erased,
            int timeline) {
        /**
         * Creates a read on the main timeline.
         *
         * @param key the key
         * @param version the version, or 0 if the key had never been written
         * @param commitTs the commit that created the version, or 0 if there is none
         * @param transactionId the transaction that created the version, or empty if there is none
         * @param value the value, or null if there was none or it has been erased
         * @param erased whether the version was superseded and retention has removed its value
         */
        public ExplainedRead(
                StateKey key, long version, long commitTs, String transactionId, @Nullable Json value, boolean erased) {
            this(key, version, commitTs, transactionId, value, erased, 0);
        }
    }

    /**
     * A later transaction's read of a version that the explained transaction wrote.
     *
     * @param transactionId the ID of the later transaction
     * @param commitTs the {@code commit_ts} of the later transaction
     * @param key the key that it read
     * @param version the version that it read
     * @param labels the labels of the later transaction; {@code session} names the session in which it recorded events
     */
    public record DownstreamRead(
            String transactionId, long commitTs, StateKey key, long version, Map<String, String> labels) {
        /** Creates an instance with an immutable copy of the labels. */
        public DownstreamRead {
            labels = Collections.unmodifiableMap(new LinkedHashMap<>(labels));
        }

        /**
         * Creates a read by a transaction without labels.
         *
         * @param transactionId the ID of the later transaction
         * @param commitTs the {@code commit_ts} of the later transaction
         * @param key the key that it read
         * @param version the version that it read
         */
        public DownstreamRead(String transactionId, long commitTs, StateKey key, long version) {
            this(transactionId, commitTs, key, version, Map.of());
        }
    }

    /**
     * The commit that superseded a version of a key.
     *
     * @param commitTs the commit's sequence number
     * @param committedAt the wall-clock time of the commit, with millisecond precision
     * @param exists whether the key still had a value afterward; false if it was deleted or expired
     */
    public record Replacement(long commitTs, Instant committedAt, boolean exists) {}
}
