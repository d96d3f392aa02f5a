package io.statehouse.springai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.client.Json;
import io.statehouse.client.Tools;
import io.statehouse.client.runs.DivergedError;
import io.statehouse.client.runs.Recording;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.node.BuildInfo;
import io.statehouse.node.StatehouseNode;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.config.Setting;
import io.statehouse.node.config.Settings;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Resumes and reruns, through the public API, the runs that each release recorded with {@link ReleasedAgent}. */
@Tag("cluster")
@ParameterizedClass
@MethodSource("releases")
class ReleasedRunsTest {
    /** The node's clock starts an hour after the runs, because approvals expire. */
    private static final Instant AFTER_RECORDING = Instant.parse("2026-01-01T01:00:00Z");

    private final Path runs;
    private StatehouseNode node;
    private ReleasedAgent agent;

    ReleasedRunsTest(Path runs) {
        this.runs = runs;
    }

    static List<Path> releases() throws IOException {
        try (var formats = Files.list(Path.of("../../compatibility"))) {
            return formats.map(format -> format.resolve("runs"))
                    .filter(Files::isDirectory)
                    .sorted()
                    .toList();
        }
    }

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        var tar = new ProcessBuilder("tar", "-xzf", runs.resolve("data.tar.gz").toString(), "-C", data.toString());
        assertThat(tar.start().waitFor()).isZero();
        var settings =
                Map.of(Setting.USE_MEMORY, "true", Setting.ADDR, "127.0.0.1:0", Setting.HTTP_ADDR, "127.0.0.1:0");
        var config = NodeConfig.from(Settings.resolve(settings, Map.of(), null));
        var state = StateMachine.open(RocksStore.open(data.resolve("state/db-1")), Limits.DEFAULT);
        var clock = Clock.offset(Clock.systemUTC(), Duration.between(Instant.now(), AFTER_RECORDING));
        node = new StatehouseNode(
                config, SoloLog.open(config.self(), state, clock, new SecureRandom()), BuildInfo.read());
        node.start();
        agent = new ReleasedAgent("127.0.0.1:" + node.apiPort());
        agent.payments.addAll(releasedPayments());
    }

    @AfterEach
    void stop() {
        agent.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"refund-pending", "credit-pending"})
    void pendingApprovalResumesOnceApproved(String session) {
        assertPaused(session, RunPausedException.Kind.APPROVAL);
        assertThat(agent.payments).doesNotContain(session);
        assertThat(agent.client.agentLayer().approvals("").pending())
                .filteredOn(pending -> pending.session().equals(session))
                .hasSize(1);
        agent.approve(session);

        assertResumes(session, "Done: sent 60");
    }

    @ParameterizedTest
    @ValueSource(strings = {"refund-approved", "credit-approved"})
    void approvalDecidedBeforeTheUpgradeResumes(String session) {
        assertThat(agent.payments).doesNotContain(session);

        assertResumes(session, "Done: sent 60");
    }

    @ParameterizedTest
    @ValueSource(strings = {"refund-paid", "credit-paid"})
    void unknownOutcomeResumesOnceReconciled(String session) {
        assertPaused(session, RunPausedException.Kind.OUTCOME_UNKNOWN);
        Tools tools = agent.client.agentLayer().tools("ada");
        var call = tools.list("unknown").stream()
                .map(Json::toMap)
                .filter(listed -> session.equals(listed.get("session")))
                .findAny()
                .orElseThrow();
        tools.reconcile(String.valueOf(call.get("key")), Json.of("found"));

        assertResumes(session, "Done: found");
    }

    @ParameterizedTest
    @ValueSource(strings = {"refund-unpaid", "credit-unpaid"})
    void unknownOutcomeRunsOnceIfTheGuardFindsNoPayment(String session) {
        assertPaused(session, RunPausedException.Kind.OUTCOME_UNKNOWN);
        assertThat(agent.payments).doesNotContain(session);
        agent.reconciles = true;

        assertThat(agent.resume(session)).isEqualTo("Done: sent 5");
        assertThat(agent.payments).containsOnlyOnce(session);
        assertThat(agent.calls).containsExactly("model");
    }

    @Test
    void businessKeyOfAFinishedRunPreventsASecondPayment() {
        assertThat(agent.say("another", "refund-finished")).isEqualTo("Done: sent 5");
        assertThat(agent.payments).containsOnlyOnce("refund-finished");
    }

    @Test
    void savedAndStoredRecordingsRerun() throws IOException {
        Recording saved = Recording.load(runs.resolve(ReleasedAgent.BINDING + ".recording.json"));

        assertThat(rerun(saved)).containsExactly("Done: sent 5");
        assertThat(rerun(Recording.fetch(agent.client, "credit-finished"))).containsExactly("Done: sent 5");

        assertThat(agent.payments).isEqualTo(releasedPayments());
        assertThat(agent.calls).isEmpty();
        agent.instructions = "Be rude.";
        assertThatThrownBy(() -> rerun(saved)).isInstanceOf(DivergedError.class).hasMessageContaining("Be rude");
    }

    private List<String> releasedPayments() throws IOException {
        return Files.readAllLines(runs.resolve(ReleasedAgent.BINDING + ".payments.txt"));
    }

    private void assertPaused(String session, RunPausedException.Kind kind) {
        assertThat(agent.recorder.ready()).doesNotContain(session);
        assertThatThrownBy(() -> agent.resume(session))
                .isInstanceOfSatisfying(
                        RunPausedException.class,
                        paused -> assertThat(paused.kind()).isEqualTo(kind));
    }

    /** Checks that the order is paid once in total, and that only the final answer needs the model. */
    private void assertResumes(String session, String answer) {
        assertThat(agent.recorder.ready()).contains(session);
        assertThat(agent.resume(session)).isEqualTo(answer);
        assertThat(agent.payments).containsOnlyOnce(session);
        assertThat(agent.calls).containsExactly("model");
        assertThat(agent.recorder.ready()).doesNotContain(session);
    }

    private List<String> rerun(Recording recording) {
        List<String> answers = new ArrayList<>();
        recording
                .rerun()
                .run(script -> script.inputs().forEach(text -> answers.add(agent.say(script.sessionId(), text))));
        return answers;
    }
}
