package io.statehouse.client;

import java.time.Instant;
import java.util.List;

/**
 * A committed transaction, limited to the operations that match the query.
 *
 * @param transactionId the transaction ID
 * @param commitTs the commit's sequence number, which orders all events and serves as a resume position
 * @param committedAt the wall-clock time of the commit with millisecond precision; it does not decrease from one event
 *     to the next, except across {@link AdminClient#resetLogTime()}
 * @param namespace the namespace that was queried
 * @param agentId the agent that was queried, or empty for a query of all agents
 * @param operations the operations, in the order in which they were staged
 * @param origin the transaction's actor, trace ID and labels
 * @param readSet the versions that the transaction recorded as read
 */
public record Event(
        String transactionId,
        long commitTs,
        Instant committedAt,
        String namespace,
        String agentId,
        List<Operation> operations,
        Origin origin,
        List<ReadRecord> readSet) {
    /** Creates an instance with immutable copies of the given collections. */
    public Event {
        operations = List.copyOf(operations);
        readSet = List.copyOf(readSet);
    }
}
