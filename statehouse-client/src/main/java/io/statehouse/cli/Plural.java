package io.statehouse.cli;

/** A number with its noun: "1 key", "2 keys". */
final class Plural {
    private Plural() {}

    static String of(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
