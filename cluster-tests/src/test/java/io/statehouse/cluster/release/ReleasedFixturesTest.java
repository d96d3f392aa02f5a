package io.statehouse.cluster.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.Access;
import io.statehouse.client.AgentClient;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.RefusalCode;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.ReleasedErasure;
import io.statehouse.node.BuildInfo;
import io.statehouse.node.EmbeddedStatehouse;
import io.statehouse.node.StatehouseNode;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.config.Setting;
import io.statehouse.node.config.Settings;
import io.statehouse.node.erasure.ErasureList;
import io.statehouse.proto.agent.AgentJson;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.proto.agent.RunControlContract.RestoreBacklog;
import io.statehouse.raft.backup.OfflineRebuild;
import io.statehouse.raft.backup.Restore;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.RocksStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that this build reads and continues the data that a release wrote, and responds as that release did. */
@ParameterizedClass
@MethodSource("io.statehouse.cluster.release.Fixtures#all")
class ReleasedFixturesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Json LARGE = Json.of("0123456789".repeat(110_000));

    private final Fixtures release;

    @TempDir
    private Path directory;

    ReleasedFixturesTest(Fixtures release) {
        this.release = release;
    }

    @Test
    void agentMethodsRespondAsBefore() throws Exception {
        var config = config(
                Map.of(Setting.AGENT_REDUCERS_DIR, release.file("reducers").toString()));
        try (var node = StatehouseNode.of(config, BuildInfo.read())) {
            node.start();

            Transcript.replay(release.file("agent-methods.jsonl"), node.httpPort());
        }
    }

    @Test
    @Tag("cluster")
    void stoppedNodeOpensWithAllData() throws Exception {
        assertOpensWithAllData(release, release.unpack("stopped", directory));
    }

    /** The state of a killed node is behind its Raft log, so this build applies the release's entries. */
    @Test
    void killedNodeRecoversAllData() throws Exception {
        assertOpensWithAllData(release, release.unpack("killed", directory));
    }

    @Test
    @Tag("cluster")
    void backupRestoresAllData() throws Exception {
        Path data = directory.resolve("data");
        var _ = Restore.run(release.unpack("backup", directory.resolve("backup")), data, "n1");

        assertOpensWithAllData(release, data);
    }

    @Test
    @Tag("cluster")
    void erasureAppliesToTheReleasesDataAndToItsBackup() throws Exception {
        Path backup = release.unpack("backup", directory.resolve("backup"));
        var _ = Restore.run(backup, directory.resolve("first"), "n1");
        List<String> exported = new ArrayList<>();
        try (var node = EmbeddedStatehouse.at(directory.resolve("first"));
                var client = StatehouseClient.connect(largeValues(node.address()))) {
            var erasure = ReleasedErasure.eraseAgent(client, node.address(), "ada", release.predatesErasure());
            assertThat(client.erasures().awaitClean(erasure.number(), TIMEOUT).clean())
                    .isTrue();
            assertThat(client.erasures().export(exported::add)).isTrue();
            try (var agents =
                    StatehouseClient.connect(ClientOptions.of(node.address()).namespace("agents"))) {
                ReleasedErasure.eraseToolCallKey(agents, "bounced", release.predatesErasure());
            }
        }
        var list = ErasureList.read(Files.write(directory.resolve("erasures"), exported));

        assertThat(Restore.run(backup, directory.resolve("second"), "n1", new RestorePoint.End(), list)
                        .erasures())
                .isEqualTo(1);

        try (var node = EmbeddedStatehouse.at(directory.resolve("second"));
                var client = StatehouseClient.connect(largeValues(node.address()))) {
            ReleasedErasure.assertErased(client, node.address(), "ada");
            long number = client.erasures().list().getLast().number();
            assertThat(client.erasures().awaitClean(number, TIMEOUT).clean()).isTrue();
        }
    }

    @Test
    void storedStateEqualsTheStateRebuiltFromItsJournal() {
        OfflineRebuild.Outcome outcome = OfflineRebuild.run(release.unpack("stopped", directory));

        assertThat(outcome.difference()).isNull();
        assertThat(outcome.at().value()).isGreaterThanOrEqualTo(Long.parseLong(release.property("last.commit")));
    }

    @Test
    void unfinishedWorkResumesAsBefore() throws Exception {
        try (var node = openAtRecordedTime(Map.of())) {
            node.start();

            Transcript.replay(release.file("resume.jsonl"), node.httpPort());
            try (var client = StatehouseClient.connect(largeValues("127.0.0.1:" + node.apiPort()))) {
                Json result = client.agentLayer()
                        .tools("w2")
                        .once("fetched", "fetch", Json.parse("{\"page\":1}"), () -> Json.of("ran again"));
                assertThat(result.equals(LARGE))
                        .as("the stored result is returned")
                        .isTrue();
            }
        }
    }

    @Test
    void tokensAndRevocationsStayInForce() throws Exception {
        try (var node = openAtRecordedTime(Map.of(Setting.AUTH, "true"))) {
            node.start();
            var options = largeValues("127.0.0.1:" + node.apiPort());
            try (var admin = StatehouseClient.connect(options.access(token("admin")));
                    var revoked = StatehouseClient.connect(options.access(token("revoked")))) {
                assertThat(admin.put("ada", "new", Json.of(1)).commitTs()).isPositive();
                assertThatThrownBy(() -> revoked.get("ada", "new"))
                        .isInstanceOfSatisfying(
                                StatehouseException.Refused.class,
                                refused -> assertThat(refused.code()).isEqualTo(RefusalCode.UNAUTHENTICATED));
            }
            if (!release.predatesApprovers()) {
                assertApproverDecidesOnlyRefunds(options.namespace("runs").access(token("approver")));
            }
        }
    }

    static void assertOpensWithAllData(Fixtures release, Path data) throws Exception {
        try (var node = EmbeddedStatehouse.at(data);
                var client = StatehouseClient.connect(largeValues(node.address()))) {
            assertThat(client.put("ada", "new", Json.of(1)).commitTs())
                    .isGreaterThan(Long.parseLong(release.property("last.commit")));

            releaseRestoredRuns(client);
            Transcript.replay(release.file("reads.jsonl"), node.httpPort());
            assertThat(LARGE.equals(client.get("ada", "book").value()))
                    .as("the large value is intact")
                    .isTrue();
            assertThat(client.admin()
                            .verify(node.address(), 0, (done, all) -> {})
                            .intact())
                    .isTrue();
        }
    }

    private static void assertApproverDecidesOnlyRefunds(ClientOptions options) {
        try (var approver = StatehouseClient.connect(options)) {
            assertDenied(() -> approve(approver, "wire@wire"));
            assertDenied(() -> approve(approver.inNamespace("agents"), "pending"));
            assertDenied(() -> approver.agentLayer().execute("holds.lift", Map.of("scope", "tool:credit")));
            assertDenied(() -> approver.put("ada", "new", Json.of(1)));

            assertThat(approve(approver, "refund@pending")).contains("\"status\":\"approved\"", "\"by\":\"approver\"");
        }
    }

    private static String approve(StatehouseClient client, String id) {
        return client.agentLayer()
                .execute("approval.decide", Map.of("id", id, "decision", "approved"))
                .toString();
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatehouseException.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(RefusalCode.PERMISSION_DENIED));
    }

    /** After a restore, unfinished runs read as the release recorded them only once they are released. */
    private static void releaseRestoredRuns(StatehouseClient client) {
        for (String namespace : client.namespaces()) {
            AgentClient agents = client.inNamespace(namespace).agentLayer();
            String summary = agents.query("runs.attention", Map.of()).text();
            RestoreBacklog backlog =
                    AgentJson.result(RunControlContract.ATTENTION, summary).restore();
            if (backlog != null) {
                client.admin().releaseNewRuns();
                backlog.runs()
                        .forEach(run -> agents.execute("runs.release_restored", Map.of("session_id", run.sessionId())));
            }
        }
    }

    /** Stops the clock at the last recorded commit, so that leases, approvals and stored responses have not expired. */
    private StatehouseNode openAtRecordedTime(Map<Setting, String> settings) {
        NodeConfig config = config(settings);
        Instant recorded = Instant.ofEpochMilli(Long.parseLong(release.property("last.millis")));
        var store = RocksStore.open(release.unpack("stopped", directory).resolve("state/db-1"));
        var state = StateMachine.open(store, Limits.DEFAULT);
        var clock = Clock.fixed(recorded.plusSeconds(1), ZoneOffset.UTC);
        return new StatehouseNode(
                config, SoloLog.open(config.self(), state, clock, new SecureRandom()), BuildInfo.read());
    }

    private Access token(String name) {
        return Access.OPEN.token(release.property("token." + name));
    }

    private static ClientOptions largeValues(String address) {
        return ClientOptions.of(address).namespace("large").callTimeout(TIMEOUT).tryTimeout(TIMEOUT);
    }

    private static NodeConfig config(Map<Setting, String> extra) {
        Map<Setting, String> settings = new EnumMap<>(
                Map.of(Setting.USE_MEMORY, "true", Setting.ADDR, "127.0.0.1:0", Setting.HTTP_ADDR, "127.0.0.1:0"));
        settings.putAll(extra);
        return NodeConfig.from(Settings.resolve(settings, Map.of(), null));
    }
}
