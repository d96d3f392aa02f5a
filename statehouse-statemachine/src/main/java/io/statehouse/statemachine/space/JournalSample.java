package io.statehouse.statemachine.space;

import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.codec.JournalCodec;
import io.statehouse.statemachine.codec.KeyCodec;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.storage.KeyRange;
import io.statehouse.statemachine.storage.Store;
import io.statehouse.statemachine.storage.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Attributes the journal's bytes to the agents that its commits wrote.
 *
 * <p>The journal is first cut into spans of similar size on disk. A uniform sample of commits would miss the recent ones,
 * which are few but hold nearly all values.
 */
final class JournalSample<G> {
    private static final int SPANS = 128;

    /** Several blocks, since a file's index cannot tell sizes within a block. */
    private static final long SPAN_BYTES_MIN = 64L << 10;

    private static final int COMMITS_MAX = 4_096;
    private static final long READ_BYTES_MAX = 32L << 20;

    /** Roughly an operation's commitment and framing. */
    private static final int OPERATION_BYTES = 40;

    /** A prime above any number of spans. Stepping by it visits each span once, in scattered order. */
    private static final long STRIDE = 2_654_435_761L;

    private final Store store;
    private final Function<Agent, G> groupOf;
    private final G empty;
    private final List<Span> spans = new ArrayList<>();
    private long readBytes;

    /** The commits from {@code first} up to, but excluding, {@code end}. */
    private record Span(long first, long end, long bytes) {}

    JournalSample(Store store, Function<Agent, G> groupOf, G empty) {
        this.store = store;
        this.groupOf = groupOf;
        this.empty = empty;
    }

    Map<G, Long> upTo(CommitTs last) {
        Span whole = span(1, last.value() + 1);
        split(whole, Math.max(SPAN_BYTES_MIN, whole.bytes() / SPANS));
        Map<G, Double> sampled = new LinkedHashMap<>();
        for (int step = 0; step < spans.size() && readBytes < READ_BYTES_MAX; step++) {
            Span span = spans.get((int) (step * STRIDE % spans.size()));
            addScaled(sample(span), span.bytes(), sampled);
        }
        Map<G, Double> scaled = new LinkedHashMap<>();
        addScaled(sampled, whole.bytes(), scaled);
        Map<G, Long> rounded = new LinkedHashMap<>();
        scaled.forEach((group, bytes) -> rounded.put(group, Math.round(bytes)));
        return rounded;
    }

    private Span span(long first, long end) {
        KeyRange range = KeyRange.between(KeyCodec.ofNumber(first), KeyCodec.ofNumber(end));
        return new Span(first, end, store.fileBytes(Table.JOURNAL, range));
    }

    private void split(Span span, long bytesMax) {
        long middle = (span.first() + span.end()) >>> 1;
        if (span.bytes() > bytesMax && middle > span.first() && spans.size() < COMMITS_MAX) {
            split(span(span.first(), middle), bytesMax);
            split(span(middle, span.end()), bytesMax);
        } else if (span.bytes() > 0) {
            spans.add(span);
        }
    }

    /** Reads a span's commits in scattered order, up to its share of both limits, and at least one. */
    private Map<G, Double> sample(Span span) {
        Map<G, Double> bytes = new LinkedHashMap<>();
        long length = span.end() - span.first();
        long commits = Math.min(length, Math.max(1, COMMITS_MAX / spans.size()));
        long readEnd = readBytes + READ_BYTES_MAX / spans.size();
        for (long step = 0; step < commits && readBytes < readEnd; step++) {
            CommitTs at = new CommitTs(span.first() + step * STRIDE % length);
            byte[] row = JournalCodec.rowOf(at, store);
            readBytes += row.length;
            addScaled(weights(JournalCodec.decode(at, row).events()), row.length, bytes);
        }
        return bytes;
    }

    private Map<G, Double> weights(List<KeyEvent> events) {
        Map<G, Double> weights = new LinkedHashMap<>();
        for (KeyEvent event : events) {
            int value = event instanceof KeyEvent.EntryPut put ? put.value().stored().length : 0;
            double weight = OPERATION_BYTES + event.key().name().length() + value;
            weights.merge(groupOf.apply(event.key().agent()), weight, Double::sum);
        }
        if (weights.isEmpty()) {
            weights.put(empty, 1.0);
        }
        return weights;
    }

    /** Divides {@code bytes} in proportion to the weights, and adds the shares to {@code sums}. */
    private void addScaled(Map<G, Double> weights, long bytes, Map<G, Double> sums) {
        double total =
                weights.values().stream().mapToDouble(Double::doubleValue).sum();
        weights.forEach((group, weight) -> sums.merge(group, bytes * weight / total, Double::sum));
    }
}
