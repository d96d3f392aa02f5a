package io.statehouse.client;

import java.time.Duration;

/**
 * A listener for calls and their individual attempts, for use in metrics and tracing. It runs on the client's threads,
 * so implementations must be fast, non-blocking and thread-safe.
 */
public interface CallObserver {
    /** The outcome of an attempt or a call. */
    enum Outcome {
        /** The request succeeded. */
        OK,
        /** The server rejected the request. */
        REFUSED,
        /** The request was definitely not applied; a retry may succeed. */
        UNAVAILABLE,
        /** A write was sent and may have been applied, or a read received no response. */
        UNKNOWN
    }

    /** An observer that ignores all notifications. */
    CallObserver NONE = new CallObserver() {};

    /**
     * Called when an attempt at one endpoint finishes.
     *
     * @param tried the attempt
     */
    default void tryEnded(Try tried) {}

    /**
     * Called when a call finishes, after all its attempts.
     *
     * @param call the name of the call, such as {@code Commit}
     * @param tries the number of attempts
     * @param duration the total latency, including retries
     * @param outcome the outcome
     */
    default void callEnded(String call, int tries, Duration duration, Outcome outcome) {}

    /**
     * One attempt of a call.
     *
     * @param call the name of the call, such as {@code Commit}
     * @param endpoint the host and port contacted
     * @param attempt the attempt number, starting at 1
     * @param duration the latency of this attempt
     * @param outcome the outcome
     * @param status the gRPC status code, such as {@code OK} or {@code UNAVAILABLE}
     */
    record Try(String call, String endpoint, int attempt, Duration duration, Outcome outcome, String status) {}
}
