package io.statehouse.cli.output;

/** A number with its noun: "1 key", "2 keys". */
public final class Plural {
    private Plural() {}

    public static String of(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
