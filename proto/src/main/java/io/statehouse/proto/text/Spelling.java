package io.statehouse.proto.text;

import java.util.Comparator;
import java.util.stream.Stream;

/** Suggests the intended name for a mistyped one. */
public final class Spelling {
    /** Longer than any known name. Bounds the cost of comparing, since a request may have millions of characters. */
    private static final int CHARS_COMPARED_MAX = 100;

    private Spelling() {}

    /** Returns the known name with the smallest edit distance. Compares only a prefix of a long name. */
    public static String nearest(String name, Stream<String> known) {
        String compared = name.substring(0, Math.min(name.length(), CHARS_COMPARED_MAX));
        return known.min(Comparator.comparingInt((String candidate) -> distance(compared, candidate))
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    /** Returns the Levenshtein distance between two strings. */
    public static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }
}
