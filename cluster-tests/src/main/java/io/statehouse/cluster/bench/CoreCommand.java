package io.statehouse.cluster.bench;

import io.statehouse.cluster.bench.load.Spread;
import io.statehouse.cluster.bench.report.CoreFigure;
import io.statehouse.cluster.bench.report.CoreTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "core",
        mixinStandardHelpOptions = true,
        description = {
            "How fast one thread applies commits and uses timelines, and how fast an embedded node is; with JMH.",
            "Each benchmark runs in JVMs of its own, with the flags of this one. The bytes that are told are all that was",
            "allocated meanwhile: with those of making entries to apply, and of the node where it is embedded."
        },
        footer = {"", "Example: ./scripts/bench core --include 'Apply|Timeline' --seconds 5 --json core.json"})
final class CoreCommand extends Benchmark {
    static final int ITERATION_SECONDS_MAX = 600;
    static final int FORKS_MAX = 20;

    private static final int ITERATIONS = 5;
    private static final String PACKAGE = "io\\.statehouse\\.cluster\\.bench\\.core\\..*";
    private static final String ALLOCATED = "gc.alloc.rate.norm";

    @Option(
            names = "--include",
            paramLabel = "REGEX",
            description = "Only benchmarks with a name in which this is found. Default: all.")
    String include = "";

    @Option(
            names = "--param",
            paramLabel = "NAME=V,V",
            description =
                    "Other values for a parameter of the benchmarks, such as events=10,10000000. May be repeated.")
    Map<String, String> parameters = new TreeMap<>();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "How long each of five times, and of five before them that do not count. Default: 3.")
    int seconds = 3;

    @Option(names = "--forks", paramLabel = "N", description = "JVMs for each benchmark, in turn. Default: 2.")
    int forks = 2;

    @Override
    void check() {
        requireRegex(include);
        within(seconds, "--seconds", ITERATION_SECONDS_MAX);
        within(forks, "--forks", FORKS_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) throws RunnerException {
        var time = TimeValue.seconds(seconds);
        var options = new OptionsBuilder()
                .include(PACKAGE + "(" + include + ")")
                .mode(Mode.Throughput)
                .timeUnit(TimeUnit.SECONDS)
                .warmupIterations(ITERATIONS)
                .warmupTime(time)
                .measurementIterations(ITERATIONS)
                .measurementTime(time)
                .forks(forks)
                .jvmArgsAppend("-Djava.io.tmpdir=" + directory)
                .addProfiler(GCProfiler.class)
                .shouldFailOnError(true);
        parameters.forEach((name, values) -> options.param(name, values.split(",", -1)));
        conditions.put(
                "times",
                ITERATIONS + " of " + seconds + " s in each of " + forks + " JVMs, after as many that do not count");
        var format = OutputFormatFactory.createFormatInstance(System.err, VerboseMode.NORMAL);
        List<CoreFigure> figures = new Runner(options.build(), format)
                .run().stream().map(CoreCommand::figure).toList();
        return new Report(
                CoreTable.of(figures), figures.stream().map(CoreFigure::fields).toList());
    }

    private static void requireRegex(String include) {
        try {
            var unused = Pattern.compile(include);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException("--include is no regular expression: " + e.getDescription(), e);
        }
    }

    private static CoreFigure figure(RunResult result) {
        var params = result.getParams();
        String name = params.getBenchmark();
        String of = params.getParamsKeys().stream()
                .map(key -> key + "=" + params.getParam(key))
                .collect(Collectors.joining(" "));
        List<Double> rates = result.getBenchmarkResults().stream()
                .flatMap(fork -> fork.getIterationResults().stream())
                .map(iteration -> iteration.getPrimaryResult().getScore())
                .toList();
        Result<?> allocated = result.getSecondaryResults().get(ALLOCATED);
        return new CoreFigure(
                name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1),
                of,
                Spread.of(rates),
                allocated == null ? Double.NaN : allocated.getScore());
    }
}
