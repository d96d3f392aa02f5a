package io.statehouse.cluster.bench;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import io.statehouse.client.ReadBatch;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.load.Caller;
import io.statehouse.cluster.bench.load.ClosedLoop;
import io.statehouse.cluster.bench.load.Sample;
import io.statehouse.cluster.bench.load.Schedule;
import io.statehouse.cluster.bench.report.PairTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "batch",
        mixinStandardHelpOptions = true,
        description = {
            "Reads a state as agent frameworks keep it: a head with its checkpoint, five channels, three pending writes.",
            "In each round eight calls and one call take turns; ratios are taken round by round."
        })
final class BatchCommand extends Benchmark {
    private static final Duration WARMUP = Duration.ofSeconds(1);
    private static final int PENDING_WRITES = 3;
    private static final String THREAD = "thread-1";
    private static final Range PENDING = Range.of(THREAD).prefix("w/");

    @Option(names = "--rounds", paramLabel = "N", description = "Default: 5.")
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "N", description = "Measured of each in a round. Default: 3.")
    int seconds = 3;

    @Override
    void check() {
        within(rounds, "--rounds", ROUNDS_MAX);
        within(seconds, "--seconds", SECONDS_MAX);
    }

    @Override
    Report measure(Path directory, Map<String, String> conditions) {
        List<Sample> eight = new ArrayList<>();
        List<Sample> one = new ArrayList<>();
        try (var cluster = ProcessCluster.start(directory, Map.of(), Ground.PLAIN);
                var client = StatehouseClient.connect(ClientOptions.of(cluster.endpoints()))) {
            List<StateKey> keys = write(client);
            for (int round = 1; round <= rounds; round++) {
                eight.add(measure(() -> readOneByOne(client, keys)));
                one.add(measure(() -> readTogether(client, keys)));
                progress("round " + round + " of " + rounds);
            }
        }
        var table = new PairTable("one state", "8 calls", "1 call");
        table.row("p50, ms", eight, one, Sample::p50Millis);
        table.row("p99, ms", eight, one, Sample::p99Millis);
        return new Report(table.lines(), table.figures());
    }

    private Sample measure(Caller caller) {
        return ClosedLoop.run(new Schedule(1, WARMUP, Duration.ofSeconds(seconds)), number -> caller);
    }

    private static List<StateKey> write(StatehouseClient client) {
        List<StateKey> keys = Stream.concat(
                        Stream.of("h", "c/7"), IntStream.range(0, 5).mapToObj(channel -> "b/" + channel))
                .map(name -> StateKey.of(THREAD, name))
                .toList();
        Json value = Json.of(Map.of("content", "x".repeat(500)));
        var commit = Commit.builder();
        keys.forEach(key -> commit.put(key, value));
        for (int write = 0; write < PENDING_WRITES; write++) {
            commit.put(THREAD, "w/" + write, value);
        }
        CommitResult unused = client.commit(commit.build());
        return keys;
    }

    private static int readOneByOne(StatehouseClient client, List<StateKey> keys) {
        for (StateKey key : keys) {
            Json unused = client.get(key, PENDING.read()).require();
        }
        return client.scan(PENDING).toList().size() == PENDING_WRITES ? 1 : 0;
    }

    private static int readTogether(StatehouseClient client, List<StateKey> keys) {
        var batch = new ReadBatch(keys, List.of(PENDING), PENDING.read());
        return client.get(batch).pages().getFirst().items().size() == PENDING_WRITES ? 1 : 0;
    }
}
