package io.statehouse.cluster.check.history;

import org.jspecify.annotations.Nullable;

/**
 * One call and its time window on the harness's clock. Its effect, if any, occurs between call and return.
 *
 * @param id assigned by the history writer, starting at 1
 * @param process the caller; a process has at most one call in flight
 * @param returnNanos {@link #NEVER} if the outcome was not observed, so the effect may occur at any later time
 * @param leftNanos when the caller stopped waiting, with or without a response; {@link #NEVER} if it never did
 * @param node the node that responded, or empty
 * @param response the response; the refusal for FAIL, and null for UNKNOWN
 */
public record Call(
        long id,
        int process,
        Load load,
        long callNanos,
        long returnNanos,
        long leftNanos,
        Outcome outcome,
        String node,
        Request request,
        @Nullable Response response) {
    public static final long NEVER = Long.MAX_VALUE;

    public Call {
        if (returnNanos < callNanos) {
            throw new IllegalArgumentException("call " + id + " returned at " + returnNanos + ", before " + callNanos);
        }
        if (leftNanos < callNanos) {
            throw new IllegalArgumentException("call " + id + " was left at " + leftNanos + ", before " + callNanos);
        }
        if (outcome == Outcome.OK && response == null) {
            throw new IllegalArgumentException("call " + id + " is OK and has no response");
        }
    }

    public boolean isOk() {
        return outcome == Outcome.OK;
    }

    /** Returns whether this call returned before the other began. Calls with equal timestamps are concurrent. */
    public boolean isBefore(Call other) {
        return returnNanos < other.callNanos;
    }

    /** Returns the call with its resolved outcome. The time of its effect stays unknown. */
    public Call resolved(Outcome known, @Nullable Response answer) {
        return new Call(id, process, load, callNanos, NEVER, leftNanos, known, node, request, answer);
    }
}
