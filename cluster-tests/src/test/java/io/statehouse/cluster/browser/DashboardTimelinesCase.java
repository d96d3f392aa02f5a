package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Json;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The dashboard shows an agent on another timeline, and that timeline's changes. */
class DashboardTimelinesCase extends BrowserCase {
    @BeforeAll
    void branch() {
        try (var client = connect()) {
            var main = client.inNamespace("shop");
            main.put("planner", "goal", Json.of("ship"));
            main.put("planner", "budget", Json.of(100));
            main.timelines().create("try");
            var there = main.onTimeline("try");
            there.put("planner", "goal", Json.of("rest"));
            there.put("planner", "budget", Json.of(50));
            there.timelines().create("again");
            main.put("planner", "goal", Json.of("run"));
        }
    }

    @Test
    void anAgentIsLookedAtOnEachTimelineInTurn() {
        open("agent?ns=shop&agent=planner&key=goal");
        browser.await("\"run\"");

        browser.press("t");
        browser.awaitTrue("location.search.includes('timeline=2')");
        browser.awaitSettled();
        browser.press("t");
        browser.awaitTrue("location.search.includes('timeline=1')");
        browser.await("\"rest\"");
        browser.awaitSettled();

        assertThat(command()).contains(" diff planner goal ", " --namespace shop --timeline try ");
        browser.eval("[...document.querySelectorAll('nav a')].find(link => link.textContent === 'Live').click()");
        browser.await("50");
        assertThat(browser.text()).doesNotContain("\"run\"");
        browser.press("t");
        browser.await("\"run\"");
        assertThat(browser.consoleMessages()).isEmpty();
    }

    @Test
    void aTimelineIsComparedWithItsParentByKeyboardAlone() {
        open("timelines?ns=shop");
        browser.await("Select a timeline");
        assertThat(browser.text()).contains("main up to 2", "try up to 5");

        browser.press("t");
        browser.await("main also changed it");
        browser.await("\"run\" \"rest\"");
        assertThat(command()).contains(" timeline compare try --namespace shop --timeline main ");
        browser.press("j");
        browser.await("100 50");

        browser.press("t");
        browser.await("again has no unmerged changes");
        assertThat(browser.consoleMessages()).isEmpty();
    }
}
