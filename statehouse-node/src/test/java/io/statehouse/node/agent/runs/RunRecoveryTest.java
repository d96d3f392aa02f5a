package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Offering runs to workers, parking them, and reporting those that nobody takes. */
class RunRecoveryTest extends RunFixture {
    @Test
    void pausedRunIsOfferedAfterADecisionAReconciliationOrAnExpiry() {
        Attempt approved = pausedForApproval("s1", "approved");
        pausedForApproval("s2", "expired");
        Attempt unknown = start("s3", "reconciled");
        String key = unknown.execute("t1", "unknown");
        unknown.release("paused");
        start("s4", "interrupted").release("paused");
        assertThat(poll()).isEmpty();

        decide(approved.idOf("t1"), "approved");
        assertThat(poll()).containsExactly("approved");
        call("tools.reconcile", "{'key':'" + key + "','outcome':'failed'}");
        assertThat(poll()).containsExactly("approved", "reconciled");
        pass(Duration.ofHours(1));
        assertThat(poll()).containsExactlyInAnyOrder("approved", "reconciled", "expired");
    }

    @Test
    void pollSelectsByAgentVersionAndExclusion() {
        Attempt old = start("s1", "old", "'version':'1'");
        start("s2", "new", "'version':'2'");
        start("s3", "other", "'agent':'b'");
        pass(LEASE);

        assertThat(poll()).containsExactlyInAnyOrder("old", "new");
        assertThat(poll("'version':'1'")).containsExactly("old");
        assertThat(poll("'exclude':[" + old.ref() + "]")).containsExactly("new");
        assertThat(poll("'agent':'b'")).containsExactly("other");
        assertThat(poll("'limit':1")).hasSize(1);
    }

    @Test
    void waitingPollCommitsNothingAndReturnsAfterAHandBack() {
        Attempt run = start("s", "r");
        var waiting = CompletableFuture.supplyAsync(() -> poll("'wait_ms':60000"), Thread::startVirtualThread);
        long before = hold("tool:other").number("commit_ts");
        assertThat(poll("'wait_ms':300")).isEmpty();
        assertThat(hold("tool:other").number("commit_ts")).isEqualTo(before + 1);

        assertThat(run.release("ready")).isTrue();

        assertThat(waiting.join()).containsExactly("r");
        assertThat(run.release("ready")).isTrue();
        assertThat(attempt("guard.begin", run.beginning("t1"))).contains("run_lost");
        assertThat(call("runs.get", serve(run, "abandoned").ref()).number("crashes"))
                .isZero();
    }

    @Test
    void onlyOneWorkerTakesAnOfferAndNoneCreatesOrRepeatsARun() {
        start("s", "done").release("completed");
        start("s", "r").release("ready");

        assertThat(race(6, n -> verdict(new Attempt("s", "r").acquire("resume", IF_READY))))
                .containsOnlyOnce("acquired")
                .containsOnly("acquired", "skipped");
        assertThat(verdict(new Attempt("s", "done").acquire("resume", IF_READY)))
                .isEqualTo("skipped");
        assertThat(verdict(new Attempt("gone", "r").acquire("resume", IF_READY)))
                .isEqualTo("skipped");
        assertThat(attempt("events.get_session", "{'id':'gone'}")).contains("NOT_FOUND");
    }

    @Test
    void runThatPausesWithoutUsingItsApprovalWaitsForTheNextDecision() {
        Attempt run = start("s", "r");
        run.begin("t1", APPROVAL);
        run.begin("t2", APPROVAL, amount(6));
        run.release("paused");
        decide(run.idOf("t1"), "approved");

        serve(run, "ready").release("paused");

        assertThat(poll()).isEmpty();
        decide(run.idOf("t2"), "approved");
        assertThat(poll()).containsExactly("r");
    }

    @Test
    void thirdCrashParksARunUntilItIsRetried() {
        Attempt run = parked("s");
        assertThat(run.status()).isEqualTo("parked");
        assertThat(call("runs.get", run.ref()).number("crashes")).isEqualTo(3);
        assertThat(poll()).isEmpty();
        assertThat(verdict(new Attempt("s", "r").acquire("resume", IF_READY))).isEqualTo("skipped");

        assertThat(call("runs.retry", run.ref()).text("status")).isEqualTo("ready");

        assertThat(poll()).containsExactly("r");
        serve(run, "abandoned");
        assertThat(attempt("runs.retry", run.ref())).contains("not_retryable");
        pass(LEASE);
        assertThat(run.status()).isEqualTo("abandoned");
    }

    @Test
    void workerGetsOneLastAttemptAtATime() {
        Attempt poison = start("s1", "poison");
        Attempt neighbor = start("s2", "neighbor");
        pass(LEASE);
        assertThat(poll()).hasSize(2);
        serve(poison, "abandoned");
        serve(neighbor, "abandoned");
        pass(LEASE);
        assertThat(poll()).hasSize(1);

        serve(poison, "abandoned");
        start("s3", "other").release("ready");

        assertThat(poll("'exclude':[" + poison.ref() + "]")).containsExactly("other");
        assertThat(poll()).containsExactlyInAnyOrder("neighbor", "other");
    }

    @Test
    void explicitResumeTakesAParkedRun() {
        parked("s");

        assertThat(new Attempt("s", "other").acquire("resume").text("previous")).isEqualTo("abandoned");
    }

    @Test
    void failedRunIsRetriedUnlessAMessageFollowedIt() {
        Attempt first = start("s", "r1");
        first.release("failed");
        Attempt second = start("s", "r2");
        second.release("failed");

        assertThat(attempt("runs.retry", first.ref())).contains("not_retryable");
        call("runs.retry", second.ref());
        assertThat(poll()).containsExactly("r2");
    }

    @Test
    void ownersGetOneLeasePeriodAfterAnOutage() {
        Attempt alive = start("s1", "alive");
        start("s2", "dead");

        pass(LEASE.multipliedBy(4));
        assertThat(poll()).isEmpty();
        assertThat(verdict(new Attempt("s1", "alive").acquire("resume", IF_READY)))
                .isEqualTo("skipped");
        assertThat(call("runs.get", alive.ref()).number("crashes")).isZero();
        alive.heartbeat(Duration.ofHours(1));
        pass(LEASE);

        assertThat(poll()).containsExactly("dead");
    }

    @Test
    void attentionCountsReadyRunsAndGrantsOnlyOnceTheyAreOverdue() {
        parked("parked");
        start("abandoned", "r");
        Attempt approved = pausedForApproval("approved", "r");
        start("held", "r", user("ada")).release("ready");
        hold("label:user=ada");
        pass(Duration.ofMinutes(5));
        decide(approved.idOf("t1"), "approved");
        assertThat(call("runs.attention", "{}").object("counts").toText())
                .isEqualTo(object("'parked':1,'abandoned':1,'unserved':0,'held':1,'unused_approvals':0"));

        pass(Duration.ofSeconds(30));
        lift("label:user=ada");

        DocumentBuilder attention = call("runs.attention", "{}");
        assertThat(texts(items(attention, "runs"), "session_id")).containsExactly("parked", "abandoned", "approved");
        assertThat(texts(items(attention, "approvals"), "id")).containsExactly(approved.idOf("t1"));
    }

    private Attempt parked(String session) {
        Attempt run = start(session, "r");
        for (int crashes = 1; crashes < 3; crashes++) {
            pass(LEASE);
            run = serve(run, "abandoned");
        }
        pass(LEASE);
        return run;
    }
}
