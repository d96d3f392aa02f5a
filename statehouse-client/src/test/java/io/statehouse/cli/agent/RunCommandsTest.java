package io.statehouse.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.output.JsonText;
import io.statehouse.client.AgentClient;
import io.statehouse.client.Folded;
import io.statehouse.client.Json;
import io.statehouse.client.SessionState;
import io.statehouse.client.StatehouseClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs, withdrawn approvals and restarted sessions on the command line, against a real node. */
class RunCommandsTest {
    private final SteppedClockNode node = SteppedClockNode.start();
    private final StatehouseClient db = StatehouseClient.connect(node.address());
    private final AgentClient agents = db.agentLayer();
    private final CommandShell shell = CommandShell.on(node.address());
    private final ScriptedRun run = new ScriptedRun(agents, "chat", "r1");

    @AfterEach
    void close() {
        db.close();
        node.close();
    }

    private void pause() {
        run.start("ada", "Refund me");
        run.begin(Map.of("approval", true));
        run.release("paused");
    }

    @Test
    void listsUnfinishedRunsOrThoseOfASession() {
        pause();
        ScriptedRun next = new ScriptedRun(agents, "chat", "r2");
        next.start("ada", "Any news?");

        assertThat(shell.run("runs", "list").out())
                .containsPattern("chat +r2 +support +running +1 .* user=ada")
                .doesNotContain("r1");
        assertThat(shell.run("runs", "list", "--session", "chat", "--json")
                        .out()
                        .lines()
                        .map(line -> JsonText.text(line, "status")))
                .containsExactly("superseded", "running");
        assertThat(shell.run("runs", "list", "--status", "ready").out())
                .isEqualTo("No ready runs in namespace 'default'\n");
        assertThat(shell.run("runs", "list", "--status", "failed").err()).contains("add --session ID");
    }

    @Test
    void questionShowsTheEarlierCallAndTakesItAsTheAnswer() {
        String id = run.askAboutRepetition();

        assertThat(shell.run("approval", "list").out()).contains("pending (may repeat a call)");
        assertThat(shell.run("approval", "show", id).out())
                .contains("Earlier call: refund@r1: refund {\"memo\":\"order A\"}, succeeded with \"receipt 7\"");
        assertThat(shell.run("approval", "decide", id, "--approve", "--same-as", "refund@r1")
                        .err())
                .contains("not both");
        assertThat(shell.run("approval", "decide", id, "--same-as", "refund@r1", "--by", "dana")
                        .out())
                .contains("is the same as refund@r1");
    }

    @Test
    void statusFindsPausedAndFailedConversations() {
        pause();
        recordModelEvent("error", "llm/d/0/error/0", Map.of());

        assertThat(shell.run("sessions", "--status", "paused").out())
                .contains("\nchat ")
                .doesNotContain("billed");
        assertThat(shell.run("sessions", "--status", "failed").out())
                .contains("\nbilled ")
                .doesNotContain("chat");
        assertThat(shell.run("sessions", "--status", "ok").out()).startsWith("No sessions found");
        assertThat(shell.run("sessions", "--status", "paused", "--label", "a=b").out())
                .startsWith("No sessions found");
    }

    @Test
    void failedCallsCountAndAnUnknownCostIsNotShownAsZero() {
        recordModelEvent("llm_response", "llm/d/0/response", Map.of("tokens_in", 5, "cost_basis", "unknown"));
        assertThat(shell.run("session", "stats", "billed").out())
                .contains("unknown cost")
                .doesNotContain("$0");

        recordModelEvent("error", "llm/d/1/error/0", Map.of("cost_usd", 0.25, "cost_basis", "estimated"));
        recordModelEvent("error", "application", Map.of("cost_usd", 100));

        assertThat(shell.run("session", "stats", "billed", "--json").out())
                .contains("\"cost_usd\":0.25,", "\"estimated_calls\":1,\"unpriced_calls\":1");
        assertThat(shell.run("session", "events", "billed").out())
                .contains("(5 tokens, unknown cost)", "| $0.25 estimated + 1 call of unknown cost |");
        assertThat(agents.fold("billed", SessionState.REDUCER).state().costUsd())
                .isEqualByComparingTo("0.25");
    }

    private void recordModelEvent(String type, String key, Map<String, ?> metadata) {
        Map<String, ?> payload = Map.of("v", 1, "key", key, "agent", "support");
        Map<String, ?> event = Map.of("key", key, "type", type, "payload", payload, "metadata", metadata);
        agents.execute("events.record", Map.of("session_id", "billed", "create", Map.of(), "events", List.of(event)));
    }

    @Test
    void holdAndCancelListTheCallsInFlight() {
        run.start("ada", "Refund me");
        run.begin(Map.of());

        assertThat(shell.run("holds", "set", "label:user=ada", "--reason", "fraud")
                        .out())
                .containsPattern("refund@chat +refund +chat");
        run.release("ready");
        assertThat(shell.run("holds", "list").out()).containsPattern("label:user=ada .* fraud");
        assertThat(shell.run("runs", "show", "chat", "r1").out()).contains("Paused for: hold label:user=ada");
        assertThat(shell.run("doctor").out()).contains("1 hold with 1 waiting run");
        assertThat(shell.run("holds", "lift", "label:user=ada").out()).contains("Lifted");
        assertThat(shell.run("runs", "cancel", "chat", "r1", "--by", "dana").out())
                .contains("Cancelled run r1 at commit", "refund@chat");
        assertThat(shell.run("runs", "show", "chat", "r1").out()).contains("Cancelled by: dana");
        assertThat(shell.run("runs", "follow", "chat", "r1").code()).isEqualTo(CommandExit.ERROR);
    }

    @Test
    void stopEndsThePausedRunOfASession() {
        run.start("ada", "Refund me");
        run.release("paused");
        assertThat(shell.run("runs", "show", "chat", "r1").out()).contains("the application's own interrupt");

        assertThat(shell.run("runs", "stop", "chat", "--by", "dana").out()).endsWith("Stopped 1 run: r1\n");

        assertThat(shell.run("runs", "show", "chat", "r1").out()).contains("stopped", "Stopped by: dana");
        assertThat(shell.run("runs", "stop", "chat").out()).contains("Nothing to stop");
    }

    @Test
    void holdOnAnUnknownNameWarns() {
        assertThat(shell.run("holds", "set", "agent:suport").err()).contains("Warning: agent:suport matches no run");
    }

    @Test
    void estimateIsShownApartFromThePrice() {
        recordModelEvent("llm_response", "llm/d/0/response", Map.of("cost_usd", 0.01));
        recordModelEvent("error", "llm/d/1/error/0", Map.of("cost_usd", 0.25, "cost_basis", "estimated"));

        assertThat(shell.run("runs", "totals", "--by", "node").out()).contains("NODE", "$0.01 + $0.25 estimated");
    }

    @Test
    void doctorReportsAStalledRunUntilItIsCancelled() {
        run.start("ada", "Refund me");
        run.crash();
        assertThat(shell.run("doctor").out()).contains("1 abandoned run, the oldest of agent support");
        run.park();
        assertThat(shell.run("doctor").out()).contains("WARNING namespace default runs: 1 parked run");

        assertThat(shell.run("runs", "retry", "chat", "r1").out()).contains("Run r1 is ready");
        run.passSeconds(30);
        assertThat(shell.run("doctor").out()).contains("1 ready run", "start a worker");
        shell.run("runs", "cancel", "chat", "r1");
        assertThat(shell.run("doctor").out()).doesNotContain(" runs: ");
    }

    @Test
    void followPrintsTheStepsAfterASequenceNumberUntilTheEnd() {
        assertThat(shell.run("runs", "follow", "chat", "r1").err()).contains("not found");
        var following = CompletableFuture.supplyAsync(() -> shell.run("runs", "follow", "chat", "r1", "--wait"));
        run.start("ada", "Refund me");
        run.begin(Map.of("approval", true));
        run.release("completed");

        assertThat(following.join().code()).isEqualTo(CommandExit.OK);
        assertThat(following.join().out()).containsOnlyOnce("Refund me").contains("waits for approval");
        assertThat(shell.run("runs", "follow", "chat", "r1", "--after", "1", "--json")
                        .out()
                        .lines()
                        .map(line -> JsonText.text(line, "type")))
                .containsExactly("approval_requested", "approval_decided");
    }

    @Test
    void followAttributesAnEventThatIsStoredInParts() {
        run.start("ada", "Refund me");
        for (String id : List.of("other", "r1")) {
            Json payload =
                    Json.parse("{\"v\": 1, \"run\":\"" + id + "\",\"message\":[\"" + "x".repeat(1_100_000) + "\"]}");
            agents.execute("events.append", Map.of("session_id", "chat", "type", "llm_response", "payload", payload));
        }
        run.release("completed");

        assertThat(shell.run("runs", "follow", "chat", "r1", "--json")
                        .out()
                        .lines()
                        .map(line -> JsonText.field(line, "sequence_number")))
                .containsExactly("1", "3");
    }

    @Test
    void showsARunWithItsInputAndItsPause() {
        pause();

        assertThat(shell.run("runs", "show", "chat", "r1").out())
                .contains(
                        "Status: paused\n",
                        "Labels: user=ada\n",
                        "Context: {\"customer\":\"ada\"}\n",
                        "Input: Refund me\n")
                .endsWith("Paused for: approval refund@chat (pending)\n");
        assertThat(JsonText.text(
                        shell.run("runs", "show", "chat", "r1", "--json").out().strip(), "id"))
                .isEqualTo("r1");
        assertThat(shell.run("runs", "show", "chat", "none").err()).contains("run none not found");
    }

    @Test
    void withdrawnApprovalIsShownWithItsReasonAndItsLabels() {
        pause();
        shell.run("approval", "decide", "refund@chat", "--approve", "--by", "dana");
        new ScriptedRun(agents, "chat", "r2").start("ada", "Any news?");

        assertThat(shell.run("approval", "show", "refund@chat").out())
                .contains("Status: withdrawn\n", "Run: r1\n", "Labels: user=ada\n", "Approved by: dana\n")
                .endsWith(": a new message superseded its run\n");
        assertThat(shell.run("approval", "list", "--all").out())
                .contains("withdrawn (a new message superseded its run)", "user=ada");
        assertThat(shell.run("session", "events", "chat").out())
                .contains(
                        "refund waits for approval refund@chat", "refund withdrawn: a new message superseded its run");
    }

    @Test
    void restartedSessionIsFoldedAndExportedFromItsFirstEvent(@TempDir Path directory) {
        pause();
        Folded<SessionState> earlier = agents.fold("chat", SessionState.REDUCER);
        agents.execute("events.delete_session", Map.of("id", "chat", "purge", true));
        run.start("ada", "Hello again");

        assertThat(agents.fold("chat", SessionState.REDUCER, earlier).state().eventCount())
                .isEqualTo(1);
        assertThat(shell.run("session", "export", directory.toString(), "chat").out())
                .endsWith(": 1 events\n");
        assertThat(shell.run("session", "import", directory.toString(), "--namespace", "copy")
                        .code())
                .isEqualTo(CommandExit.OK);
        assertThat(shell.run("session", "events", "chat", "--namespace", "copy").out())
                .contains("Hello again");
    }
}
