package io.statehouse.raft;

import io.statehouse.statemachine.storage.StoreStatistics;

/**
 * Log metrics, sampled on request.
 *
 * @param entries log entries on this disk
 * @param segmentFlushes fsyncs of the Raft log since the process started; a commit waits for one on a majority
 * @param segmentFlush the latency of recent fsyncs
 * @param elections elections that this member has started since the process started
 * @param electionTimeouts expirations of its election timeout since the process started
 */
public record LogStatistics(
        long entries,
        long segmentFlushes,
        LatencySummary segmentFlush,
        long elections,
        long electionTimeouts,
        StoreStatistics store) {
    /** The metrics of a log that is not running. */
    public static final LogStatistics NONE = new LogStatistics(0, 0, LatencySummary.NONE, 0, 0, StoreStatistics.NONE);

    /** A distribution of recent latencies, in seconds. */
    public record LatencySummary(double median, double p99, double max) {
        public static final LatencySummary NONE = new LatencySummary(0, 0, 0);
    }
}
