package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which calls are the same call, and which effects keep a new one from running. */
class CallIdentityTest extends RunFixture {
    private static final String DISPLACED = "'displaced':['t1']";

    private Attempt resumedAfter(String outcome) {
        Attempt first = start("s", "r1");
        first.execute("t1", outcome);
        first.release("failed");
        return resume(first);
    }

    @Test
    void equalCallAfterADeliveredResultIsNew() {
        Attempt run = resumedAfter("succeeded");

        assertThat(run.execute("t2", "succeeded")).isEqualTo("pay@s-t2");
        assertThat(run.execute("t3", "succeeded")).isEqualTo("pay@s-t3");
    }

    @Test
    void displacedCallIsAdoptedOncePerAttemptAndThenIsBackOnThePath() {
        Attempt second = resumedAfter("succeeded");

        assertThat(second.begin("t2", DISPLACED).text("output")).isEqualTo("paid");
        second.finish("t2", second.begin("t2", DISPLACED), null);
        second.execute("t3", "succeeded", DISPLACED);
        second.release("failed");

        assertThat(verdict(resume(second).begin("t4", DISPLACED))).isEqualTo("execute");
    }

    @Test
    void oneOfTwoParallelCallsAdoptsADisplacedCall() {
        Attempt run = resumedAfter("succeeded");

        List<String> verdicts = race(2, number -> verdict(run.begin("n" + number, DISPLACED, "'plan':'again'")));

        assertThat(verdicts).containsExactlyInAnyOrder("reuse", "execute");
    }

    @Test
    void deliveredCallIsAdoptedByItsCallIdAfterAChangeOfItsStep() {
        assertThat(verdict(resumedAfter("succeeded").begin("masked", "'plan':null,'call_id':'t1'")))
                .isEqualTo("reuse");
    }

    @Test
    void equalCallsOfOneResponseStaySeparate() {
        Attempt run = resumedAfter("unknown");

        assertThat(run.execute("t2", "succeeded", "'plan':'plan-t1'")).isEqualTo("pay@s-t2");
    }

    @Test
    void waitingCallKeepsItsApprovalWhenItIsPlannedAgain() {
        Attempt run = resume(pausedForApproval("s", "r1"));

        assertThat(run.begin("t2", APPROVAL).text("id")).isEqualTo("pay@s-t1");
        assertThat(texts(pauses(), "id")).containsExactly("t2");
    }

    @Test
    void newEffectNeedsApprovalWhileAnEarlierOneWasSkipped() {
        Attempt run = resumedAfter("succeeded");

        assertThat(run.begin("t2", DISPLACED, amount(6)).text("kind")).isEqualTo("approval");
        assertThat(approval("pay@s-t2").text("reason")).contains("pay@s-t1");
        run.begin("t3", DISPLACED);
        assertThat(verdict(run.begin("t4", DISPLACED, amount(7)))).isEqualTo("execute");
    }

    @Test
    void skippedCallThatFailedNeedsNoApproval() {
        assertThat(verdict(resumedAfter("failed").begin("t2", DISPLACED, amount(6))))
                .isEqualTo("execute");
    }

    @Test
    void approvalThatARunHasLeftBehindDoesNotKeepItReady() {
        Attempt first = pausedForApproval("s", "r1");
        decide("pay@s-t1", "approved");
        Attempt run = resume(first);
        run.begin("t2", APPROVAL, DISPLACED, amount(6));

        run.release("paused");

        assertThat(run.status()).isEqualTo("paused");
        assertThat(withdrawal("pay@s-t1")).contains("did not plan the call again");
    }

    @Test
    void unknownOutcomePausesOtherCallsOfItsToolEvenAfterANewMessage() {
        resumedAfter("unknown").release("paused");
        Attempt next = start("s", "r2");

        DocumentBuilder paused = next.begin("t2", amount(6));

        assertThat(List.of(paused.text("kind"), paused.text("id"))).containsExactly("outcome_unknown", "pay@s-t1");
        assertThat(verdict(next.begin("t3", "'tool':'mail'"))).isEqualTo("execute");
        assertThat(verdict(start("t", "r3").begin("t1"))).isEqualTo("execute");
        call("tools.reconcile", "{'key':'pay@s-t1','outcome':'succeeded'}");
        assertThat(verdict(next.begin("t2", amount(6)))).isEqualTo("execute");
    }

    @Test
    void planningAnUnknownCallAgainDoesNotExemptTheOtherCallsOfThatPlan() {
        resumedAfter("unknown").release("paused");
        Attempt next = start("s", "r2");
        next.begin("t2", "'plan':'again'");

        assertThat(verdict(next.begin("t3", "'plan':'again'", amount(6)))).isEqualTo("pause");
    }

    @Test
    void resultThatAPersonSuppliedIsDeliveredOnce() {
        resumedAfter("unknown").release("paused");
        call("tools.reconcile", "{'key':'pay@s-t1','outcome':'succeeded','output':'by hand'}");
        Attempt next = start("s", "r2");

        DocumentBuilder reused = next.begin("t2");
        next.finish("t2", reused, null);

        assertThat(reused.text("output")).isEqualTo("by hand");
        assertThat(verdict(next.begin("t3"))).isEqualTo("execute");
    }

    @Test
    void equalCallWaitsForAnotherWorkerAndIsNewOnceThatResultIsDelivered() {
        Attempt other = start("s", "r1");
        DocumentBuilder claim = other.begin("t1");
        Attempt run = start("s", "r2");

        assertThat(verdict(run.begin("t2"))).isEqualTo("wait");
        other.finish("t1", claim, "succeeded");
        assertThat(verdict(run.begin("t2"))).isEqualTo("execute");
    }

    @Test
    void callsWaitForTheClaimOfASupersededRunAndReuseItsLateResult() {
        Attempt frozen = start("s", "r1");
        DocumentBuilder claim = frozen.begin("t1");
        pass(LEASE);
        Attempt next = start("s", "r2");
        assertThat(verdict(next.begin("t3", amount(6)))).isEqualTo("wait");
        assertThat(verdict(next.begin("t2"))).isEqualTo("wait");

        frozen.finish("t1", claim, "succeeded");

        assertThat(verdict(next.begin("t2"))).isEqualTo("reuse");
    }

    @Test
    void resultOfASupersededRunCountsAsUndelivered() {
        Attempt frozen = start("s", "r1");
        DocumentBuilder claim = frozen.begin("t1");
        pass(LEASE);
        Attempt next = start("s", "r2");

        frozen.finish("t1", claim, "succeeded");

        assertThat(verdict(next.begin("t2"))).isEqualTo("reuse");
    }
}
