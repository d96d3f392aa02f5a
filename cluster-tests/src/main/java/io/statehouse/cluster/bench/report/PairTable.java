package io.statehouse.cluster.bench.report;

import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** A table of two variants measured in alternating rounds, with the per-round ratio of the second to the first. */
public final class PairTable {
    private final String first;
    private final String second;
    private final List<List<String>> rows = new ArrayList<>();
    private final Map<String, Object> figures = new LinkedHashMap<>();

    /**
     * Creates an empty table.
     *
     * @param heading the subject of all rows
     */
    public PairTable(String heading, String first, String second) {
        this.first = first;
        this.second = second;
        rows.add(List.of(heading, first, second, second + " / " + first + ", by round"));
    }

    /** Adds a row. Both lists have one value per round. */
    public void row(String name, List<Double> ofFirst, List<Double> ofSecond) {
        rows.add(List.of(
                name, text(Spread.of(ofFirst)), text(Spread.of(ofSecond)), text(Spread.ofRatios(ofSecond, ofFirst))));
        figures.put(name, Map.of(first, ofFirst, second, ofSecond));
    }

    /** Adds a row with one metric of each sample. */
    public void row(String name, List<Sample> ofFirst, List<Sample> ofSecond, Function<Sample, Double> figure) {
        row(
                name,
                ofFirst.stream().map(figure).toList(),
                ofSecond.stream().map(figure).toList());
    }

    /** Adds a value that does not belong to a round. */
    public void figure(String name, Object value) {
        figures.put(name, value);
    }

    /** Returns the aligned table, followed by the added values. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(ComparisonTable.columns(rows));
        figures.forEach((name, value) -> {
            if (value instanceof Number) {
                lines.add(name + ": " + value);
            }
        });
        return lines;
    }

    /** Returns the values of every round, by row. */
    public Map<String, Object> figures() {
        return new LinkedHashMap<>(figures);
    }

    private static String text(Spread spread) {
        return String.format(Locale.ROOT, "%.2f (%.2f–%.2f)", spread.median(), spread.min(), spread.max());
    }
}
