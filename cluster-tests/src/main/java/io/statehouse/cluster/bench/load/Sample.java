package io.statehouse.cluster.bench.load;

import io.statehouse.cli.load.Tally;
import java.util.List;

/**
 * The results of one run of a load.
 *
 * @param perSecond the throughput
 * @param p50Millis the median latency
 * @param p99Millis the 99th percentile latency
 * @param failures the number of failed operations
 * @param cpu the CPU usage
 */
public record Sample(double perSecond, double p50Millis, double p99Millis, long failures, CpuShare cpu) {
    private static final double NANOS_PER_MILLI = 1e6;

    public static long failuresOf(List<Sample> samples) {
        return samples.stream().mapToLong(Sample::failures).sum();
    }

    /**
     * Summarizes a closed-loop run with this many callers.
     *
     * @throws IllegalStateException if nothing succeeded, because zero would be mistaken for a measured throughput
     */
    public static Sample of(Tally tally, int callers, CpuShare cpu) {
        return of(tally, callers == 1 ? tally.perSecondOfOneCaller() : tally.perSecond(), cpu);
    }

    static Sample of(Tally tally, double perSecond, CpuShare cpu) {
        if (tally.latencies().getTotalCount() == 0) {
            throw new IllegalStateException("no operation succeeded", tally.firstFailure());
        }
        return new Sample(
                perSecond,
                tally.latencies().getValueAtPercentile(50) / NANOS_PER_MILLI,
                tally.latencies().getValueAtPercentile(99) / NANOS_PER_MILLI,
                tally.failures(),
                cpu);
    }
}
