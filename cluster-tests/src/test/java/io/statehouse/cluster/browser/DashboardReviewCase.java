package io.statehouse.cluster.browser;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.AgentClient;
import io.statehouse.client.Budgets;
import io.statehouse.client.Json;
import io.statehouse.client.Spend;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The weekly review: the overview, finding runs, default budgets and the reports of reruns. */
class DashboardReviewCase extends BrowserCase {
    /** Makes each page of a search one run long, and holds back the later pages until {@code release()}. */
    private static final String SLOW_SEARCH = """
        (() => {
          const real = window.fetch;
          const held = new Promise(done => { window.release = done; });
          window.fetch = async (address, how) => {
            if (!String(how.body).includes("runs.find")) return real(address, how);
            window.searching = how.signal;
            if (how.body.includes('"cursor"')) await held;
            return real(address, { ...how, body: how.body.replace('"limit":50', '"limit":1') });
          };
        })()
        """;

    /** Counts the charts that have a pixel in the first group's color. */
    private static final String CHARTS_WITH_BARS = """
        [...document.querySelectorAll("canvas")].filter(canvas => {
          const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
          const [r, g, b] = getComputedStyle(document.querySelector(".legend i")).backgroundColor.match(/\\d+/g).map(Number);
          return data.some((value, at) => at % 4 === 0 && value === r && data[at + 1] === g && data[at + 2] === b);
        }).length
        """;

    private static final String HAS_CHART_LIBRARY =
            "performance.getEntriesByType('resource').some(one => one.name.includes('uPlot'))";
    private static final String FOUND = ".row-conversation b";

    @BeforeAll
    void converse() {
        try (var client = connect()) {
            AgentClient agents = client.agentLayer();
            var slowest = new RecordedTurn(agents, "slow", "r", "ada", "Where is my order?");
            new RecordedTurn(agents, "dear", "r", "ada", "Refund my order")
                    .call("refund", "error")
                    .answer("The teapot (blue) is sold out.", "1200.5")
                    .end("failed");
            new RecordedTurn(agents, "odd", "r", HOSTILE, "An order " + HOSTILE)
                    .call(HOSTILE, "ok")
                    .answer("No.", "0.2")
                    .end("completed");
            slowest.answer("On its way.", "0.0031").end("completed");
            agents.execute("runs.score", Map.of("session_id", "odd", "name", "thumbs", "value", 0));
            agents.execute("runs.score", Map.of("session_id", "slow", "name", "thumbs", "value", 1));
        }
    }

    @Test
    void overviewShowsExactTotalsAndLeadsToTheRunsOfAGroup() throws Exception {
        open("");
        browser.click("nav summary", "Review");
        checkView("menu");
        assertThat(browser.eval(HAS_CHART_LIBRARY)).isEqualTo("false");
        browser.click("nav a", "Overview");
        browser.await("By agent");
        assertThat(textOf(".figures")).contains("$1,200.70\n", "3,000", "1 failed run");

        choose("Group by", "tool");
        browser.await("Calls per day");
        assertThat(textsOf(".legend li")).containsExactlyInAnyOrder("refund", HOSTILE);
        choose("Group by", "model");
        browser.await("small\t$1,200.7031\t3\t3,000\t0");
        choose("Group by", "label:user");
        browser.await("ada\t$1,200.5031\t2\t3\t2,000\t1");
        browser.awaitTrue(CHARTS_WITH_BARS + " === 4");
        checkView("overview");
        assertThat(runInShell(command())).contains("$1,200.5031", "$1,200.7031");

        choose("Show", HOSTILE);
        browser.awaitTrue("document.querySelector('.figures b').innerText === '$0.20'");
        choose("Show", "");
        browser.click(".sums a", "ada");
        browser.await("2 runs");
        assertThat(textsOf(FOUND)).containsExactly("dear", "slow");
        assertThat(runInShell(command())).containsSubsequence("dear", "slow").doesNotContain("odd");
    }

    @Test
    void runsAreSortedAndFilteredByTheUrl() throws IOException {
        assertThat(find("sort=duration")).startsWith("slow");
        assertThat(find("status=failed")).containsExactly("dear");
        assertThat(find("tool=refund&label=ada")).containsExactly("dear");
        assertThat(find("until=2020-01-01")).isEmpty();
        assertThat(find("sort=cost")).containsExactly("dear", "odd", "slow");
        checkView("find");

        choose("Score", "thumbs=0");
        browser.await("1 run\n");
        assertThat(textOf(".results")).contains("rated bad", "An order " + HOSTILE);
        assertThat(browser.eval("location.search")).isEqualTo("?sort=cost&score=thumbs%3D0");

        assertThat(find("text=TEAPOT+(b")).containsExactly("dear");
        assertThat(textOf("mark")).isEqualTo("teapot (b");
        browser.click(FOUND, "dear");
        browser.await("Refund my order");
    }

    @Test
    void textSearchShowsProgressAndCanBeStoppedAndContinued() throws IOException {
        find("");
        browser.eval(SLOW_SEARCH);
        submit("[name=text]", "order");
        browser.await("1 of 3 searched");
        browser.eval("document.querySelector('.results header button').click()");
        browser.await("Stopped with 1 run");
        assertThat(browser.eval("searching.aborted")).isEqualTo("true");
        checkView("stopped search");

        browser.eval("release()");
        browser.click("button", "Continue");
        browser.await("3 runs");
        assertThat(textsOf(FOUND)).containsExactly("odd", "dear", "slow");
    }

    @Test
    void defaultBudgetIsListedOnceAndAUserCanBeLookedUp() throws IOException {
        try (var client = connect()) {
            client.agentLayer().budgets().set("label:user=*", Budgets.Period.DAY, Spend.NONE.money("5"));
        }
        open("budgets");
        browser.await("$5.00 each");
        assertThat(count("meter")).isZero();
        submit("[name=account]", HOSTILE);
        browser.await("from the default");
        assertThat(browser.text()).contains("each user", "label:user=" + HOSTILE, "$0.00 of $5.00");
        checkView("default budget");
    }

    @Test
    void rerunReportSummarizesAndComparesItsDifferences() throws IOException {
        String call = "{\"tool\": \"refund\", \"arguments\": {\"order\": \"A-7\", \"amount\": %d}, \"turn\": 0}";
        saveRerun(0, "slow", "{\"status\": \"same\"}");
        saveRerun(
                1,
                "odd",
                "{\"status\": \"error\", \"detail\": \"%s\", \"now\": 7, \"differences\": [null]}".formatted(HOSTILE));
        saveRerun(2, "dear", """
            {"status": "different", "findings": ["called refund with a different amount"], "is_stopped": true,
             "inputs": ["Refund %s"], "recorded": {"calls": [%s], "answers": ["I refunded **$41**. %1$s"], "cost_usd": 0.012},
             "now": {"calls": [%s], "answers": [null], "cost_usd": 0.008},
             "differences": [{"kind": "changed", "is_guarded": true, "fields": ["amount"], "recorded": %2$s, "now": %3$s}]}
            """.formatted(HOSTILE, call.formatted(41), call.formatted(20)));

        open("reruns");
        browser.await("1 acted differently");
        checkView("reruns");
        browser.click(FOUND, HOSTILE);
        browser.await("2 results");
        assertThat(textsOf(".comparison h2")).containsExactly("dear", "odd");
        assertThat(textsOf(".side mark")).containsExactly("41", "20");
        checkView("rerun");
        browser.click("a", "1 of 3 conversations called refund with a different amount");
        browser.await("1 result\n");
        browser.click("button", "All");
        browser.await("3 results");
    }

    private void saveRerun(int number, String session, String result) {
        try (var client = connect()) {
            client.agentLayer()
                    .execute(
                            "reruns.save",
                            Json.parse("""
                {"report": {"id": "019b0000-0000-7000-8000-000000000000", "name": "%s", "model": "live", "conversations": 3,
                  "repeats": 1, "counts": {"same": 1, "different": 1, "error": 1}, "cost_usd": 1.25},
                 "entry": {"number": %d, "session_id": "%s", "event_key": "r/0", "result": %s}}
                """.formatted(HOSTILE, number, session, result))
                                    .toMap());
        }
    }

    private List<String> find(String query) {
        open("find?" + query);
        browser.awaitSettled();
        assertThat(count(".trouble")).as(browser.text()).isZero();
        return textsOf(FOUND);
    }

    private void choose(String label, String value) {
        browser.eval("""
            Object.assign([...document.querySelectorAll(".labeled")].find(one => one.firstChild.innerText === "%s").control,
              { value: "%s" }).dispatchEvent(new Event("change"))
            """.formatted(label, value));
    }
}
