package io.statehouse.cluster.bench.report;

import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.peer.PeerWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Formats a comparison as a text table. */
public final class ComparisonTable {
    private final Comparison comparison;
    private final List<String> lines = new ArrayList<>();

    private ComparisonTable(Comparison comparison) {
        this.comparison = comparison;
    }

    public static List<String> of(Comparison comparison) {
        var table = new ComparisonTable(comparison);
        comparison.workloads().forEach(table::workload);
        return List.copyOf(table.lines);
    }

    private void workload(PeerWorkload workload) {
        lines.add("");
        lines.add(workload.word() + ": " + workload.meaning());
        lines.addAll(columns(rows(comparison, workload)));
    }

    /** Returns a workload's table rows, headings first. */
    static List<List<String>> rows(Comparison comparison, PeerWorkload workload) {
        List<List<String>> rows = new ArrayList<>();
        List<String> headings = new ArrayList<>(List.of(
                "callers",
                "system",
                workload.unit(),
                "min–max",
                "p50 ms",
                "p99 ms",
                "driver cpu",
                "all cpu",
                "failed"));
        headings.add("÷ " + PeerKind.ETCD.word());
        rows.add(headings);
        comparison.of(workload).stream()
                .sorted((a, b) -> Integer.compare(a.callers(), b.callers()))
                .forEach(figure -> rows.add(row(comparison, figure)));
        return rows;
    }

    private static List<String> row(Comparison comparison, Figure figure) {
        List<String> row = new ArrayList<>(List.of(
                Integer.toString(figure.callers()),
                figure.kind().word(),
                Numbers.of(figure.perSecond().median()),
                Numbers.range(figure.perSecond()),
                Numbers.of(figure.spread(Sample::p50Millis).median()),
                Numbers.of(figure.spread(Sample::p99Millis).median()),
                Numbers.percent(figure.spread(sample -> sample.cpu().driver()).median()),
                Numbers.percent(figure.spread(sample -> sample.cpu().machine()).median()),
                String.format(Locale.ROOT, "%d", figure.failures())));
        Figure other = comparison.beside(figure, PeerKind.ETCD);
        row.add(other == null || figure.kind() == PeerKind.ETCD ? "" : Numbers.ratio(figure.ratioTo(other)));
        return row;
    }

    /** Formats rows of equal length as aligned columns. */
    public static List<String> columns(List<List<String>> rows) {
        int[] widths = IntStream.range(0, rows.getFirst().size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElse(0))
                .toArray();
        return rows.stream().map(row -> line(row, widths)).toList();
    }

    private static String line(List<String> row, int[] widths) {
        var line = new StringBuilder();
        for (int column = 0; column < widths.length; column++) {
            line.append(row.get(column))
                    .append(" ".repeat(widths[column] - row.get(column).length() + 2));
        }
        return line.toString().stripTrailing();
    }
}
