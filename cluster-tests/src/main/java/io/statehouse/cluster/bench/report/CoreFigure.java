package io.statehouse.cluster.bench.report;

import io.statehouse.cluster.bench.load.Spread;
import java.util.Map;

/**
 * The result of a state machine benchmark.
 *
 * @param of its parameters, such as "batch=64 engine=ROCKS", or "" for none
 * @param perSecond the spread of the iterations' mean throughput
 * @param bytesEach heap bytes allocated per operation
 */
public record CoreFigure(String benchmark, String of, Spread perSecond, double bytesEach) {
    public Map<String, Object> fields() {
        return Map.of(
                "benchmark",
                benchmark,
                "of",
                of,
                "per_second",
                Map.of("median", perSecond.median(), "min", perSecond.min(), "max", perSecond.max()),
                "bytes_each",
                bytesEach);
    }
}
