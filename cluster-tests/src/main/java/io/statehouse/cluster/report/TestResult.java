package io.statehouse.cluster.report;

/**
 * The result of one test.
 *
 * @param suite the class that was run
 * @param name the method, or empty if the class itself failed
 * @param seconds its duration
 * @param message the reason that it failed or was skipped, or empty
 * @param output the output of a failed test and its nodes
 */
record TestResult(String suite, String name, double seconds, Outcome outcome, String message, String output) {
    enum Outcome {
        PASSED,
        FAILED,
        SKIPPED
    }

    @Override
    public String toString() {
        return name.isEmpty() ? suite : suite + "." + name;
    }
}
