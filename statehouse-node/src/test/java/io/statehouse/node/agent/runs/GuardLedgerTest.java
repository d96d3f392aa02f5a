package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Claims, business keys, owners and unknown outcomes of guarded calls. */
class GuardLedgerTest extends RunFixture {
    private static final String ORDER = key("7", "7");
    private static final String OTHER_OWNER = "Not executed: this action was already requested.";

    @Test
    void oneOfManySessionsClaimsAKeyWhateverTheirMasks() {
        List<String> verdicts = race(
                8, number -> verdict(start("s" + number, "r").begin("t1", key("7", number == 0 ? "7" : "*" + number))));

        assertThat(verdicts).containsOnlyOnce("execute").containsOnly("execute", "wait");
    }

    @Test
    void oneOfManyRequestsForAStepClaimsIt() {
        Attempt run = start("s", "r1");
        run.begin("t1", APPROVAL);
        decide(run.idOf("t1"), "approved");

        assertThat(race(8, number -> verdict(run.begin("t1", APPROVAL))))
                .containsOnlyOnce("execute")
                .containsOnly("execute", "wait");
    }

    @Test
    void retryGetsItsClaimOnlyWhileTheClaimAndTheAttemptHold() {
        Attempt run = start("s", "r1");
        String request = run.beginning("t1");
        String granted = call("id-1", "guard.begin", request).toText();
        assertThat(call("id-1", "guard.begin", request).toText()).isEqualTo(granted);

        pass(CLAIM);
        assertThat(call("id-1", "guard.begin", request).text("kind")).isEqualTo("outcome_unknown");
        resume(run);
        assertThat(send("id-1", "guard.begin", request)).contains("run_lost");
    }

    @Test
    void waitingRequestGetsTheResultOfTheHolder() {
        Attempt holder = start("s", "r1");
        DocumentBuilder claim = holder.begin("t1", ORDER);
        Attempt waiter = start("other", "r2");

        List<DocumentBuilder> answers = race(
                2,
                number -> number == 0
                        ? waiter.begin("t1", ORDER, "'wait_ms':60000")
                        : holder.finish("t1", claim, "succeeded"));

        assertThat(answers.getFirst().text("output")).isEqualTo("paid");
        assertThat(answers.getFirst().object("recorded").toText()).isEqualTo("{\"sequences\":[2],\"event_count\":2}");
    }

    @Test
    void keyIsFoundUnderAnyMaskUntilItsRecordExpires() {
        Attempt run = start("s", "r1");
        run.execute("t1", "succeeded", key("7", "*"));

        assertThat(run.begin("t2", key("7", "#"), "'input':{'amount':'#'}").text("key"))
                .isEqualTo("pay/*");
        assertThat(verdict(run.begin("t3", ORDER))).isEqualTo("reuse");
        assertThat(texts(items(call("tools.list", "{}"), "calls"), "key")).containsExactly("pay/*");
        pass(Duration.ofDays(1));
        assertThat(verdict(run.begin("t4", ORDER))).isEqualTo("execute");
    }

    @Test
    void keyRefusesOtherArgumentsUnlessItsCallFailed() {
        Attempt run = start("s", "r1");
        run.execute("t1", "failed", ORDER);
        run.execute("t2", "succeeded", ORDER, amount(6));

        assertThat(run.begin("t3", ORDER).text("text"))
                .isEqualTo("Not executed: pay/7 was already requested with different arguments.");
    }

    @Test
    void resultGoesOnlyToTheSameUserAndAgent() {
        start("ada", "r", user("ada")).execute("t1", "succeeded", ORDER);

        assertThat(start("bob", "r", user("bob")).begin("t1", ORDER, amount(6)).text("text"))
                .isEqualTo(OTHER_OWNER);
        assertThat(start("nobody", "r").begin("t1", ORDER).text("text")).isEqualTo(OTHER_OWNER);
        Attempt ada = start("ada-2", "r", user("ada"));
        assertThat(ada.begin("t1", ORDER, "'agent':'b'").text("text"))
                .isEqualTo(
                        "Not executed: this action was already requested by another agent, which may have executed it.");
        assertThat(ada.begin("t2", ORDER).text("output")).isEqualTo("paid");
    }

    @Test
    void resultWithoutAUserGoesToAUserOnlyInItsSession() {
        start("s", "r1").execute("t1", "succeeded", ORDER);

        assertThat(verdict(start("s", "r2", user("ada")).begin("t2", ORDER))).isEqualTo("reuse");
        assertThat(verdict(start("t", "r3").begin("t1", ORDER))).isEqualTo("reuse");
        assertThat(verdict(start("u", "r4", user("ada")).begin("t1", ORDER))).isEqualTo("refuse");
    }

    @Test
    void anotherUserGetsNeitherTheApprovalNorTheDefaultsOfAStep() {
        Attempt ada = start("s", "r1", user("ada"));
        ada.begin("t1", APPROVAL, "'defaults':[{'path':['ref'],'value':'A'}]");
        decide(ada.idOf("t1"), "approved");
        Attempt bob = start("s", "r2", user("bob"));

        DocumentBuilder refused = bob.begin("t1", APPROVAL, "'defaults':[{'path':['ref'],'value':'B'}]");
        bob.finish("t1", refused, null);

        assertThat(refused.text("text")).isEqualTo(OTHER_OWNER);
        assertThat(approval(ada.idOf("t1")).text("status")).isEqualTo("approved");
    }

    @Test
    void notDoneCountsOnlyAfterTheOutcomeOfACrashHasSettled() {
        Attempt crashed = start("s", "r1");
        crashed.begin("t1", RECONCILES);
        pass(CLAIM);
        Attempt run = resume(crashed);
        pass(SETTLE.minusMillis(1));
        String early = finding(run.begin("t1", RECONCILES), "not_done");

        assertThat(verdict(run.begin("t1", RECONCILES, early))).isEqualTo("wait");
        pass(Duration.ofMillis(1));
        DocumentBuilder again = run.begin("t1", RECONCILES, early);
        assertThat(verdict(again)).isEqualTo("reconcile");
        assertThat(verdict(run.begin("t1", RECONCILES, finding(again, "not_done"))))
                .isEqualTo("execute");
    }

    @Test
    void settlingTimeStartsAtTheReportOfAnUnknownOutcome() {
        Attempt run = start("s", "r1");
        DocumentBuilder claim = run.begin("t1", RECONCILES);
        pass(CLAIM.plus(SETTLE));
        run.finish("t1", claim, "unknown");

        assertThat(verdict(run.begin("t1", RECONCILES, finding(run.begin("t1", RECONCILES), "not_done"))))
                .isEqualTo("wait");
    }

    @Test
    void findingAppliesOnlyToItsClaim() {
        Attempt run = start("s", "r1");
        run.execute("t1", "unknown");
        pass(SETTLE);
        String first = finding(run.begin("t1", RECONCILES), "not_done");
        run.execute("t1", "unknown", RECONCILES, first);

        DocumentBuilder second = run.begin("t1", RECONCILES, first, "'settle_after_ms':0");

        assertThat(verdict(second)).isEqualTo("reconcile");
        assertThat(verdict(run.begin("t1", RECONCILES, finding(second, "unknown"))))
                .isEqualTo("pause");
        assertThat(run.begin("t1", RECONCILES, finding(second, "succeeded")).text("output"))
                .isEqualTo("found");
        assertThat(pauses()).isEmpty();
    }

    @Test
    void unknownOutcomeIsReconciledWithTheDefaultsOfItsClaim() {
        start("s", "r1").execute("t1", "unknown", ORDER, "'defaults':[{'path':['ref'],'value':'A'}]");

        DocumentBuilder revise =
                start("t", "r2").begin("t1", ORDER, RECONCILES, "'defaults':[{'path':['ref'],'value':'B'}]");

        assertThat(texts(items(revise, "defaults"), "value")).containsExactly("A");
    }

    @Test
    void errorResultPausesItsSessionAndIsAnErrorInOthers() {
        Attempt run = start("s", "r1");
        DocumentBuilder finished = run.finish("t1", run.begin("t1", ORDER), "unknown", "'is_error_result':true");

        assertThat(texts(items(finished, "events"), "type")).containsExactly("tool_outcome_unknown");
        assertThat(texts(pauses(), "ref")).containsExactly("pay/7");
        assertThat(verdict(run.begin("t1", ORDER))).isEqualTo("pause");
        assertThat(start("t", "r2").begin("t1", ORDER).text("status")).isEqualTo("error");
    }

    @Test
    void finishOfALostClaimRecordsItsEventsAndLeavesTheLedger() {
        Attempt stale = start("s", "r1");
        DocumentBuilder lost = stale.begin("t1");
        pass(CLAIM);
        call("tools.reconcile", "{'key':'pay@s-t1','outcome':'failed'}");
        resume(stale).begin("t1");

        stale.finish("t1", lost, "failed");

        assertThat(payloads("s", "tool_result")).hasSize(1);
        assertThat(call("tools.get", "{'key':'pay@s-t1'}").text("status")).isEqualTo("running");
    }

    @Test
    void lateSuccessCorrectsAFindingThatNothingHappened() {
        Attempt stale = start("s", "r1");
        DocumentBuilder claim = stale.begin("t1", ORDER);
        pass(CLAIM);
        call("tools.reconcile", "{'key':'pay/7','outcome':'failed'}");

        stale.finish("t1", claim, "succeeded");

        assertThat(verdict(start("t", "r2").begin("t1", ORDER))).isEqualTo("reuse");
    }

    @Test
    void lateSuccessMakesTheRunThatPausedForItReady() {
        Attempt stale = start("s", "r1");
        DocumentBuilder claim = stale.begin("t1", ORDER);
        pass(CLAIM.plus(LEASE));
        Attempt second = resume(stale);
        assertThat(verdict(second.begin("t1", ORDER))).isEqualTo("pause");
        second.release("paused");

        stale.finish("t1", claim, "succeeded");

        assertThat(second.status()).isEqualTo("ready");
        assertThat(verdict(resume(second).begin("t1", ORDER))).isEqualTo("reuse");
    }

    @Test
    void lateReportOfAnUnknownOutcomeLeavesAPause() {
        Attempt run = start("s", "r1");
        DocumentBuilder claim = run.begin("t1", ORDER);
        pass(CLAIM);
        call("tools.reconcile", "{'key':'pay/7','outcome':'failed'}");

        run.finish("t1", claim, "unknown");

        assertThat(pauses()).hasSize(1);
    }

    @Test
    void claimedCallDoesNotRunAgainForOtherArgumentsAnotherKeyOrAnExpiredRecord() {
        Attempt run = start("s", "r1");
        run.execute("t1", "succeeded");
        run.execute("t2", "succeeded", ORDER);

        assertThat(verdict(run.begin("t1", amount(6), key("8", "8")))).isEqualTo("reuse");
        assertThat(verdict(run.begin("t2"))).isEqualTo("reuse");
        pass(Duration.ofDays(1));
        assertThat(run.begin("t1").text("text")).contains("no longer kept");
    }
}
