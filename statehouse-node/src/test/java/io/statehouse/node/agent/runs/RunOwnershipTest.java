package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Starting, acquiring, fencing and releasing runs. */
class RunOwnershipTest extends RunFixture {
    @Test
    void firstEventsStartTheRunWithItsLabelsContextAndInput() {
        Attempt run = new Attempt("s", "r1");
        String message = "'events':[{'key':'x','type':'llm_request','payload':{'run':'r1','aside':true}},"
                + "{'key':'u','type':'user_message','payload':{'run':'r1','message':{'role':'user'}}},";
        call(
                "events.record",
                run.starting(user("ada"), "'context':{'plan':'pro'},'version':'7'")
                        .replace("'events':[", message));

        DocumentBuilder info = call("runs.get", "{'session_id':'s','id':'r1'}");

        assertThat(info.toText().replace('"', '\''))
                .contains(
                        "'status':'running','labels':{'user':'ada'},'context':{'plan':'pro'},'version':'7','attempt':1")
                .contains("'owner':'" + run.worker + "'", "'input':[{'role':'user'}]");
    }

    @Test
    void repeatedStartChangesNothing() {
        Attempt run = start("s", "r1");

        assertThat(call("events.record", run.starting()).toText())
                .isEqualTo("{\"sequences\":[null],\"event_count\":1}");
        assertThat(items(call("runs.list", "{'session_id':'s'}"), "runs")).hasSize(1);
    }

    @Test
    void sameMessageWaitsForTheOwnerAndContinuesItsRunOnceTheLeaseHasExpired() {
        Attempt first = start("s", "r1", "'context':7");
        Attempt second = new Attempt("s", "r2");
        assertThat(attempt("events.record", second.starting("'input':'r1'"))).contains("run_exists");
        assertThat(verdict(second.acquire("new", "'input':'r1'"))).isEqualTo("wait");

        pass(LEASE);
        assertThat(first.status()).isEqualTo("abandoned");
        assertThat(call("events.get_session", "{'id':'s','summary':true}")
                        .object("summary")
                        .text("status"))
                .isEqualTo("failed");
        DocumentBuilder acquired = second.acquire("new", "'input':'r1'");

        assertThat(verdict(acquired)).isEqualTo("acquired");
        assertThat(acquired.text("previous")).isEqualTo("abandoned");
        assertThat(acquired.object("run").number("attempt")).isEqualTo(2);
        assertThat(acquired.object("run").number("context")).isEqualTo(7);
    }

    @Test
    void sameMessageIsANewRunForOtherLabelsOrInTheSameWorker() {
        Attempt first = start("s", "r1");
        Attempt parallel = new Attempt("s", "r2");
        parallel.worker = first.worker;

        call("events.record", parallel.starting("'input':'r1'"));
        start("s", "r3", "'input':'r1'", user("bob"));

        assertThat(texts(items(call("runs.list", "{'status':'running'}"), "runs"), "id"))
                .containsExactlyInAnyOrder("r1", "r2", "r3");
    }

    @Test
    void lapsedLeaseFencesNothingUntilAnotherWorkerAcquiresTheRun() {
        Attempt stale = start("s", "r1");
        pass(LEASE);
        call("events.record", stale.fenced());

        Attempt owner = resume(stale);

        assertThat(attempt("events.record", stale.fenced())).contains("FENCED", "run_lost");
        assertThat(attempt("guard.begin", stale.beginning("t1"))).contains("FENCED", "run_lost");
        assertThat(stale.release("completed")).isFalse();
        assertThat(owner.status()).isEqualTo("running");
    }

    @Test
    void heartbeatKeepsTheRunWithItsWorker() {
        Attempt run = start("s", "r1");
        pass(LEASE.minusSeconds(1));
        run.heartbeat(LEASE);
        pass(LEASE.minusSeconds(1));

        assertThat(verdict(new Attempt("s", "r2").acquire("resume"))).isEqualTo("wait");
    }

    @Test
    void oneOfManyAcquirersOwnsTheRun() {
        pausedForApproval("s", "r1");

        List<String> verdicts = race(8, number -> verdict(new Attempt("s", "n" + number).acquire("resume")));

        assertThat(verdicts).containsOnlyOnce("acquired").containsOnly("acquired", "wait");
    }

    @Test
    void oneOfManyWorkersStartsTheRunOfAPauseWithoutOne() {
        start("s", "earlier").release("completed");
        pauseWithoutRun("s", "a");

        List<String> verdicts = race(8, number -> verdict(new Attempt("s", "n" + number).acquire("resume")));

        assertThat(verdicts).containsOnlyOnce("started").containsOnly("started", "wait");
        assertThat(approval("pay@s-t1").text("status")).isEqualTo("pending");
    }

    @Test
    void manyRunsStartInOneSessionAtOnce() {
        race(80, number -> start("s", "r" + number));

        assertThat(items(call("runs.list", "{'session_id':'s'}"), "runs")).hasSize(80);
    }

    @Test
    void retriesOfAcquireAndReleaseGetTheSameAnswersUnderAnyTransactionId() {
        pausedForApproval("s", "r1");
        Attempt run = new Attempt("s", "r2");
        String first = call("id-1", "runs.acquire", run.acquiring("resume")).toText();

        assertThat(call("id-1", "runs.acquire", run.acquiring("resume")).toText())
                .isEqualTo(first);
        assertThat(run.acquire("resume").toText()).isEqualTo(first);
        assertThat(List.of(run.release("completed"), run.release("completed"))).containsOnly(true);
        assertThat(run.release("failed")).isFalse();
    }

    @Test
    void resumePrefersEqualInstructionsThenAReadyRun() {
        Attempt ready = start("s", "ready", "'instructions':'i'");
        Attempt waiting = start("s", "waiting", "'instructions':'i'");
        Attempt other = start("s", "other", "'instructions':'j'");
        ready.begin("t1", APPROVAL);
        waiting.begin("t2", APPROVAL);
        List.of(ready, waiting, other).forEach(run -> run.release("paused"));
        decide(ready.idOf("t1"), "approved");

        assertThat(new Attempt("s", "x")
                        .acquire("resume", "'instructions':'j'")
                        .object("run")
                        .text("id"))
                .isEqualTo("other");
        DocumentBuilder second = new Attempt("s", "y").acquire("resume", "'instructions':'i'");
        assertThat(second.object("run").text("id")).isEqualTo("ready");
        assertThat(second.text("previous")).isEqualTo("ready");
    }

    @Test
    void onlyResumeReopensACompletedRunAndOnlyForItsHistoryAndUser() {
        start("s", "r1", "'history':'h'", user("ada")).release("completed");
        for (String other : List.of("'history':'g'", "'history':'h'," + user("bob"))) {
            Attempt stranger = new Attempt("s", UUID.randomUUID().toString());
            assertThat(verdict(stranger.acquire("resume", other))).isEqualTo("started");
            stranger.release("completed");
        }
        Attempt continued = new Attempt("s", "continued");
        assertThat(verdict(continued.acquire("continue"))).isEqualTo("started");
        continued.release("completed");

        DocumentBuilder again = new Attempt("s", "r2").acquire("resume", "'history':'h'", user("ada"));

        assertThat(again.object("run").text("id")).isEqualTo("r1");
        assertThat(again.text("previous")).isEqualTo("completed");
    }

    @Test
    void namedRunIsTheSameRunButNotForAnotherUser() {
        start("s", "r1", user("ada")).release("completed");

        assertThat(attempt("events.record", new Attempt("s", "r1").starting())).contains("run_exists");
        assertThat(attempt("runs.acquire", new Attempt("s", "r1").acquiring("new", "'is_named':true", user("bob"))))
                .contains("other_user");
        assertThat(verdict(new Attempt("s", "r1").acquire("new", "'is_named':true", user("ada"))))
                .isEqualTo("acquired");
    }

    @Test
    void failedRunIsContinuedOnlyUntilAnotherMessageArrives() {
        start("s", "r1").release("failed");
        Attempt again = new Attempt("s", "r2");
        assertThat(again.acquire("new", "'input':'r1'").text("previous")).isEqualTo("failed");
        again.release("failed");

        start("s", "r3").release("completed");

        assertThat(verdict(new Attempt("s", "r4").acquire("new", "'input':'r1'")))
                .isEqualTo("started");
    }

    @Test
    void reservationStartsAndFencesARun() {
        asOperator("budget.set", "{'budget':'namespace','calls':10}");
        Attempt run = new Attempt("s", "r1");
        call("budget.reserve", "{'record':" + run.starting() + "}");
        assertThat(run.status()).isEqualTo("running");
        run.release("completed");

        assertThat(attempt("budget.reserve", "{'record':" + run.fenced() + "}")).contains("run_lost");
        assertThat(attempt("budget.reserve", "{'record':" + new Attempt("s", "none").fenced() + "}"))
                .contains("run_missing");
        assertThat(attempt("budget.get", "{'budget':'namespace'}")).contains("\"reservations\":1");
    }

    @Test
    void sessionListsAllItsRunsInOrderAndTheNamespaceOnlyUnfinishedOnes() {
        List.of("c", "a", "b").forEach(id -> start("s", id).release("completed"));
        pausedForApproval("t", "p");

        DocumentBuilder page = call("runs.list", "{'session_id':'s','limit':2}");
        DocumentBuilder rest = call("runs.list", "{'session_id':'s','after':'" + page.text("next") + "'}");

        assertThat(texts(items(page, "runs"), "id")).containsExactly("c", "a");
        assertThat(texts(items(rest, "runs"), "id")).containsExactly("b");
        assertThat(texts(items(call("runs.list", "{}"), "runs"), "id")).containsExactly("p");
        assertThat(items(call("runs.list", "{'agent':'other'}"), "runs")).isEmpty();
    }

    @Test
    void malformedRequestsAreRefusedByName() {
        Attempt run = new Attempt("s", "r1");

        assertThat(attempt("runs.acquire", run.acquiring("new", "'agent':null")))
                .contains("agent: missing");
        assertThat(attempt("runs.acquire", run.acquiring("new", "'lease_ms':0")))
                .contains("lease_ms");
        assertThat(attempt("events.record", run.starting("'context':'" + "x".repeat(70_000) + "'")))
                .contains("runContextBytesMax");
        assertThat(attempt("tools.claim", claiming("s", "k", "'record':" + run.fenced())))
                .contains("record.run");
        assertThat(attempt("guard.begin", run.beginning("t1", "'key':{'name':'k','sha256':'k'}")))
                .contains("key.sha256");
        assertThat(attempt("guard.begin", run.beginning("t1", "'record':{'session_id':'t'}")))
                .contains("record.session_id");
    }
}
