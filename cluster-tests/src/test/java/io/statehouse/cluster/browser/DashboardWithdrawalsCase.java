package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The dashboard shows the approvals that the server withdraws, and sessions that start again after a purge. */
class DashboardWithdrawalsCase extends BrowserCase {
    private static void say(AgentClient agents, String run, String text) {
        var start = Map.of("agent", "support", "labels", Map.of("user", "ada"), "worker", run, "lease_ms", 600_000);
        agents.execute(
                "events.record",
                Map.of(
                        "session_id", "chat",
                        "create", Map.of(),
                        "events",
                                List.of(Map.of("key", run, "type", "user_message", "payload", Map.of("content", text))),
                        "run", Map.of("id", run, "invocation", run, "start", start)));
    }

    private static void requestRefund(AgentClient agents, String run, int amount) {
        String request = """
            {"session_id": "chat", "run": {"id": "%s", "invocation": "%1$s"}, "agent": "support", "step": "tool/d/0",
             "call_id": "c", "tool": "refund", "holder": "h", "id": "refund@1", "input": {"amount": %d},
             "digest": "%2$d", "given": "%2$d", "approval": true, "approval_ttl_ms": 3600000, "claim_ms": 1000,
             "keep_ms": 1000, "settle_after_ms": 0, "can_reconcile": false}
            """.formatted(run, amount);
        agents.execute("guard.begin", Json.parse(request).toMap());
    }

    @Test
    void secondApprovalOfACallCanBeDecidedAndAWithdrawnOneShowsWhy() {
        try (var connection = connect()) {
            AgentClient agents = connection.inNamespace("withdrawn").agentLayer();
            say(agents, "r1", "Refund me");
            requestRefund(agents, "r1", 410);
            requestRefund(agents, "r1", 411);
            open("conversation?ns=withdrawn&id=chat");
            browser.await("needs approval");
            assertThat(textOf(".request")).contains("amount\t411", "for user ada");

            agents.execute("approval.decide", Map.of("id", "refund@1~2", "decision", "approved", "by", "dana"));
            agents.execute(
                    "runs.release", Map.of("session_id", "chat", "id", "r1", "invocation", "r1", "status", "paused"));
            say(agents, "r2", "Any news?");

            browser.await("The approval was withdrawn: a new message superseded its run");
            open("approvals?ns=withdrawn&id=refund%401~2");
            browser.await("Approved by dana, then withdrawn");
            assertThat(textOf(".request"))
                    .contains("a new message superseded its run")
                    .doesNotContain("ejected");
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }

    @Test
    void restartedSessionShowsOnlyItsNewEvents() {
        try (var connection = connect()) {
            AgentClient agents = connection.inNamespace("restarted").agentLayer();
            say(agents, "r1", "Long ago");
            agents.execute("events.delete_session", Map.of("id", "chat", "purge", true));
            say(agents, "r2", "Back again");

            open("conversation?ns=restarted&id=chat");
            browser.await("Back again");
            assertThat(browser.text()).doesNotContain("Long ago", "earlier");
            open("session?ns=restarted&id=chat");
            browser.await("1 event");
            assertThat(browser.consoleMessages()).isEmpty();
        }
    }
}
