package io.statehouse.raft;

import io.statehouse.statemachine.storage.StoreFigures;

/**
 * Log metrics, sampled on request.
 *
 * @param entries log entries on this disk
 * @param segmentFlushes fsyncs of the Raft log since the process started; a commit waits for one on a majority
 * @param segmentFlush the latency of recent fsyncs
 * @param elections elections that this member has started since the process started
 * @param electionTimeouts expirations of its election timeout since the process started
 */
public record LogFigures(
        long entries,
        long segmentFlushes,
        Spread segmentFlush,
        long elections,
        long electionTimeouts,
        StoreFigures store) {
    /** The metrics of a log that is not running. */
    public static final LogFigures NONE = new LogFigures(0, 0, Spread.NONE, 0, 0, StoreFigures.NONE);

    /** A distribution of recent latencies, in seconds. */
    public record Spread(double median, double p99, double max) {
        public static final Spread NONE = new Spread(0, 0, 0);
    }
}
