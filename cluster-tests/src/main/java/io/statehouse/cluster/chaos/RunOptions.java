package io.statehouse.cluster.chaos;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options for running a case.
 *
 * @param seed the source of all randomness
 * @param faultTime how long to inject faults, or null for the case's default
 * @param trafficMin the commits that a valid run needs before the faults, and again after they begin
 * @param isKept whether to keep the nodes' data after a run that passed
 * @param table the file to which each run appends a Markdown table row, or null
 */
public record RunOptions(
        long seed,
        @Nullable Duration faultTime,
        int trafficMin,
        boolean isKept,
        @Nullable Path table) {
    /** Enough to exercise every workload. */
    static final int TRAFFIC_MIN = 200;
}
