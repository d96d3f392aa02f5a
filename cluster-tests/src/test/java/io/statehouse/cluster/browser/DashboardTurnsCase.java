package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Commit;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import io.statehouse.node.config.Setting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A turn's answer, timing, trace, scores and approval, and the memories that it wrote. */
class DashboardTurnsCase extends BrowserCase {
    @Override
    Map<Setting, String> settings() {
        return Map.of(Setting.HTTP_DASHBOARD_TRACE_URL, "https://traces.example/t?q=\"{trace_id}\"&org=1");
    }

    @Test
    void answersAreFormattedButCannotRunOrLoadAnything() throws IOException {
        String answer = """
            ## Your refund
            It is **approved** &amp; `<paid>`: see [our policy](https://shop.example/policy).

            3. Pack the teapot
               - [x] with its lid

            | Item | Price |
            |---|--:|
            | Teapot | $41 |

            [a](javascript:alert(1)) [b](JaVa&#83;cript:alert(1)) [c](data:text/html,x) [d](/ui/) [e][hidden] ![f](/pixel.png) %s

            [hidden]: vbscript:x

            <script>document.title = 'hit'</script>
            """.formatted(HOSTILE);
        try (var client = connect()) {
            new RecordedTurn(client.agentLayer(), "formatted", "r", "ada", "Is **this** paid?")
                    .answer(answer, "0.01")
                    .answer(">".repeat(1_900) + " deep", "0.01")
                    .end("completed");
        }
        open("conversation?id=formatted");
        browser.await("deep");

        assertThat(textsOf(".prose :is(strong, code, td, a)"))
                .containsExactly("approved", "<paid>", "our policy", "Teapot", "$41");
        assertThat(count(".prose ol[start=\"3\"] ul li")).isOne();
        assertThat(browser.text())
                .contains(
                        "Is **this** paid?",
                        "approved & <paid>",
                        "our policy (shop.example)",
                        "not loaded: f /pixel.png",
                        "[hidden]: vbscript:x",
                        "<script>",
                        HOSTILE);
        checkView("markdown");
    }

    @Test
    void turnShowsItsTimingAndTraceAndTakesAScore() throws IOException {
        try (var client = connect()) {
            AgentClient agents = client.agentLayer();
            new RecordedTurn(agents, "rated", "first", "ada", "Is it in stock?")
                    .askSubagent("Check the stock")
                    .call(HOSTILE, "ok")
                    .answer("No.", "0.01")
                    .end("completed");
            new RecordedTurn(agents, "rated", "second", "ada", "Thanks")
                    .answer("Bye.", "0.01")
                    .end("completed");
            open("conversation?id=rated");
            browser.click("button", "Timing");
            browser.await("Model small");
            assertThat(textsOf(".waterfall .cut")).containsExactly("Tool " + HOSTILE, "Model small");
            assertThat(textsOf(".waterfall .number")).containsExactly("20 ms", "40 ms");
            assertThat(textsOf(".role-user .role")).containsExactly("User", "Input to subagent", "User");
            assertThat(browser.eval("document.querySelector('.turn-end a').href"))
                    .isEqualTo("https://traces.example/t?q=%22" + RecordedTurn.TRACE + "%22&org=1");

            browser.click("button", "Good");
            browser.click("button", "Save rating");
            browser.await("rated good");
            browser.click("button", "Bad");
            submit("[aria-label=Comment]", HOSTILE);
            browser.await("rated bad");

            assertThat(textOf(".turn-end")).contains("by dashboard: " + HOSTILE).doesNotContain("rated good");
            assertThat(agents.query("runs.find", Map.of("score", Map.of("name", "thumbs", "max", 0)))
                            .text())
                    .contains("\"first\"")
                    .doesNotContain("\"second\"");
            browser.click("button", "Good");
            checkView("turn");
        }
    }

    @Test
    void approvalShowsTheUserTheLastMessagesAndATable() throws IOException {
        try (var client = connect()) {
            new RecordedTurn(client.agentLayer(), "asking", "r", HOSTILE, "It came in pieces " + HOSTILE)
                    .answer("I will **refund** it.", "0.01")
                    .requestApproval("""
                {"amount": 9007199254740993, "order": "410", "items": [{"name": "Teapot", "note": "%s\\u202e"}]}
                """.formatted(HOSTILE));
        }
        open("approvals");
        browser.await("It came in pieces " + HOSTILE);

        assertThat(textOf(".request"))
                .contains("for user " + HOSTILE, "I will refund it.", "your reason is sent to the model");
        assertThat(textOf(".arguments"))
                .contains("amount\t9007199254740993", "order\t\"410\"", "items › #1 › note\t" + HOSTILE + "\\u202e");
        checkView("approval");
    }

    @Test
    void memoryNamesItsWriterAndHidesBookkeeping() throws IOException {
        try (var client = connect()) {
            AgentClient agents = client.agentLayer();
            var key = new StateKey("memories", "store", "taste");
            client.commit(Commit.builder()
                    .id("remembering")
                    .put(key, Json.of("likes blue"))
                    .build());
            new RecordedTurn(agents, HOSTILE, "r", "ada", "I like blue")
                    .call("remember", "ok", "remembering")
                    .answer("Noted.", "0.01")
                    .end("completed");
            client.commit(Commit.builder()
                    .read(key, 1)
                    .put(new StateKey("memories", "@spending", "k"), Json.of(1))
                    .build());
            var read = Map.of("namespace", "memories", "agent_id", "store", "key", "taste", "version", 1);
            var event = Map.of("key", "k", "type", "llm_response", "payload", Map.of());
            agents.execute(
                    "events.record",
                    Map.of(
                            "session_id",
                            "reader",
                            "create",
                            Map.of(),
                            "reads",
                            List.of(read),
                            "events",
                            List.of(event)));
        }
        String written = "Written in conversation " + HOSTILE + ", by its call to remember";

        open("agent?ns=memories&agent=store&key=taste");
        browser.await(written);
        browser.await("reader\nconversation");
        assertThat(textOf(".why")).doesNotContain("@");
        checkView("memory");
        browser.click("a", "Conversations that read this");
        browser.await("1 conversation read version 1");
        browser.await(written);
        assertThat(browser.text()).doesNotContain("other commit");
        browser.click(".writer a", HOSTILE);
        browser.await("Why: Tool remember");

        try (var client = connect()) {
            client.erasures().erase("request", ErasureTarget.session(HOSTILE));
        }
        open("influence?ns=memories&agent=store&key=taste");
        browser.await("No recorded tool call is known to have written this version");
    }

    @Test
    void linksOpenTheStepThatReadOrWroteWhenStepsShareACommit() {
        try (var client = connect()) {
            client.commit(Commit.builder()
                    .id("noting")
                    .put(new StateKey("notes", "store", "size"), Json.of("large"))
                    .build());
            client.agentLayer().execute("events.record", Json.parse("""
                {"session_id": "shared", "create": {},
                 "reads": [{"namespace": "notes", "agent_id": "store", "key": "size", "version": 1}],
                 "events": [
                  {"key": "0", "type": "tool_result", "payload": {"call_id": "a", "name": "greet"}},
                  {"key": "1", "type": "tool_result", "payload": {"call_id": "b", "name": "note", "commits": ["noting"]}},
                  {"key": "2", "type": "tool_result", "payload": {"call_id": "c", "name": "recall",
                   "reads": [{"namespace": "notes", "agent": "store", "key": "size", "version": 1}]}},
                  {"key": "3", "type": "llm_response", "payload": {"content": "Large."}}]}
                """).toMap());
        }
        String influence = "influence?ns=notes&agent=store&key=size";

        assertThat(stepOpenedFrom(influence, ".writer a")).isEqualTo("Why: Tool note");
        assertThat(stepOpenedFrom(influence, ".row-conversation b")).isEqualTo("Why: Tool recall");
        assertThat(stepOpenedFrom("agent?ns=notes&agent=store&key=size", ".why a.node > :first-child"))
                .isEqualTo("Why: Tool recall");
    }

    private String stepOpenedFrom(String page, String link) {
        open(page);
        browser.click(link, "shared");
        browser.await("Why: ");
        return textOf(".explanation h2").strip();
    }
}
