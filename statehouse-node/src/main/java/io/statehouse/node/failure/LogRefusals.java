package io.statehouse.node.failure;

import io.statehouse.node.error.CallerRefusals;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import java.util.Map;

/** Translates failures of the replicated log into errors for callers. */
public final class LogRefusals {
    public static final String QUEUE_LIMIT = "queueBytesMax";

    private LogRefusals() {}

    static ServiceException of(LogException failure) {
        return switch (failure) {
            case LogException.NotLeader notLeader -> notLeader(notLeader);
            case LogException.QueueFull full ->
                full.isShareOfCaller()
                        ? CallerRefusals.queueShareExceeded(
                                QUEUE_LIMIT, full.bytesMax(), full.caller(), full.callerBytes())
                        : Refusals.overloaded(QUEUE_LIMIT, full.bytesMax(), full.bytes());
            case LogException.Unavailable unavailable -> Refusals.notReady(String.valueOf(unavailable.getMessage()));
            case LogException.ChangeRefused refused ->
                new ServiceException(
                        ErrorKind.CHANGE_REFUSED, String.valueOf(refused.getMessage()), details(refused.reason()));
            case LogException.TooNew tooNew -> Refusals.invalid("feature_level", String.valueOf(tooNew.getMessage()));
            case LogException.NoFiles none -> Refusals.invalid("use.memory", String.valueOf(none.getMessage()));
            case LogException.OutcomeUnknown unknown -> Refusals.outcomeUnknown(String.valueOf(unknown.getMessage()));
        };
    }

    /** Reports a suspect address as UNREACHABLE, the only reason on which programs wait for a node to start. */
    private static Map<String, String> details(LogException.Reason reason) {
        return reason == LogException.Reason.SUSPECT_ADDRESS
                ? Map.of("reason", LogException.Reason.UNREACHABLE.name(), "suspect", "true")
                : Map.of("reason", reason.name());
    }

    private static ServiceException notLeader(LogException.NotLeader failure) {
        Member leader = failure.leader();
        if (leader == null) {
            return Refusals.notReady(String.valueOf(failure.getMessage()));
        }
        return new ServiceException(
                ErrorKind.NOT_LEADER,
                "this node is not the leader; the leader is " + leader.id() + " at " + leader.apiAddress()
                        + "; nothing was applied",
                Map.of(
                        "leader_id", leader.id(),
                        "leader_address", leader.apiAddress(),
                        "retry_after_ms", Refusals.RETRY_AFTER_MILLIS));
    }
}
