package io.statehouse.cluster.check.history;

/** The outcome of a call, as far as its caller knows. */
public enum Outcome {
    /** The request succeeded. */
    OK,
    /** The server reported that nothing was or will be applied. */
    FAIL,
    /** Timed out, reset, or refused after it may have been sent: applied once, later, or never. */
    UNKNOWN
}
