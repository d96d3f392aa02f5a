package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Commit;
import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import io.statehouse.cluster.Await;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The dashboard pages back through all commits of a namespace, even if most of them are hidden. */
class DashboardCommitsCase extends BrowserCase {
    private static final String EARLIER = button("Earlier");

    private static String button(String text) {
        return "[...document.querySelectorAll('button')].find(button => button.textContent === '" + text + "')";
    }

    /** Commits values one by one, and returns the number of the last commit. */
    private long commit(String namespace, String agent, String key, int count) {
        long last = 0;
        try (var client = connect()) {
            for (int i = 1; i <= count; i++) {
                var put = Commit.builder().put(new StateKey(namespace, agent, key + i), Json.of(i));
                last = client.commit(put.build()).commitTs();
            }
        }
        return last;
    }

    @Test
    void earlierCommitsFollowWithoutAGap() {
        commit("long", "ada", "step-", 250);

        open("live?ns=long");
        browser.await("step-250");
        browser.eval(EARLIER + ".click()");
        browser.await("step-150");
        assertThat(browser.text()).doesNotContain("step-151");
        browser.eval(EARLIER + ".click()");
        browser.await("step-50");
        assertThat(browser.eval(EARLIER + ".disabled")).isEqualTo("true");

        browser.eval("history.back()");
        browser.await("step-150");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void whatWasCommittedUntilATimeIsFoundFromEveryPage() {
        long last = commit("found", "ada", "step-", 3);

        open("agents?ns=found");
        browser.await("ada");
        browser.press("/");
        browser.type("2999-01-01");
        browser.press("Enter");

        browser.awaitTrue("location.search.includes('until=" + last + "')");
        browser.await("step-3");
    }

    @Test
    void momentsAreComparedWithoutAMouseAndLeftWithOne() {
        long first;
        try (var client = connect()) {
            first = client.put("eve", "plan", Json.of(1)).commitTs();
            client.put("eve", "plan", Json.of(2));
            client.put("eve", "plan", Json.of(3));
        }

        open("agent?agent=eve&key=plan&at=" + first);
        browser.awaitSettled();
        browser.press("m");
        browser.awaitTrue("location.search.includes('from=" + first + "')");
        browser.press("n");
        browser.await("v1 → v3");

        browser.eval(button("Back to now") + ".click()");
        browser.awaitTrue("!location.search.includes('from=')");
    }

    /** At that time, the agent's state is that of its last earlier commit. */
    @Test
    void aMomentBeforeAllBarsOfAPartOfTimeIsFound() {
        long before;
        String span;
        try (var client = connect()) {
            var first = client.put("fay", "plan", Json.of("walk"));
            Await.pause(Duration.ofMillis(200));
            var second = client.put("fay", "plan", Json.of("run"));
            before = first.commitTs();
            span = (first.committedAt().toEpochMilli() + 1)
                    + "-"
                    + (second.committedAt().toEpochMilli() + 100);
        }

        open("agent?agent=fay&span=" + span);
        browser.awaitTrue("document.querySelector('.rail .bar') !== null");
        browser.awaitSettled();
        int left = placeOfRail("left");
        browser.drag(left + 30, left + 10, placeOfRail("top") + 40, 3);

        browser.awaitTrue("new URLSearchParams(location.search).get('at') === '" + before + "'");
        browser.await("walk");
    }

    @Test
    void whatIsComparedWithAMomentOffTheRailEndsWithTheRail() {
        String query;
        try (var client = connect()) {
            var first = client.put("ivy", "plan", Json.of("walk"));
            Await.pause(Duration.ofMillis(200));
            long then = client.put("ivy", "plan", Json.of("run")).committedAt().toEpochMilli();
            query = "&from=" + first.commitTs() + "&span=" + (then - 1) + "-" + (then + 100);
        }

        open("agent?agent=ivy" + query);
        browser.awaitTrue("document.querySelector('.rail .between') !== null");
        browser.awaitSettled();

        assertThat(browser.eval("document.elementFromPoint(4, " + (placeOfRail("top") + 40) + ").closest('.rail')"))
                .as("what lies left of the card")
                .isEqualTo("null");
    }

    private int placeOfRail(String side) {
        return Integer.parseInt(
                browser.eval("Math.round(document.querySelector('.rail').getBoundingClientRect()." + side + ")"));
    }

    @Test
    void aCopiedLinkShowsTheSameWhenTheAgentHasGoneOn() {
        try (var client = connect()) {
            client.put("hal", "plan", Json.of("walk"));
            open("agent?agent=hal&view=value");
            browser.await("walk");
            browser.awaitSettled();
            String link = copiedBy(".head > .button");
            client.put("hal", "plan", Json.of("fly"));

            browser.open(link);
            browser.await("walk");
            browser.awaitSettled();
            assertThat(browser.text()).doesNotContain("fly");
        }
    }

    @Test
    void whatHasExpiredIsNotCalledDeleted() {
        try (var client = connect()) {
            var code = Commit.builder().put(StateKey.of("gus", "code"), Json.of(7), Duration.ofMillis(1));
            client.commit(code.build());
            Await.until(
                    "it has expired",
                    Browser.TIMEOUT,
                    () -> client.history().versions("gus", "code").toList().size() == 2);
        }

        open("agent?agent=gus&key=code&view=versions");
        browser.awaitTrue("document.querySelector('.versions')?.innerText.includes('expired')");
        browser.await("expired by its TTL");
    }

    @Test
    void theVersionsOfEachKeyBeginWithItsNewest() {
        try (var client = connect()) {
            for (int i = 1; i <= 60; i++) {
                client.put("bob", "often", Json.of(i));
            }
            for (int i = 1; i <= 12; i++) {
                client.put("bob", "seldom", Json.of(i));
            }
        }
        String versions = "document.querySelector('.versions')?.innerText";

        open("agent?agent=bob&key=often&view=versions");
        browser.awaitTrue(versions + ".includes('v60')");
        browser.eval(button("Older") + ".click()");
        browser.awaitTrue(versions + ".includes('v1\\t')");
        browser.press("j");
        browser.awaitTrue("location.search.includes('key=seldom')");
        browser.awaitSettled();

        assertThat(browser.eval(versions)).contains("v12");
    }

    @Test
    void whatIsNotShownHidesNothingThatIs() {
        commit("desk", "ada", "plan-", 1);
        long last = commit("desk", "@notes", "note-", 150);

        open("live?ns=desk");
        browser.await("plan-1");
        open("live?ns=desk&prefix=plan&kind=put&until=" + last);
        browser.await("plan-1");

        assertThat(browser.text())
                .doesNotContain("note-")
                .contains("replay --all-agents --prefix plan --kind put --end-ts " + last);
    }

    @Test
    void whatIsKeptForAgentsIsFoundWhereTheyHaveNothingElse() {
        commit("kept", "@notes", "note-", 1);

        open("agents?ns=kept");
        browser.await("has only system agents");
        browser.eval("document.querySelector('.empty input').click()");
        browser.await("@notes");
        assertThat(command()).contains(" agents --all --namespace kept ");
    }

    @Test
    void theVersionsOfAPastMomentAreThoseUntilThen() {
        long second;
        try (var client = connect()) {
            client.put("dora", "plan", Json.of("walk"));
            second = client.put("dora", "plan", Json.of("run")).commitTs();
            client.put("dora", "plan", Json.of("fly"));
        }
        String versions = "document.querySelector('.versions')?.innerText";

        open("agent?agent=dora&key=plan&view=versions&at=" + second);
        browser.awaitTrue(versions + ".includes('run')");
        assertThat(browser.eval(versions)).contains("walk").doesNotContain("fly");
        assertThat(command()).contains(" history dora plan --at " + second + " ");

        browser.press("n");
        browser.awaitTrue(versions + ".includes('fly')");
    }

    /** The dashboard has no restore action, so it offers the command. */
    @Test
    void anOlderVersionIsRestoredByTheCommandThatIsCopiedBesideIt() throws Exception {
        try (var client = connect()) {
            client.put("cleo", "plan", Json.of("walk"));
            var far = Commit.builder().put("cleo", "plan", Json.of("fly far ".repeat(20)));
            client.commit(far.actor("travel-agent").label("step", "decision").build());

            open("agent?agent=cleo&key=plan&view=versions");
            browser.awaitTrue("document.querySelectorAll('.versions tr').length === 2");
            // Commands include this node's address once the page has loaded it.
            browser.awaitTrue("document.querySelector('footer code').title.includes(' --address ')");
            assertThat(browser.eval("document.querySelectorAll('.versions .button').length"))
                    .as("the newest one is there already")
                    .isEqualTo("1");
            assertThat(browser.eval(
                            "document.querySelector('.versions .button').getBoundingClientRect().right < innerWidth"))
                    .as("a long value leaves room for the button")
                    .isEqualTo("true");

            String command = copiedBy(".versions .button");
            assertThat(command).startsWith("statehousectl revert cleo plan --to-version 1 --namespace default ");
            assertThat(runInShell(command)).contains("1 key changed");
            assertThat(client.get("cleo", "plan").value()).isEqualTo(Json.of("walk"));
        }
    }

    /** Restoring could make a used approval usable again. */
    @Test
    void whatIsKeptForAgentsIsNotOfferedToBeRestored() {
        try (var client = connect()) {
            client.put("@notes", "note", Json.of(1));
            client.put("@notes", "note", Json.of(2));
        }

        open("agent?agent=@notes&key=note&view=versions");
        browser.awaitTrue("document.querySelectorAll('.versions tr').length === 2");

        assertThat(browser.eval("document.querySelectorAll('.versions .button').length"))
                .isEqualTo("0");
    }
}
