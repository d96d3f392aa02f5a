package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The dashboard shows the events, cost and errors of sessions of any length. */
class DashboardSessionsCase extends BrowserCase {
    private static final int IMPORTED_AT_ONCE = 150;

    /** Records the first sequence number of each events.read request. */
    private static final String NOTE_READS = """
        (() => {
          const real = window.fetch;
          window.reads = [];
          window.fetch = (address, how) => {
            if (String(how.body).includes("events.read")) reads.push(JSON.parse(how.body).params.from_seq);
            return real(address, how);
          };
        })()
        """;

    @Test
    void aSessionOfEventsIsShownUnderTheIdThatTheStoreGaveIt() {
        String id;
        try (var client = connect()) {
            var agents = client.agentLayer();
            var session = agents.execute("events.create_session", Map.of("name", "chat"));
            id = String.valueOf(session.toMap().get("id"));
            agents.execute("events.append", Map.of("session_id", id, "type", "user_message", "payload", "find it"));
        }

        open("session?id=" + id);
        browser.await("find it");
    }

    @Test
    void searchOpensWhatTheIdBelongsTo() {
        String transaction;
        try (var client = connect()) {
            var agents = client.inNamespace("elsewhere").agentLayer();
            agents.execute("events.create_session", Map.of("id", "ticket-7"));
            agents.execute(
                    "events.append", Map.of("session_id", "ticket-7", "type", "user_message", "payload", "oats"));
            transaction = client.put("ada", "plan", Json.of(1)).transactionId();
        }
        Map.of("ticket-7", "oats", transaction, "Writes", "nothing", "No conversation matches")
                .forEach((id, text) -> {
                    open("cluster");
                    browser.awaitSettled();
                    search(id);
                    browser.await(text);
                });
    }

    @Test
    void continuedSessionMovesToTheTopOfTheHomePage() {
        try (var client = connect()) {
            var agents = client.inNamespace("busy").agentLayer();
            for (int number = 0; number < 40; number++) {
                agents.execute("events.create_session", Map.of("id", "chat-" + number));
            }
            agents.execute("events.append", Map.of("session_id", "chat-0", "type", "user_message", "payload", "again"));
        }
        open("?in=busy");
        browser.awaitSettled();
        assertThat(textOf(".row-conversation")).contains("chat-0", "again");

        browser.click("button", "Show more");
        browser.awaitTrue("document.querySelectorAll('.row-conversation').length === 40");
    }

    @Test
    void messagesWrapOnAPhone() {
        try (var client = connect()) {
            var agents = client.inNamespace("phone").agentLayer();
            agents.execute("events.create_session", Map.of("id", "chat"));
            String text = "The teapot from my order arrived with a cracked lid. Can I get my money back?";
            agents.execute("events.append", Map.of("session_id", "chat", "type", "user_message", "payload", text));
        }
        browser.show(390, 800, "light");
        try {
            open("session?ns=phone&id=chat");
            browser.await("teapot");
            assertThat(browser.eval(
                            "(text => text.scrollWidth <= text.clientWidth && text.scrollHeight <= text.clientHeight)"
                                    + "(document.querySelector('.what'))"))
                    .isEqualTo("true");
        } finally {
            browser.show(1280, 800, "light");
        }
    }

    @Test
    void aSessionThatIsUnknownIsNotShownAsTheOneBeforeIt() {
        try (var client = connect()) {
            var agents = client.agentLayer();
            agents.execute("events.create_session", Map.of("id", "paid"));
            var tokens = Map.of("tokens_out", 7);
            agents.execute(
                    "events.append",
                    Map.of("session_id", "paid", "type", "llm_response", "payload", "rye", "metadata", tokens));
        }
        open("session?id=paid");
        browser.await("rye");
        browser.eval("(history.pushState(null, '', '?id=unpaid'), dispatchEvent(new PopStateEvent('popstate')))");

        browser.awaitTrue("document.querySelector('.trouble')?.innerText.includes('unpaid') === true");
        assertThat(browser.text()).doesNotContain("rye");
    }

    @Test
    void ofASessionThatGoesOnOnlyNewEventsAreRead() {
        try (var client = connect()) {
            var agents = client.agentLayer();
            agents.execute("events.create_session", Map.of("id", "errand"));
            agents.execute("events.append", Map.of("session_id", "errand", "type", "user_message", "payload", "bread"));
            open("session?id=errand");
            browser.await("bread");

            browser.eval(NOTE_READS);
            agents.execute("events.append", Map.of("session_id", "errand", "type", "user_message", "payload", "milk"));
            browser.await("milk");
        }
        assertThat(browser.eval("reads.join()"))
                .as("the first that was asked for")
                .isEqualTo("2");
        assertThat(browser.text()).contains("bread");
    }

    @Test
    void ofALongSessionTheNewestEventsAreShownAndLeadToAllOthers() {
        try (var client = connect()) {
            imported(client.agentLayer(), "marathon", 67 * IMPORTED_AT_ONCE);
        }

        open("session?id=marathon");
        browser.await("from event 10,001 on");
        browser.await("step 10001");
        browser.eval("[...document.querySelectorAll('button')].find(one => one.textContent === 'Earlier').click()");
        browser.await("step 9999");
        assertThat(browser.eval("location.search")).contains("event=10000");

        open("session?id=marathon&event=7");
        browser.await("step 7");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    private static void imported(AgentClient agents, String id, int count) {
        String time = "2026-11-21T10:00:00Z";
        for (int first = 1; first <= count; first += IMPORTED_AT_ONCE) {
            List<Object> events = new ArrayList<>();
            for (int number = first; number < first + IMPORTED_AT_ONCE; number++) {
                events.add(Map.of(
                        "sequence_number", number, "type", "custom", "payload", "step " + number, "timestamp", time));
            }
            agents.execute("events.import", Map.of("session", Map.of("id", id, "created_at", time), "events", events));
        }
    }

    @Test
    void anEventSaysWhatWasSpentUntilThen() {
        try (var client = connect()) {
            var agents = client.agentLayer();
            agents.execute("events.create_session", Map.of("id", "metered"));
            var uncounted = Map.of("tokens_in", 9, "cost_usd", 9);
            agents.execute(
                    "events.append", Map.of("session_id", "metered", "type", "tool_called", "metadata", uncounted));
            for (String cost : List.of("0.1", "0.2", "0.4")) {
                var used = Map.of("tokens_in", 500, "tokens_out", 7, "cost_usd", Json.parse(cost));
                agents.execute(
                        "events.append",
                        Map.of("session_id", "metered", "type", "llm_response", "payload", "rye", "metadata", used));
            }
        }

        open("session?id=metered&event=3");
        browser.await("Payload");
        assertThat(browser.eval("document.querySelector('.detail').innerText")).contains("1,014 tokens, $0.30\n");
    }

    @Test
    void theListSaysWhatASessionCostAndWhatFailed() {
        try (var client = connect()) {
            var agents = client.inNamespace("spent").agentLayer();
            for (String id : List.of("free", "dear")) {
                agents.execute("events.create_session", Map.of("id", id));
                agents.execute("events.append", Map.of("session_id", id, "type", "error", "payload", "sold out"));
            }
            var answer = Map.of("session_id", "free", "type", "llm_response", "payload", "rye");
            agents.execute("events.append", answer);
            var cost = Map.of("cost_usd", Json.parse("0.018"));
            agents.execute(
                    "events.append",
                    Map.of("session_id", "dear", "type", "llm_response", "payload", "rye", "metadata", cost));
        }

        open("sessions?ns=spent");
        browser.awaitTrue("document.querySelectorAll('.row-agent .chip.minus').length === 2");
        browser.await("$0.018");
        assertThat(browser.text()).as("what cost nothing").doesNotContain("events0");
        browser.press("j");
        browser.awaitTrue("document.activeElement.dataset.index === '0'");
    }
}
