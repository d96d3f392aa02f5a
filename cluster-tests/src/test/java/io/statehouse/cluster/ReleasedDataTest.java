package io.statehouse.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Condition;
import io.statehouse.client.Event;
import io.statehouse.client.Json;
import io.statehouse.client.Range;
import io.statehouse.client.Read;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.node.BuildInfo;
import io.statehouse.node.EmbeddedStatehouse;
import io.statehouse.node.StatehouseNode;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.config.Setting;
import io.statehouse.node.config.Settings;
import io.statehouse.raft.backup.OfflineRebuild;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens a data directory of format 1 and compares it with the responses recorded beside it. {@code ReleasedFixturesTest} covers
 * later formats.
 */
class ReleasedDataTest {
    private static final Path DIRECTORY = ProjectRoot.find().resolve("cluster-tests/src/test/resources/released");
    private static final int COMMITS = 60;
    private static final String NAMESPACE = "team";
    private static final StateKey COUNTER = new StateKey(NAMESPACE, "ada", "counter");

    @TempDir
    private Path directory;

    static List<Path> formats() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.filter(file -> file.toString().endsWith(".zip"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void theDataOfAnEarlierReleaseOpensWholeAndIsWrittenOn(Path archive) throws IOException {
        unpack(archive);

        List<String> answers;
        long next;
        try (var node = EmbeddedStatehouse.at(directory);
                var client = StatehouseClient.connect(node.address())) {
            answers = answers(client, lastOf(archive));
            next = client.put("ada", "new", Json.of("written by this release")).commitTs();
        }
        assertThat(answers).isEqualTo(Files.readAllLines(answersOf(archive)));
        try (var node = EmbeddedStatehouse.at(directory);
                var client = StatehouseClient.connect(node.address())) {
            assertThat(client.get("ada", "new").commitTs()).isEqualTo(next);
            assertThat(client.admin()
                            .verify(node.address(), 0, (done, all) -> {})
                            .intact())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void theDataOfAnEarlierReleaseIsProvedBeforeItIsOpened(Path archive) throws IOException {
        unpack(archive);

        OfflineRebuild.Outcome outcome = OfflineRebuild.run(directory);

        assertThat(outcome.difference()).isNull();
        assertThat(outcome.at().value()).isGreaterThanOrEqualTo(COMMITS);
        try (Stream<Path> left = Files.list(directory.resolve("state"))) {
            assertThat(left.map(path -> path.getFileName().toString()).toList())
                    .containsExactlyInAnyOrder("CURRENT", "db-1");
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void dataOfAnEarlierReleaseCanBeErased(Path archive) throws IOException {
        unpack(archive);

        try (var node = EmbeddedStatehouse.at(directory);
                var client = StatehouseClient.connect(
                        ClientOptions.of(node.address()).namespace(NAMESPACE))) {
            ReleasedErasure.eraseAgent(client, node.address(), COUNTER.agentId(), true);
        }

        assertThat(OfflineRebuild.run(directory).difference()).isNull();
    }

    /** With a clock of the day when it was recorded, for answers are kept for a day. */
    @ParameterizedTest
    @MethodSource("formats")
    void aRetryAfterTheUpgradeIsAnsweredAsBefore(Path archive) throws Exception {
        unpack(archive);
        String last = Files.readAllLines(answersOf(archive)).get(COMMITS - 1);
        Clock then = Clock.fixed(Instant.parse(last.split(" ", 3)[1]), ZoneOffset.UTC);
        var settings =
                Map.of(Setting.USE_MEMORY, "true", Setting.ADDR, "127.0.0.1:0", Setting.HTTP_ADDR, "127.0.0.1:0");
        NodeConfig config = NodeConfig.from(Settings.resolve(settings, Map.of(), null));
        var state = StateMachine.open(RocksStore.open(directory.resolve("state/db-1")), Limits.DEFAULT);
        var log = SoloLog.open(config.self(), state, then, new SecureRandom());
        try (var node = new StatehouseNode(config, log, BuildInfo.read())) {
            node.start();
            try (var client = StatehouseClient.connect("127.0.0.1:" + node.apiPort())) {
                CommitResult again = client.commit(commit(0));

                assertThat(again.replayed()).isTrue();
                assertThat(again.commitTs()).isEqualTo(1);
            }
        }
    }

    private static Commit commit(int number) {
        var commit = Commit.builder()
                .id("released-" + number)
                .actor("actor-" + number % 3)
                .traceId("trace")
                .label("step", Integer.toString(number))
                .put(COUNTER, Json.of(number))
                .put(new StateKey("short", "bob", "key-" + number % 4), Json.parse("{ \"n\" : 1.50 }"))
                .put(StateKey.of("zoë", "clé/" + number), Json.parse("[\"\\u0041\", " + number + "]"));
        if (number % 5 == 4) {
            commit.delete(StateKey.of("zoë", "clé/" + (number - 1)));
            commit.require(Condition.versionEquals(COUNTER, number));
            commit.read(COUNTER, number);
        }
        if (number % 10 == 9) {
            commit.put(new StateKey(NAMESPACE, "ada", "for-long"), Json.of(number), Duration.ofDays(36_500));
        }
        return commit.build();
    }

    /** The commit up to which was recorded. What has expired since was deleted by commits behind it. */
    private static long lastOf(Path archive) throws IOException {
        return Files.readAllLines(answersOf(archive)).stream()
                .filter(line -> line.matches("\\d+ .*"))
                .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf(' '))))
                .max()
                .orElseThrow();
    }

    /** What a caller can ask of it. */
    private static List<String> answers(StatehouseClient client, long last) {
        List<String> answers = new ArrayList<>();
        try (var replay = client.replay(ReplayQuery.allNamespaces().to(last));
                Stream<Event> events = replay.stream()) {
            events.map(ReleasedDataTest::text).forEach(answers::add);
        }
        for (long commitTs = 1; commitTs <= COMMITS; commitTs += 7) {
            for (var entry :
                    client.scan(Range.of("zoë").read(Read.linearizable().asOf(commitTs)))) {
                answers.add("at " + commitTs + " " + entry.key() + " = " + entry.value() + " version " + entry.version()
                        + " of " + entry.committedAt());
            }
        }
        answers.add("retention " + client.history().retention("short").policy());
        answers.add("quota " + client.quotas().get(NAMESPACE).bytesMax());
        answers.add("session " + client.agentLayer().query("events.state", Map.of("id", "session")));
        return answers;
    }

    private static String text(Event event) {
        return event.commitTs() + " " + event.committedAt() + " " + event.transactionId() + " "
                + event.origin().actor() + " " + new TreeMap<>(event.origin().labels()) + " " + event.operations() + " "
                + event.readSet();
    }

    private static Path answersOf(Path archive) {
        return Path.of(archive.toString().replace(".zip", ".txt"));
    }

    private void unpack(Path archive) throws IOException {
        try (var zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
