package io.statehouse.cluster.bench.report;

import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Spread;
import io.statehouse.cluster.bench.peer.PeerWorkload;
import io.statehouse.cluster.bench.report.Plot.Curve;
import io.statehouse.cluster.bench.report.Plot.Point;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Plots a comparison: each workload's throughput and latency against the number of callers. */
public final class Plots {
    private Plots() {}

    /** Returns each plot as self-contained SVG source, by name. */
    public static Map<String, String> files(Comparison comparison) {
        Map<String, String> files = new LinkedHashMap<>();
        for (PeerWorkload workload : comparison.workloads()) {
            of(comparison, workload)
                    .forEach((name, drawing) -> files.put(workload.word() + "-" + name + ".svg", drawing.file()));
        }
        return files;
    }

    /** Returns a workload's plots, by metric. */
    static Map<String, Drawing> of(Comparison comparison, PeerWorkload workload) {
        Map<String, Drawing> drawings = new LinkedHashMap<>();
        String throughput = workload.word() + ": " + workload.unit();
        List<Figure> figures = comparison.of(workload);
        if (figures.stream().map(Figure::callers).distinct().count() == 1) {
            drawings.put("throughput", Bars.draw(throughput, figures));
            return drawings;
        }
        drawings.put("throughput", Plot.draw(throughput, curves(comparison, workload, "", Sample::perSecond)));
        List<Curve> latencies = new ArrayList<>(curves(comparison, workload, "", Sample::p50Millis));
        latencies.addAll(curves(comparison, workload, " p99", Sample::p99Millis));
        drawings.put("latency", Plot.draw(workload.word() + ": latency in ms, p50, and p99 dashed", latencies));
        return drawings;
    }

    private static List<Curve> curves(
            Comparison comparison, PeerWorkload workload, String style, Function<Sample, Double> value) {
        return comparison.kinds().stream()
                .map(kind -> new Curve(
                        kind,
                        style,
                        comparison.of(workload, kind).stream()
                                .sorted(Comparator.comparingInt(Figure::callers))
                                .map(figure -> point(figure, figure.spread(value)))
                                .toList()))
                .toList();
    }

    private static Point point(Figure figure, Spread value) {
        String tip = figure.kind().word() + ", " + Numbers.callers(figure.callers()) + ": " + Numbers.ratio(value);
        return new Point(figure.callers(), value, tip);
    }
}
