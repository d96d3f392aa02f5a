package io.statehouse.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A version of a key and the transaction that created it.
 *
 * @param version the version, which starts at 1 and counts puts and deletes
 * @param commitTs the commit that created the version
 * @param committedAt the wall-clock time of the commit, with millisecond precision
 * @param transactionId the transaction ID
 * @param origin the transaction's actor, trace ID and labels
 * @param exists whether the key had a value; false for a delete
 * @param value the value, or null if there is none or values were not requested
 */
public record KeyVersion(
        long version,
        long commitTs,
        Instant committedAt,
        String transactionId,
        Origin origin,
        boolean exists,
        @Nullable Json value) {}
