package io.statehouse.cluster.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import io.statehouse.cluster.bench.load.CpuShare;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.peer.PeerKind;
import io.statehouse.cluster.bench.peer.PeerWorkload;
import java.io.StringReader;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class ComparisonReportTest {
    private static final Comparison COMPARISON = new Comparison(List.of(
            figure(PeerWorkload.HISTORY, 1, PeerKind.STATEHOUSE, 50_000, 60_000, 40_000),
            figure(PeerWorkload.HISTORY, 1, PeerKind.ETCD, 10_000, 10_000, 10_000),
            figure(PeerWorkload.COMMIT, 1, PeerKind.STATEHOUSE, 900, 800, 1_000),
            figure(PeerWorkload.COMMIT, 1, PeerKind.ETCD, 600, 400, 500),
            figure(PeerWorkload.COMMIT, 64, PeerKind.STATEHOUSE, 9_000, 9_000, 9_000),
            figure(PeerWorkload.COMMIT, 64, PeerKind.ETCD, 3_000, 4_500, 3_000)));

    private static Figure figure(PeerWorkload workload, int callers, PeerKind kind, double... perSecond) {
        List<Sample> rounds = Arrays.stream(perSecond)
                .mapToObj(rate -> new Sample(rate, 1.5, 12.25, 0, new CpuShare(0.25, Double.NaN)))
                .toList();
        return new Figure(workload, callers, kind, rounds);
    }

    @Test
    void theTableTellsMediansSpreadsAndRatiosOfTheSameRounds() {
        String table = String.join("\n", ComparisonTable.of(COMPARISON));

        assertThat(table)
                .containsPattern("64 +statehouse +9,000 +9,000–9,000 +1.50 +12.3 +25 % +– +0 +3.00 \\(2.00–3.00\\)");
        assertThat(table).containsPattern("1 +statehouse +900 +800–1,000 .* 2.00 \\(1.50–2.00\\)");
    }

    @Test
    void theJsonHoldsEverySampleAndNoNumberThatIsNone() {
        List<?> figures = ComparisonJson.of(COMPARISON);

        assertThat(figures).hasSize(6);
        assertThat(Json.of(figures).text()).contains("\"machine_cpu_share\":null", "\"per_second\":40000");
    }

    @Test
    void everyPlotIsAFileThatBringsItsColours() throws Exception {
        Map<String, String> files = Plots.files(COMPARISON);

        assertThat(files).containsOnlyKeys("history-throughput.svg", "commit-throughput.svg", "commit-latency.svg");
        assertThat(files.values())
                .allMatch(drawing -> drawing.contains(".paper { fill: #ffffff; }"))
                .noneMatch(drawing -> drawing.contains("NaN"));
        requireWellFormed(files.values());
    }

    private static void requireWellFormed(Collection<String> drawings) throws Exception {
        for (String drawing : drawings) {
            var _ = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(drawing)));
        }
    }
}
