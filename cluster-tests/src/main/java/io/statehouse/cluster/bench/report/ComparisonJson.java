package io.statehouse.cluster.bench.report;

import io.statehouse.cluster.bench.load.Sample;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts a comparison to JSON, with every sample of every round. */
public final class ComparisonJson {
    private ComparisonJson() {}

    /** Returns a value that {@code Json.of} accepts. */
    public static List<?> of(Comparison comparison) {
        return comparison.figures().stream()
                .map(figure -> Map.of(
                        "workload",
                        figure.workload().word(),
                        "system",
                        figure.kind().word(),
                        "callers",
                        figure.callers(),
                        "rounds",
                        figure.rounds().stream().map(ComparisonJson::sample).toList()))
                .toList();
    }

    private static Map<String, @Nullable Object> sample(Sample sample) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("per_second", sample.perSecond());
        fields.put("p50_ms", sample.p50Millis());
        fields.put("p99_ms", sample.p99Millis());
        fields.put("failures", sample.failures());
        fields.put("driver_cpu_share", number(sample.cpu().driver()));
        fields.put("machine_cpu_share", number(sample.cpu().machine()));
        return fields;
    }

    // Returns null for a missing measurement, which JSON cannot represent as a number.
    private static @Nullable Double number(double value) {
        return Double.isFinite(value) ? value : null;
    }
}
