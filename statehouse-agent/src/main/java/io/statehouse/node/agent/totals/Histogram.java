package io.statehouse.node.agent.totals;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.JsonBytes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts durations in logarithmic buckets. The middle of a bucket is within 9.1% of every duration in it. */
public final class Histogram {
    private static final double BUCKET_WIDTH = StrictMath.log(2) / 4;

    private final SortedMap<Long, Long> counts = new TreeMap<>();

    static Histogram parse(@Nullable DocumentBuilder stored) {
        Histogram histogram = new Histogram();
        if (stored != null) {
            for (String bucket : stored.toNode().members().keySet()) {
                histogram.addToBucket(Long.parseLong(bucket), stored.number(bucket));
            }
        }
        return histogram;
    }

    /** Counts a duration. A negative count removes it. */
    void add(long millis, long count) {
        addToBucket(Math.round(StrictMath.log((double) Math.max(1, millis)) / BUCKET_WIDTH), count);
    }

    public void add(Histogram other) {
        other.counts.forEach(this::addToBucket);
    }

    private void addToBucket(long bucket, long count) {
        if (counts.merge(bucket, count, Long::sum) == 0) {
            counts.remove(bucket);
        }
    }

    boolean isEmpty() {
        return counts.isEmpty();
    }

    /** Returns a nearest-rank percentile in milliseconds, or null if there are no durations. */
    @Nullable
    Long percentile(int percent) {
        long rank =
                Math.ceilDiv(counts.values().stream().mapToLong(Long::longValue).sum() * percent, 100);
        for (Map.Entry<Long, Long> bucket : counts.entrySet()) {
            rank -= bucket.getValue();
            if (rank <= 0) {
                return Math.round(StrictMath.exp(bucket.getKey() * BUCKET_WIDTH));
            }
        }
        return null;
    }

    JsonBytes toJson() {
        DocumentBuilder stored = DocumentBuilder.empty();
        counts.forEach((bucket, count) -> stored.with(bucket.toString(), count));
        return stored.toJson();
    }
}
