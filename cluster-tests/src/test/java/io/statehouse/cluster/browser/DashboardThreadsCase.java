package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.ProjectRoot;
import io.statehouse.cluster.PythonScript;
import io.statehouse.cluster.Shell;
import io.statehouse.node.TestNode;
import io.statehouse.raft.Member;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.RocksStore;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Threads that only a saver or session adapter stored are shown as conversations. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DashboardThreadsCase extends BrowserCase {
    @Test
    @Order(1)
    void everyAdapterShowsRolesImagesAndToolCalls(@TempDir Path directory) throws Exception {
        new PythonScript("adapter_threads.py", node.address(), directory).close();

        for (String id : List.of("langgraph-plain", "langgraph-delta", "openai", "adk", "claude", "pydantic")) {
            open("");
            browser.awaitSettled();
            search(id);
            browser.await("Yes, you can book it.");

            assertThat(roles()).as(id).isEqualTo("User,Assistant,Tool,Assistant");
            assertThat(textOf(".turn.role-tool")).as(id).contains("check_seat", "\"seat\": \"7A\"", "free until noon");
            assertThat(browser.text())
                    .as(id)
                    .contains("Is this seat free?")
                    .doesNotContain("retracted", "Show earlier");
            browser.awaitTrue("document.querySelector('.turn img').naturalWidth === 1");
            assertThat(browser.consoleMessages()).as(id).isEmpty();
        }

        browser.click(".role-tool button", "Why?");
        browser.await("The request was not recorded");
        browser.awaitSettled();
        checkPage("thread", HEALTHY);
        browser.click("a", "Raw keys");
        browser.await("What this commit read");
        browser.click("a", "View as conversation");
        browser.await("Yes, you can book it.");

        open("");
        browser.awaitSettled();
        assertThat(count(".row-conversation")).isEqualTo(6);
        assertThat(browser.text()).contains("Google ADK · threads", "Is this seat free? [image]");
    }

    /** Prints how long each page takes to open. */
    @Test
    void longConversationsOpenWithTheirLastMessages(@TempDir Path directory) throws Exception {
        new PythonScript("long_threads.py", node.address(), directory).close();
        List<String> agents;
        try (var client = connect()) {
            agents = client.inNamespace("long").agents().stream()
                    .filter(agent -> agent.contains("long-"))
                    .toList();
        }
        assertThat(agents).hasSize(6);

        for (String agent : agents) {
            String path = "conversation?ns=long&agent=" + URLEncoder.encode(agent, StandardCharsets.UTF_8);
            // Pydantic AI's entries are not numbered, so the page also lists their keys.
            Opening.measure(this, agent, path).assertBounded(agent, agent.startsWith("log/") ? 160_000 : 60_000);
            assertShownFrom(1_941);
            assertThat(textOf(".facts")).contains("the last 60 steps");

            browser.click("button", "Show earlier steps");
            assertShownFrom(1_741);

            browser.click(".turn:first-child button", "Why?");
            browser.await("This covers only the last 1 step.");
            open(path + "&step=" + browser.eval("new URLSearchParams(location.search).get('step')"));
            assertShownFrom(1_721);
            assertThat(textOf(".turn[aria-current] .prose")).startsWith("1741.");
            assertThat(browser.consoleMessages()).as(agent).isEmpty();
        }
    }

    /** Waits until the transcript shows exactly the messages from this number to the last. */
    private void assertShownFrom(int first) {
        browser.awaitTrue("document.querySelectorAll('.turn').length >= " + (2_001 - first));
        assertThat(
                        browser.eval(
                                "[...document.querySelectorAll('.turn .prose')].map(one => one.firstChild.start ?? parseInt(one.textContent))"))
                .isEqualTo(IntStream.rangeClosed(first, 2_000)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(",")));
    }

    @Test
    void threadsOfTheLastReleaseAreListedAndRead(@TempDir Path directory) {
        Path archive = ProjectRoot.find().resolve("compatibility/format-2/stopped.tar.gz");
        Shell.run("tar", "-xzf", archive.toString(), "-C", directory.toString());
        var state = StateMachine.open(RocksStore.open(directory.resolve("state/db-1")), Limits.DEFAULT);
        var member = new Member("n1", "127.0.0.1:1", "127.0.0.1:1");
        try (var released =
                TestNode.start(Map.of(), SoloLog.open(member, state, Clock.systemUTC(), new SecureRandom()))) {
            assertThread(
                    released, "langgraph", "trip/1", "User,Assistant", "seat 7A is free", "paused at an interrupt");
            assertThread(released, "langgraph", "large", "User,Assistant", "Show all 1,100,000 characters");
            assertThread(released, "langgraph-js", "trip/1", "User,User", "a seat for Zoë", "seat 7A is free");
            assertThread(released, "openai-agents", "user/7", "User,Assistant", "a seat for Zoë", "7A");
            assertThread(released, "openai-agents-js", "user/7", "User", "a seat for Zoë");
            assertThread(released, "google-adk", "s1", "User,User", "hello", "again");
            assertThread(released, "claude-agent", "s1", "User,Assistant", "No content");
            assertThread(released, "pydantic-ai", "trip", "User,Assistant", "a seat for Zoë", "7A");
        }
    }

    private void assertThread(TestNode released, String namespace, String id, String roles, String... texts) {
        open(released, "?in=" + namespace);
        browser.click(".row-conversation b", id);
        browser.awaitTrue("document.querySelector('.turn') !== null");

        assertThat(roles()).as(namespace).isEqualTo(roles);
        assertThat(textOf(".transcript")).as(namespace).contains(texts).doesNotContain("retracted", "Show earlier");
        assertThat(browser.consoleMessages()).as(namespace).isEmpty();
    }

    private String roles() {
        return browser.eval("[...document.querySelectorAll('.turn .role')].map(role => role.innerText).join()");
    }
}
