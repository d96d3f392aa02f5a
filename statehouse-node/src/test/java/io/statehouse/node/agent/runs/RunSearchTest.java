package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Finding and scoring runs. */
class RunSearchTest extends ReviewFixture {
    @Test
    void sortsFinishedAndUnfinishedRunsAcrossDays() {
        spend("old", "99", user("ada")).release("completed");
        pass(DAY.multipliedBy(7));
        run("a", "9", 1).release("completed");
        run("b", "0.5", 8).release("paused");
        run("c", "10", 4);
        run("d", "0.25", 6).release("failed");
        run("e", "0", 2).release("completed");
        record("e", response("e", "20"));

        for (String filter : List.of("", user("ada"))) {
            assertThat(found(filter)).containsExactly("e", "d", "c", "b", "a");
            assertThat(found(filter, "'sort':'cost'")).containsExactly("e", "c", "a", "b", "d");
            assertThat(found(filter, "'sort':'duration'")).containsExactly("b", "d", "c", "e", "a");
        }
        assertThat(found("'status':'abandoned'")).containsExactly("c");
        assertThat(found("'status':'running'")).isEmpty();
        assertThat(found("'status':'failed'")).containsExactly("d");
        assertThat(found("'status':'completed'")).containsExactly("e", "a");
        assertThat(found("'until':'" + LocalDate.parse(today()).minusDays(7) + "'"))
                .containsExactly("old");
    }

    private Attempt run(String id, String cost, int seconds) {
        pass(DAY);
        Attempt run = start(id, id, user("ada"));
        pass(Duration.ofSeconds(seconds));
        record(id, response(id, cost));
        return run;
    }

    @Test
    void responsesThatRaceWithTheEndOfARunCountInItsRank() {
        spend("reference", "4.5").release("completed");
        for (int round = 0; round < 10; round++) {
            Attempt run = start("s" + round, "r");
            race(
                    6,
                    n -> n == 2
                            ? run.release("completed")
                            : record(run.session, response("r", "1")).has("sequences"));
        }

        assertThat(found("'sort':'cost'")).hasSize(11).endsWith("reference");
    }

    @Test
    void filtersByAgentLabelAndToolAndReadsOnlyTheRunsOfALabel() {
        spend("a", "1", "'labels':{'user':'ada','plan':'pro'}").release("completed");
        spend("b", "2", user("ada"), "'agent':'billing'");
        spend("c", "3", "'labels':{'user':'bo','plan':'pro'}");
        record("c", step("tool_called", "t/called", "c", "", "'tool_name':'pay'"));

        assertThat(found("'labels':{'user':'ada','plan':'pro'}")).containsExactly("a");
        assertThat(found("'agent':'billing'")).containsExactly("b");
        assertThat(found("'tool':'pay'")).containsExactly("c");
        assertThat(call("runs.find", object(user("bo"), "'sort':'cost'")).toText())
                .contains("\"scanned\":1,\"total\":3");
    }

    @Test
    void textMatchesTheMessagesOfOneRunIgnoringCase() {
        Attempt first = start("s", "r1");
        Attempt second = start("s", "r2");
        record("s", step("user_message", "u", "r1", message("Wo ist meine ÜBERWEISUNG (1+1)?"), ""));
        record("s", response("r2", "1", message("Hello")));
        first.release("completed");
        second.release("completed");

        assertThat(find("'text':'überweisung (1+1)'")).singleElement().satisfies(run -> {
            assertThat(run.text("id")).isEqualTo("r1");
            assertThat(run.text("input")).startsWith("Wo ist");
            assertThat(run.object("match").number("sequence")).isEqualTo(3);
        });
        assertThat(found("'text':'HELLO'")).containsExactly("r2");
        assertThat(found("'text':'parts'")).isEmpty();
    }

    @Test
    void textSearchResumesInsideALongRun() {
        start("s", "r");
        for (int n = 0; n < 9; n++) {
            record("s", response("r", "1", message("x".repeat(1_000_000))));
        }
        record("s", response("r", "1", message("needle" + "y".repeat(500))));

        assertThat(call("runs.find", "{'text':'needle'}").items("runs")).isEmpty();
        assertThat(find("'text':'needle'").getFirst().object("match").text("excerpt"))
                .isEqualTo("needle" + "y".repeat(80) + "…");
    }

    @Test
    void latestScoreOfEachAuthorCounts() {
        start("s", "r1").release("completed");
        start("s", "r2");
        String score = "'session_id':'s','name':'helpful','value':0";

        DocumentBuilder scored = call("txn-score", "runs.score", object(score, "'comment':'wrong'"));
        assertThat(call("txn-score", "runs.score", object(score, "'comment':'wrong'"))
                        .toText())
                .isEqualTo(scored.toText())
                .isEqualTo(object("'session_id':'s','run_id':'r2','sequence':3"));
        call("runs.score", object(score, "'run_id':'r1'"));
        call("runs.score", object(score, "'run_id':'r1','value':1"));
        call("runs.score", object(score, "'value':0.5,'author':'ada'"));

        assertThat(texts(payloads("s", "score"), "author")).containsExactly("agent", "agent", "agent", "ada");
        assertThat(found("'score':{'name':'helpful','max':0}")).containsExactly("r2");
        assertThat(found("'score':{'min':0.75}")).containsExactly("r1");
        assertThat(found("'score':{'name':'other'}")).isEmpty();
        assertThat(attempt("runs.score", object(score, "'run_id':'r3'"))).contains("run r3 not found");
        assertThat(attempt("runs.score", object(score, "'session_id':'t'"))).contains("session t not found");
    }

    @Test
    void sessionWithoutRunsCanBeScoredAndStaysFailed() {
        record("s", event("e", "error"));

        assertThat(call("runs.score", "{'session_id':'s','name':'n','value':-1}")
                        .has("run_id"))
                .isFalse();

        assertThat(attempt("events.get_session", "{'id':'s','summary':true}")).contains("\"failed\"");
    }
}
