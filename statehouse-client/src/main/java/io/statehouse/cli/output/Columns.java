package io.statehouse.cli.output;

import io.statehouse.proto.text.Printable;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Aligns rows of cells in columns, taking the width of escaped characters into account. */
public final class Columns {
    private Columns() {}

    /** Returns a table with a header and one row per item. */
    public static <T> List<String> of(List<String> names, List<T> things, Function<T, List<String>> row) {
        return of(Stream.concat(Stream.of(names), things.stream().map(row)).toList());
    }

    public static List<String> of(List<List<String>> cells) {
        List<List<String>> rows = cells.stream()
                .map(row -> row.stream().map(Printable::of).toList())
                .toList();
        int columns = rows.get(0).size();
        int[] widths = IntStream.range(0, columns)
                .map(column -> rows.stream()
                        .mapToInt(row -> EventLines.length(row.get(column)))
                        .max()
                        .orElse(0))
                .toArray();
        return rows.stream().map(row -> line(row, widths)).toList();
    }

    private static String line(List<String> row, int[] widths) {
        var line = new StringBuilder();
        for (int column = 0; column < widths.length; column++) {
            String cell = row.get(column);
            line.append(cell).append(" ".repeat(widths[column] - EventLines.length(cell) + 2));
        }
        return line.toString().stripTrailing();
    }
}
