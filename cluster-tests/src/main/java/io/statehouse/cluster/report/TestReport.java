package io.statehouse.cluster.report;

import io.statehouse.cluster.report.TestResult.Outcome;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the summary of {@code scripts/test}: the slowest classes, slow chaos cases, the skipped tests and, for each
 * failure, the assertion, the seed and the warnings logged during the test.
 */
public final class TestReport {
    private static final int SLOWEST_SHOWN = 15;
    private static final int MESSAGE_LINES_MAX = 20;
    private static final int LOG_LINES_MAX = 15;
    private static final int LINE_CHARS_MAX = 300;
    private static final Pattern SEED = Pattern.compile("-Dstatehouse\\.seed=-?\\d+");
    private static final Pattern REMARKABLE = Pattern.compile("\\b(WARN|ERROR)\\b");

    /** Matches the verdict of a chaos case and each of its rulings, if they are SLOW. */
    private static final Pattern SLOW_VERDICT = Pattern.compile("(F\\d+ +)?SLOW ");

    private final List<TestResult> results;
    private final PrintStream out;

    private TestReport(List<TestResult> results, PrintStream out) {
        this.results = results;
        this.out = out;
    }

    /** Summarizes the reports under a directory. The exit status is 1 unless every test ran and passed. */
    public static void main(String[] arguments) throws IOException {
        System.exit(print(Path.of(arguments[0]), System.out) ? 0 : 1);
    }

    static boolean print(Path root, PrintStream out) throws IOException {
        List<TestResult> results = new ArrayList<>();
        for (Path file : reports(root)) {
            results.addAll(SurefireReport.read(file));
        }
        return new TestReport(results, out).print();
    }

    private static List<Path> reports(Path root) throws IOException {
        try (Stream<Path> files = Files.find(
                root,
                6,
                (file, attributes) -> file.toString().contains("target/surefire-reports")
                        && file.getFileName().toString().matches("TEST-.*\\.xml"))) {
            return files.sorted().toList();
        }
    }

    private boolean print() {
        printSlowest();
        printMissedTimeBounds();
        printSkipped();
        of(Outcome.FAILED).forEach(this::printFailure);
        out.println();
        out.printf(
                "%d passed, %d failed, %d skipped%n",
                of(Outcome.PASSED).size(),
                of(Outcome.FAILED).size(),
                of(Outcome.SKIPPED).size());
        return results.stream().allMatch(result -> result.outcome() == Outcome.PASSED) && !results.isEmpty();
    }

    private List<TestResult> of(Outcome outcome) {
        return results.stream().filter(result -> result.outcome() == outcome).toList();
    }

    private void printSlowest() {
        Map<String, Double> seconds = results.stream()
                .collect(Collectors.groupingBy(
                        TestResult::suite, TreeMap::new, Collectors.summingDouble(TestResult::seconds)));
        out.println();
        out.println("The slowest test classes, in seconds:");
        seconds.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(SLOWEST_SHOWN)
                .forEach(suite -> out.printf(Locale.ROOT, "%8.1f  %s%n", suite.getValue(), suite.getKey()));
    }

    private void printMissedTimeBounds() {
        List<String> slow = of(Outcome.PASSED).stream()
                .flatMap(result -> lines(result.output()))
                .filter(line -> SLOW_VERDICT.matcher(line).lookingAt())
                .toList();
        if (!slow.isEmpty()) {
            out.println();
            out.println("Chaos cases that missed a time bound, which does not fail the run:");
            slow.forEach(line -> out.println("  " + line));
        }
    }

    private void printSkipped() {
        List<TestResult> skipped = of(Outcome.SKIPPED);
        if (!skipped.isEmpty()) {
            out.println();
            out.println("Skipped, so this run does not prove what they check:");
            skipped.forEach(result -> out.println("  " + result + ": " + result.message()));
        }
    }

    private void printFailure(TestResult failure) {
        out.println();
        out.println("FAILED " + failure);
        lines(failure.message()).limit(MESSAGE_LINES_MAX).forEach(line -> out.println("  " + line));
        List<String> logged = lines(failure.output())
                .filter(line -> REMARKABLE.matcher(line).find())
                .toList();
        logged.stream().skip(Math.max(0, logged.size() - LOG_LINES_MAX)).forEach(line -> out.println("  log: " + line));
        out.println("  again: " + again(failure));
    }

    private static String again(TestResult failure) {
        String suite = failure.suite();
        if (suite.startsWith("clients/typescript") || suite.endsWith(".ts")) {
            return "./scripts/check-typescript --all '" + failure.name() + "'";
        }
        if (suite.startsWith("cluster-tests/shards")) {
            return "./scripts/check-python --run -- -m pytest cluster-tests/shards";
        }
        if (suite.contains("/")) {
            // A Python test's suite is its package folder and module, and its parameters follow its name.
            return "./scripts/check-python --tests %s -- -m '' -k %s"
                    .formatted(suite.replaceFirst("\\..*", ""), failure.name().replaceFirst("\\[.*", ""));
        }
        var seed = SEED.matcher(failure.output()).results().reduce((first, last) -> last);
        return "./scripts/test -Dtest=" + suite.substring(suite.lastIndexOf('.') + 1)
                + seed.map(match -> " " + match.group()).orElse("");
    }

    private static Stream<String> lines(String text) {
        return text.lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.length() > LINE_CHARS_MAX ? line.substring(0, LINE_CHARS_MAX) + " …" : line);
    }
}
