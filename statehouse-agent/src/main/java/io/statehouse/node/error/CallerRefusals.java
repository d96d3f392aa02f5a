package io.statehouse.node.error;

import io.statehouse.statemachine.Limits;
import java.time.Duration;
import java.util.Map;

/** Creates the errors for callers that exceed their fair share of a limit. */
public final class CallerRefusals {
    private CallerRefusals() {}

    public static ServiceException shareExceeded(String limit, long max, String caller, long holds) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                caller + " holds " + holds + " of " + limit + " " + max
                        + " on this node, which is the fair share of one caller; release some, or retry later",
                Refusals.with(Refusals.reached(limit, max, holds), "caller", caller));
    }

    /** Returns the error for a caller whose commits fill its share of the leader's queue. The account may be empty. */
    public static ServiceException queueShareExceeded(String limit, long max, String account, long bytes) {
        String caller = account.isEmpty() ? "the caller" : account;
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "the queued commits of " + caller + " would take " + bytes + " of the " + max
                        + " bytes of the leader's queue (" + limit
                        + "), which exceeds the fair share of one caller; nothing was applied, wait for earlier"
                        + " commits to finish before sending more",
                Refusals.with(Refusals.reached(limit, max, bytes), "caller", caller));
    }

    public static ServiceException tokens(long own, long all, long max) {
        return new ServiceException(
                ErrorKind.LIMIT_EXCEEDED,
                "the cluster has " + all + " of at most " + max + " tokens (tokensMax), " + own
                        + " of them for the caller's namespaces; the rest is reserved for others: revoke unused tokens",
                Refusals.limit("tokensMax", max, own));
    }

    /** Returns the error for a call that stayed in the queue for the whole call timeout. */
    public static ServiceException notBegun(Duration waited) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "the call was queued for " + waited.toMillis()
                        + " ms (call.timeout.ms); nothing was applied, retry later",
                Map.of("limit", "callTimeout", "retry_after_ms", Refusals.RETRY_AFTER_MILLIS));
    }

    static ServiceException partShareExceeded(long max, long own) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                "this caller or namespace would have " + own
                        + " uncommitted parts of large values, which exceeds its share of the cluster's " + max + " ("
                        + Limits.UPLOADED_PARTS + "); commit the uploaded values, or retry later",
                Refusals.reached(Limits.UPLOADED_PARTS, max, own));
    }

    /** Returns the error for a call that is dropped to free its slot because its request never arrived. */
    public static ServiceException noRequest(String reason) {
        return new ServiceException(
                ErrorKind.OVERLOADED,
                reason + "; nothing was applied, send the request right after starting the call",
                Map.of("limit", "callTimeout", "retry_after_ms", Refusals.RETRY_AFTER_MILLIS));
    }
}
