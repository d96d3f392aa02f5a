package io.statehouse.node.error;

import io.statehouse.raft.LogException;
import io.statehouse.statemachine.Limits;
import java.time.Duration;
import java.util.Map;

/** The refusals of callers that hold more than their share of a limit. */
public final class CallerRefusals {
    private CallerRefusals() {}

    public static ServiceException beyondShare(String limit, long max, String caller, long holds) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                caller + " holds " + holds + " of " + limit + " " + max
                        + " on this node, which is all that one caller may while the rest is kept for others; end"
                        + " some, or try later",
                Refusals.with(Refusals.reached(limit, max, holds), "caller", caller));
    }

    static ServiceException beyondQueueShare(String limit, LogException.QueueFull full) {
        String caller = full.caller().isEmpty() ? "the caller" : full.caller();
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "commits of " + caller + " that wait at the leader would take " + full.callerBytes() + " of the "
                        + full.bytesMax() + " bytes of its queue (" + limit
                        + "), more than one caller may while the rest is kept for others; nothing was applied, wait for"
                        + " answers to earlier commits before sending more",
                Refusals.with(Refusals.reached(limit, full.bytesMax(), full.callerBytes()), "caller", caller));
    }

    public static ServiceException tokens(long own, long all, long max) {
        return new ServiceException(
                ErrorKind.LIMIT_EXCEEDED,
                "there are " + all + " of " + max + " tokens in the cluster (tokensMax), " + own
                        + " of them for the caller's namespaces alone; the rest is kept for others: revoke some",
                Refusals.limit("tokensMax", max, own));
    }

    /** A call whose request came, and waited for its turn as long as a call may take. */
    public static ServiceException notBegun(Duration waited) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "the call waited " + waited.toMillis()
                        + " ms (call.timeout.ms) behind others; nothing was applied, ask again later",
                Map.of("limit", "callTimeout", "retry_after_ms", Refusals.RETRY_AFTER_MILLIS));
    }

    static ServiceException beyondShareOfParts(long max, long own) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                own + " parts of large values would wait for commits of this caller, or of this namespace, which is"
                        + " more than its share of the " + max + " that the cluster keeps (" + Limits.UPLOADED_PARTS
                        + "); commit what was sent, or try later",
                Refusals.reached(Limits.UPLOADED_PARTS, max, own));
    }

    /** A call whose request did not come takes no room from others. */
    public static ServiceException noRequest(String reason) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                reason + "; nothing was applied, send the request with the call",
                Map.of("limit", "callTimeout", "retry_after_ms", Refusals.RETRY_AFTER_MILLIS));
    }
}
