package io.statehouse.statemachine.command;

import java.util.List;

/**
 * One entry of the replicated log: the commands of many callers, which are executed in order.
 *
 * @param proposerId random per process, so that a leader recognizes its own batches
 * @param batchId a sequence number assigned by the proposer
 */
public record LoggedBatch(Stamp stamp, long proposerId, long batchId, List<Command> commands) {
    public LoggedBatch {
        commands = List.copyOf(commands);
    }
}
