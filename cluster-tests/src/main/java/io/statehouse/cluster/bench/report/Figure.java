package io.statehouse.cluster.bench.report;

import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Spread;
import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.peer.PeerWorkload;
import java.util.List;
import java.util.function.Function;

/**
 * One system's results for one workload and number of callers.
 *
 * @param rounds one sample per round, in order
 */
public record Figure(PeerWorkload workload, int callers, PeerKind kind, List<Sample> rounds) {
    Spread perSecond() {
        return spread(Sample::perSecond);
    }

    Spread spread(Function<Sample, Double> what) {
        return Spread.of(rounds.stream().map(what).toList());
    }

    long failures() {
        return Sample.failuresOf(rounds);
    }

    /** Returns the ratio of its throughput to another's, computed round by round. */
    Spread ratioTo(Figure other) {
        return Spread.ofRatios(rates(), other.rates());
    }

    private List<Double> rates() {
        return rounds.stream().map(Sample::perSecond).toList();
    }
}
