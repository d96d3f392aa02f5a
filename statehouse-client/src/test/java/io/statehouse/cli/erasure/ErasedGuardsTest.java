package io.statehouse.cli.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.statehouse.cli.command.CommandExit;
import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.TextMatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erasure of personal text in the records that guard side effects: tool calls, approvals and leases. */
class ErasedGuardsTest extends ErasureFixture {
    private static final String KEY = "send_invoice/" + SECRET;

    private Map<?, ?> claim(Map<String, ?> overrides) {
        Map<String, Object> params = new HashMap<>(
                Map.of("key", KEY, "tool", "send_invoice", "input", SECRET, "holder", "w", "ttl_ms", 600_000));
        params.putAll(overrides);
        return call("tools.claim", params);
    }

    private void finish(Map<?, ?> claim, String outcome) {
        call("tools.finish", Map.of("key", KEY, "token", token(claim), "outcome", outcome, "error", SECRET));
    }

    private static Object token(Map<?, ?> claim) {
        return Objects.requireNonNull(claim.get("token"));
    }

    private void forget(String session) {
        db.erasures().forget(session, "request", List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "succeeded", "failed", "ambiguous", "reconciled"})
    void forgottenCallKeepsNoTextAndDoesNotRunAgain(String state) {
        Map<?, ?> first = claim(Map.of("session", "chat", "holder", "worker of " + SECRET));
        agents.execute("tools.renew", Map.of("key", KEY, "token", token(first), "ttl_ms", 600_000));
        switch (state) {
            case "succeeded", "failed" -> finish(first, state);
            case "ambiguous", "reconciled" -> finish(first, "unknown");
            default -> {}
        }
        if (state.equals("reconciled")) {
            call("tools.reconcile", Map.of("key", KEY, "outcome", "succeeded", "by", SECRET));
        }

        forget("chat");

        assertThat(find(MARKER)).isEmpty();
        Map<?, ?> second = claim(Map.of("session", "other"));
        assertThat(second.get("token")).isNull();
        assertThat(second.get("status")).isEqualTo(state.equals("reconciled") ? "succeeded" : state);
        assertThat(find(MARKER)).isEmpty();
    }

    @Test
    void forgottenAmbiguousCallIsReconciledByItsListedKey() {
        finish(claim(Map.of("session", "chat")), "unknown");
        forget("chat");

        String listed = ok("tool", "list", "--status", "unknown", "--json");
        String key =
                (String) ((Map<?, ?>) Objects.requireNonNull(Json.parse(listed).toJava())).get("key");
        assertThat(key).startsWith("@erased:");
        ok("tool", "reconcile", Objects.requireNonNull(key), "--failed");

        Map<?, ?> again = claim(Map.of("attempts_max", 2));
        assertThat(again.get("token")).isNotNull();
        assertThat(again.get("key")).isEqualTo(KEY);
    }

    @Test
    void holderFinishesACallThatWasForgottenWhileRunning() {
        Map<?, ?> first = claim(Map.of("session", "chat"));
        forget("chat");

        agents.execute("tools.renew", Map.of("key", KEY, "token", token(first)));
        call("tools.finish", Map.of("key", KEY, "token", token(first), "outcome", "succeeded"));

        assertThat(claim(Map.of()).get("status")).isEqualTo("succeeded");
        assertThat(find(MARKER)).isEmpty();
    }

    @Test
    void allHeartbeatsOfALongCallAreErased() {
        Map<?, ?> first = claim(Map.of("session", "chat", "holder", SECRET));
        for (int renewal = 0; renewal < 10; renewal++) {
            agents.execute("tools.renew", Map.of("key", KEY, "token", token(first), "ttl_ms", 600_000));
        }

        forget("chat");

        assertThat(find(MARKER)).isEmpty();
    }

    @Test
    void forgettingSparesALaterCallOfAnotherSession() {
        finish(claim(Map.of("session", "chat", "holder", "first-worker")), "failed");
        finish(claim(Map.of("session", "other", "holder", "second-worker", "attempts_max", 2)), "succeeded");
        List<TextMatch> others = find("second-worker");

        forget("chat");

        assertThat(find("first-worker")).isEmpty();
        assertThat(find("second-worker")).hasSize(3).isEqualTo(others);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eraseFromRemovesTheKeyAndHolderOfACall(boolean isFinished) {
        Map<?, ?> first = claim(Map.of("holder", SECRET));
        if (isFinished) {
            finish(first, "succeeded");
        }

        assertThat(eraseFound().code()).isEqualTo(CommandExit.OK);

        assertThat(find(MARKER)).isEmpty();
        assertThat(claim(Map.of()).get("token")).isNull();
    }

    @Test
    void eraseFromRemovesAgentIdsSessionIdsAndApprovalIds() {
        db.put("user-" + SECRET, "profile", Json.of("1"));
        call("events.record", record("chat-" + SECRET, "first", "text"));
        call("events.record", record("other", "first", "text"));
        call("approval.request", Map.of("id", SECRET, "action", "send", "arguments", 1));
        call("approval.decide", Map.of("id", SECRET, "decision", "approved", "by", "ada"));

        assertThat(eraseFound().err()).contains("add --names");
        assertThat(eraseFound("--names").code()).isEqualTo(CommandExit.OK);

        assertThat(find(MARKER)).isEmpty();
        assertThat((List<?>) agents.query("events.list_sessions", Map.of()).toJava())
                .hasSize(1);
    }

    @Test
    void eraseFromNamesWhatItCannotEraseAndFails() {
        db.put("ada", "note", Json.of(SECRET));
        finish(claim(Map.of("tool", "send-" + SECRET)), "succeeded");
        call("lease.acquire", Map.of("resources", List.of("mailbox"), "holder", SECRET, "ttl_ms", 600_000));

        var run = eraseFound();

        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
        assertThat(run.err()).contains("@leases held/mailbox", "@tools ", "The text remains");
        assertThat(run.screen()).doesNotContain("✓", MARKER);
        assertThat(db.get("ada", "note").exists()).isFalse();
        assertThat(db.get("@leases", "held/mailbox").exists()).isTrue();
        assertThat(agents.tools("w").get(KEY).text()).contains("it was erased");
        assertThat(find(SECRET)).isNotEmpty().allMatch(match -> match.place().equals("protected"));
        assertThat(eraseFound().code()).isEqualTo(CommandExit.ERROR);
        assertThatThrownBy(find(SECRET).get(0)::target).hasMessageContaining("cannot be erased");
    }

    @Test
    void labelIsErasedThroughAVersionThatIsNotProtected() {
        db.commit(Commit.builder()
                .put("@budgets", "limit", Json.of(SECRET))
                .put("ada", "note", Json.of("1"))
                .label("note", SECRET)
                .build());

        assertThat(eraseFound("--accept-value-loss").code()).isEqualTo(CommandExit.ERROR);

        assertThat(find(SECRET)).extracting(TextMatch::agentId).containsExactly("@budgets");
        assertThat(db.get("ada", "note").exists()).isFalse();
    }

    @Test
    void labelsThatErasureKeepsAreReportedAsProtected() {
        call("events.record", record("chat", "first", "text"));

        assertThat(find("events.record")).extracting(TextMatch::place).containsExactly("protected");
    }

    @Test
    void sessionPreviewPointsToForget() {
        call("events.record", record("chat", "first", "text"));

        assertThat(ok("erase", "--session", "chat")).contains("checkpoints", "forget_thread");
        assertThat(ok("erase", "ada", "--all")).doesNotContain("forget");
    }
}
