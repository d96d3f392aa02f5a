package io.statehouse.cluster.chaos.cases;

import io.statehouse.cluster.chaos.scenario.ChaosCase;
import java.util.List;

/** Which cases are run when. */
public final class Suites {
    /** The suite that runs the same case with seed after seed until its time is over. */
    public static final String SOAK = "soak";

    /** What every change is checked by: a dead leader, a leader that is cut off, a full disk. */
    private static final List<String> CHANGE = List.of("F63");

    /** What a change to Raft, storage, log formats or gRPC must survive: each kind of fault once. */
    private static final List<String> PR = List.of(
            "F01", "F02", "F03", "F05", "F07", "F08", "F10", "F16", "F22", "F25", "F26", "F33", "F35", "F36", "F39",
            "F40", "F42", "F43", "F44", "F47", "F52", "F53", "F58", "F59", "F61", "F62", "F64", "F65");

    private static final List<String> SOAKED = List.of("F56");

    private Suites() {}

    /**
     * The cases of a suite, in the order they are run.
     *
     * @throws IllegalArgumentException if there is no suite of that name
     */
    public static List<ChaosCase> of(String name) {
        List<ChaosCase> all = Registry.all();
        return switch (name) {
            case "change" -> CHANGE.stream().map(Registry::of).toList();
            case "pr" -> PR.stream().map(Registry::of).toList();
            case "nightly" -> all;
            case SOAK ->
                all.stream().filter(known -> SOAKED.contains(known.id())).toList();
            default ->
                throw new IllegalArgumentException("no suite " + name + "; there are change, pr, nightly and soak");
        };
    }
}
