package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The dashboard shows a graph's nodes, interrupts and estimates, and the state of each turn. */
class DashboardGraphCase extends BrowserCase {
    private String session = "";

    private void execute(AgentClient agents, String method, String members) {
        agents.execute(
                method,
                Json.parse("{'session_id': '%s', %s}"
                                .formatted(session, members)
                                .replace('\'', '"'))
                        .toMap());
    }

    private void send(AgentClient agents, String run, String text, String more) {
        execute(agents, "runs.acquire", """
            'create': {}, 'id': '%s', 'mode': 'new', 'agent': 'ap', 'worker': 'w', 'invocation': '%1$s', 'lease_ms': 3600000,
            'entry': 'ap', 'input': '%2$s', 'settings': {'values': {'__input': {'messages': '%2$s'}}}%3$s
            """.formatted(run, text, more));
    }

    private void record(AgentClient agents, String type, String payload, String metadata) {
        execute(agents, "events.record", """
            'events': [{'key': 'llm/%d', 'type': '%s', 'payload': {'v': 1, 'key': 'llm/%1$d', 'run': 'r', %s}, 'metadata': {%s}}]
            """.formatted(payload.hashCode(), type, payload, metadata));
    }

    @Test
    void graphIsShownWithItsNodesAndItsQuestion() throws IOException {
        session = "asked";
        try (var client = connect()) {
            AgentClient agents = client.agentLayer();
            send(agents, "r", "Pay A-1", "");
            record(
                    agents,
                    "llm_response",
                    "'node': 'triage', 'aside': true, 'parent': 'aside', 'content': 'invoice'",
                    "'cost_usd': 0.5, 'cost_basis': 'estimated', 'duration_ms': 20");
            record(
                    agents,
                    "llm_response",
                    "'node': 'draft', 'subgraph': 'billing', 'content': 'It is due.'",
                    "'cost_usd': 0.12345, 'duration_ms': 30");
            record(agents, "interrupt_raised", "'id': 'q', 'node': 'billing', 'value': 'Which account?'", "");
            execute(agents, "runs.release", "'id': 'r', 'invocation': 'r', 'status': 'paused'");

            open("");
            browser.await("Pay A-1");
            open("conversation?id=asked");
            browser.await("Waits for the application to answer its own interrupt");
            assertThat(browser.text())
                    .containsSubsequence(
                            "$0.12 + $0.50 estimated",
                            "Pay A-1",
                            "Internal call",
                            "triage",
                            "billing/draft",
                            "Which account?");
            assertThat(browser.eval("document.querySelectorAll('.internal .prose').length"))
                    .isEqualTo("0");
            browser.click("button", "Internal call");
            browser.awaitTrue("document.querySelector('.internal .prose')?.innerText === 'invoice'");
            browser.click("button", "Timing");
            browser.await("billing/draft Model");
            checkPage("graph", HEALTHY);

            open("overview?by=node");
            browser.await("Highest estimates");
            assertThat(browser.text()).containsSubsequence("billing/draft\t$0.12345", "triage\t$0.50 estimated");

            open("runs");
            browser.await("answer its own interrupt");
            browser.eval("document.querySelector('[aria-label=Scope]').focus()");
            browser.type("agent:pa");
            browser.click("button", "Hold");
            browser.await("Warning: agent:pa matches no run");
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }

    @Test
    void stopEndsTheRunningAndTheQueuedTurnWithoutAnError() throws IOException {
        session = "burst";
        try (var client = connect()) {
            AgentClient agents = client.agentLayer();
            send(agents, "r", "Pay A-1", "");
            open("conversation?id=burst");
            browser.await("running");
            send(agents, "next", "And A-2", ", 'on_running': 'queue'");
            browser.await("Starts when the earlier turns have ended");
            assertThat(browser.text()).containsSubsequence("Pay A-1", "running", "And A-2", "queued");

            browser.click("button", "Stop");
            browser.await("Stopped by dashboard");
            record(agents, "error", "'error': 'aborted', 'stopped': true", "");
            browser.await("A stop ended this call");

            browser.awaitTrue("!document.querySelector('.role-error, .chip.minus, .button.danger')");
            assertThat(browser.text()).containsSubsequence("Pay A-1", "stopped", "And A-2", "stopped");
            checkPage("stopped turns", HEALTHY);
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }
}
