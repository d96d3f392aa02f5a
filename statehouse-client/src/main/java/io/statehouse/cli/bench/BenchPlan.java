package io.statehouse.cli.bench;

import io.statehouse.cli.input.UsageError;
import java.time.Duration;

/**
 * The parameters of a benchmark run.
 *
 * @param mode closed or open loop
 * @param rate operations per second in the open mode; 0 in the closed mode
 * @param concurrency operations in flight: constant in the closed mode, a maximum in the open mode
 * @param readRatio the share of reads, 0 to 1
 * @param valueBytes the size of a written value as JSON text
 * @param agents the number of agents to spread the operations over
 * @param keys the number of keys per agent
 * @param warmup how long to run before measuring
 * @param duration how long to measure
 * @param seed determines the sequence of reads, writes, agents and keys
 */
record BenchPlan(
        Mode mode,
        long rate,
        int concurrency,
        double readRatio,
        int valueBytes,
        int agents,
        int keys,
        Duration warmup,
        Duration duration,
        long seed) {
    static final int CONCURRENCY_MAX = 65_536;
    static final int VALUE_BYTES_MAX = 1 << 20;
    static final int NAMES_MAX = 10_000_000;
    static final long RATE_MAX = 10_000_000;

    /** The smallest value: {@code {"d":""}}. */
    static final int VALUE_BYTES_MIN = 8;

    /** Determines when the next operation starts. */
    enum Mode {
        /** Starts when the caller's previous operation ends. */
        CLOSED("closed loop: each caller starts its next operation when the previous one ends. No"
                + " operations start while the cluster stalls, so a stall counts only once per caller: check"
                + " the write gap as well as the percentiles, or use --mode open."),
        /** Starts on a fixed schedule. */
        OPEN("open loop: operations are scheduled at the given rate, and latency is measured from the"
                + " scheduled start, including the wait for a free caller. A stall counts for every"
                + " operation that it delays.");

        private final String discipline;

        Mode(String discipline) {
            this.discipline = discipline;
        }

        /** Explains how latency is measured, for the report. */
        String discipline() {
            return discipline;
        }
    }

    BenchPlan {
        require(concurrency >= 1 && concurrency <= CONCURRENCY_MAX, "--concurrency must be 1 to " + CONCURRENCY_MAX);
        require(readRatio >= 0 && readRatio <= 1, "--read-ratio must be 0 to 1");
        require(
                valueBytes >= VALUE_BYTES_MIN && valueBytes <= VALUE_BYTES_MAX,
                "--value-size must be " + VALUE_BYTES_MIN + " to " + VALUE_BYTES_MAX + " bytes");
        require(agents >= 1 && agents <= NAMES_MAX, "--agents must be 1 to " + NAMES_MAX);
        require(keys >= 1 && keys <= NAMES_MAX, "--keys must be 1 to " + NAMES_MAX);
        require(mode == Mode.OPEN || rate == 0, "--rate requires --mode open");
        require(mode == Mode.CLOSED || (rate >= 1 && rate <= RATE_MAX), "--mode open needs --rate 1 to " + RATE_MAX);
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new UsageError(rule);
        }
    }
}
