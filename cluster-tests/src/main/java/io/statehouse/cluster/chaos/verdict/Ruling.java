package io.statehouse.cluster.chaos.verdict;

/**
 * The result of one requirement.
 *
 * @param demand a short description of the requirement
 * @param text what was found
 */
public record Ruling(String demand, Grade grade, String text) {
    /** Ordered from best to worst. */
    public enum Grade {
        /** The requirement was met. */
        PASS,
        /** The run is inconclusive: too little traffic, a fault without evidence, or an undecided checker. */
        INVALID,
        /** A time bound was missed, which can also happen on a loaded machine. */
        SLOW,
        /** The requirement was violated. */
        FAIL
    }

    public static Ruling pass(String demand, String text) {
        return new Ruling(demand, Grade.PASS, text);
    }

    public static Ruling of(String demand, boolean holds, String text) {
        return new Ruling(demand, holds ? Grade.PASS : Grade.FAIL, text);
    }

    /** Returns PASS if the time bound holds, and SLOW otherwise. */
    public static Ruling timely(String demand, boolean holds, String text) {
        return new Ruling(demand, holds ? Grade.PASS : Grade.SLOW, text);
    }

    /** Returns PASS if the run is conclusive, and INVALID otherwise. */
    public static Ruling valid(String demand, boolean proves, String text) {
        return new Ruling(demand, proves ? Grade.PASS : Grade.INVALID, text);
    }
}
