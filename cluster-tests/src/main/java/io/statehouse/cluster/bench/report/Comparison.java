package io.statehouse.cluster.bench.report;

import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.peer.PeerWorkload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All results, in measurement order. */
public record Comparison(List<Figure> figures) {
    List<PeerWorkload> workloads() {
        return figures.stream().map(Figure::workload).distinct().toList();
    }

    List<PeerKind> kinds() {
        return figures.stream().map(Figure::kind).distinct().sorted().toList();
    }

    List<Figure> of(PeerWorkload workload) {
        return figures.stream().filter(figure -> figure.workload() == workload).toList();
    }

    List<Figure> of(PeerWorkload workload, PeerKind kind) {
        return of(workload).stream().filter(figure -> figure.kind() == kind).toList();
    }

    /** Returns another system's corresponding figure, or null if it has none. */
    @Nullable
    Figure beside(Figure figure, PeerKind kind) {
        return of(figure.workload(), kind).stream()
                .filter(other -> other.callers() == figure.callers())
                .findFirst()
                .orElse(null);
    }
}
