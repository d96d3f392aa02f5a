package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import org.junit.jupiter.api.Test;

/** Entry points, settings, and the binding of a run id to its input or answer. */
class DeclaredRunsTest extends RunFixture {
    private static final String NAMED = "'is_named':true";
    private static final String BACKGROUND = "statehouse-background-";
    private static final String NORTH = "'entry':'north'";
    private static final String APPROVE = "'answer':{'digest':'approve','question':'q1'}";

    @Test
    void pollOffersTheRunsOfItsEntryPoints() {
        start("s1", "plain").release("ready");
        start("s2", "north", NORTH).release("ready");
        start("s3", "south", "'entry':'south','is_inferred':true").release("ready");
        start("s4", "other", NORTH, "'agent':'b'").release("ready");
        start("s5", "configured", "'settings':{'account':'sandbox'}").release("ready");

        assertThat(poll()).containsExactly("plain");
        assertThat(poll("'entries':[{'agent':'a'}]")).containsExactlyInAnyOrder("plain", "configured");
        assertThat(poll("'entries':[{'agent':'a','entry':'south'},{'agent':'b','entry':'north'}]"))
                .containsExactlyInAnyOrder("south", "other");
        assertThat(verdict(new Attempt("s3", "south").acquire("resume", IF_READY, NORTH)))
                .isEqualTo("skipped");
        assertThat(verdict(new Attempt("s2", "north").acquire("resume", IF_READY, NORTH)))
                .isEqualTo("acquired");
    }

    @Test
    void onlyItsDeclaredEntryPointContinuesARun() {
        pausedForApproval("s", "r1", NORTH);
        pausedForApproval("t", "r1", NORTH, "'is_inferred':true");

        assertThat(attempt("runs.acquire", new Attempt("s", "r2").acquiring("resume")))
                .contains("other_entry");
        assertThat(attempt("runs.acquire", new Attempt("s", "r1").acquiring("new", NAMED, "'entry':'south'")))
                .contains("other_entry");
        assertThat(verdict(new Attempt("s", "r2").acquire("resume", NORTH))).isEqualTo("acquired");
        assertThat(verdict(new Attempt("t", "r2").acquire("resume"))).isEqualTo("acquired");
    }

    @Test
    void backgroundRunLeavesTheConversationsPausedRunAlone() {
        pausedForApproval("s", "turn");

        assertThat(verdict(new Attempt("s", BACKGROUND + 1).acquire("continue")))
                .isEqualTo("started");
        assertThat(verdict(new Attempt("s", BACKGROUND + 2).acquire("new"))).isEqualTo("started");
        assertThat(resumed("s")).isEqualTo("turn");
    }

    @Test
    void backgroundRunIsResumedOnlyAtAPauseByItsOwnAgent() {
        start("s", "turn").release("completed");
        start("s", BACKGROUND + 1).release("failed");
        start("t", "turn").release("completed");
        pausedForApproval("t", BACKGROUND + 1, "'agent':'b'");

        assertThat(resumed("s")).isEqualTo("turn");
        assertThat(resumed("t", "'supersede':'session'")).isEqualTo("turn");
        assertThat(resumed("t", "'agent':'b'")).isEqualTo(BACKGROUND + 1);
    }

    @Test
    void backgroundRunIsNotServedAfterACrash() {
        start("s", "turn");
        start("t", BACKGROUND + 1);

        pass(LEASE);

        assertThat(poll()).containsExactly("turn");
    }

    private String resumed(String session, String... members) {
        return new Attempt(session, "unused")
                .acquire("resume", members)
                .object("run")
                .text("id");
    }

    @Test
    void resumedRunGetsItsFirstSettings() {
        start("s", "r1", "'settings':{'account':'sandbox'}").release("paused");

        DocumentBuilder answer = new Attempt("s", "r1").acquire("resume", NAMED, "'settings':{'account':'live'}");

        assertThat(answer.object("run").object("settings").text("account")).isEqualTo("sandbox");
        assertThat(attempt(
                        "runs.acquire",
                        new Attempt("t", "r1").acquiring("new", "'settings':'" + "x".repeat(256 << 10) + "'")))
                .contains("runSettingsBytesMax");
    }

    @Test
    void runIdIsBoundToItsRequest() {
        pausedForApproval("s", "r1", "'request':'pay 500'");

        assertThat(attempt("runs.acquire", new Attempt("s", "r1").acquiring("new", NAMED, "'request':'pay 50'")))
                .contains("other_input");
        Attempt resent = new Attempt("s", "r2");
        resent.acquire("new", "'request':'pay 500'");
        assertThat(resent.id).isEqualTo("r1");
        resent.release("paused");
        assertThat(verdict(new Attempt("s", "r1").acquire("new", NAMED))).isEqualTo("acquired");
    }

    @Test
    void answerContinuesTheWaitingRunAndItsRepetitionIsMarked() {
        start("s", "message").release("paused");
        Attempt first = new Attempt("s", "click");
        String request = first.acquiring("continue", NAMED, APPROVE);

        assertThat(first.acquire("continue", NAMED, APPROVE).has("answered")).isFalse();
        assertThat(first.id).isEqualTo("message");
        assertThat(call("runs.acquire", request).has("answered")).isFalse();
        assertThat(verdict(new Attempt("s", "click").acquire("continue", NAMED, APPROVE)))
                .isEqualTo("wait");
        first.release("paused");

        assertThat(attempt(
                        "runs.acquire",
                        new Attempt("s", "click").acquiring("continue", NAMED, "'answer':{'digest':'edit'}")))
                .contains("other_input");
        DocumentBuilder repeat =
                new Attempt("s", "click").acquire("continue", NAMED, "'answer':{'digest':'approve','question':'q2'}");
        assertThat(verdict(repeat)).isEqualTo("acquired");
        assertThat(repeat.text("answered")).isEqualTo("q1");
    }

    @Test
    void answersUnderTheIdOfTheRunAreAllApplied() {
        start("s", "message").release("paused");
        for (int answer = 0; answer < 2; answer++) {
            Attempt attempt = new Attempt("s", "message");
            assertThat(attempt.acquire("continue", NAMED, APPROVE).has("answered"))
                    .isFalse();
            assertThat(attempt.release("paused")).isTrue();
        }
    }

    @Test
    void answerDoesNotReviveACancelledRun() {
        Attempt run = start("s", "message");
        run.release("paused");
        call("runs.cancel", run.ref());

        assertThat(verdict(new Attempt("s", "click").acquire("continue", NAMED, APPROVE)))
                .isEqualTo("cancelled");
    }

    @Test
    void runIsReadyWhenTheCallThatItAwaitsCanGoOn() {
        pausedForApproval("call", "1", NORTH);
        Attempt first = start("s", "r1");
        pauseFor(first, "approval", "pay@call-t1");
        assertThat(poll()).isEmpty();
        decide("pay@call-t1", "approved");

        hold("tool:pay");
        pauseFor(serve(first, "ready"), "hold", "tool:pay");
        assertThat(poll()).isEmpty();
        assertThat(texts(pauses(), "session_id")).containsExactly("call");
        lift("tool:pay");
        assertThat(poll()).containsExactly("r1");
    }

    @Test
    void awaitedCallThatHasAPauseGetsNoSecondOne() {
        Attempt run = start("s", "r1");
        run.execute("t1", "unknown");

        pauseFor(run, "outcome_unknown", "pay@s-t1");

        assertThat(texts(pauses(), "ref")).containsExactly("pay@s-t1");
    }

    @Test
    void laterAttemptReplacesThePausedCallWithTheSameKey() {
        Attempt first = start("s", "r1");
        first.begin("t1", APPROVAL, key("7", "7"));
        first.begin("t2", APPROVAL, key("8", "8"));
        first.release("paused");
        decide("pay@s-t1", "approved");
        Attempt second = serve(first, "ready");

        second.begin("t3", APPROVAL, key("7", "7"), amount(6));
        second.release("paused");

        assertThat(texts(pauses(), "ref")).containsExactlyInAnyOrder("pay@s-t2", "pay@s-t3");
    }

    @Test
    void endedPauseIsRemovedWhenItsRunWaitsForAnotherCall() {
        Attempt first = pausedForApproval("s", "r1");
        decide("pay@s-t1", "refused");
        Attempt second = serve(first, "ready");
        second.begin("t2", APPROVAL, amount(6));

        pauseFor(second, "approval", "pay@s-t2");

        assertThat(texts(pauses(), "ref")).containsExactly("pay@s-t2");
    }

    private void pauseFor(Attempt run, String kind, String id) {
        call(
                "runs.release",
                run.ref("'invocation':'%s','status':'paused','awaits':[{'kind':'%s','id':'%s'}]"
                        .formatted(run.token, kind, id)));
    }

    @Test
    void strictClaimOfAnEarlierAttemptIsListedUntilItsResultIsReceived() {
        Attempt first = start("s", "r1");
        String[] strict = {key("1", "1"), RECONCILES, "'is_strict':true"};
        first.begin("t1", strict);
        first.begin("t2", key("2", "2"));
        assertThat(call("runs.get", first.ref()).has("undelivered_calls")).isFalse();
        pass(CLAIM.plus(LEASE));
        Attempt second = resume(first);

        assertThat(call("runs.get", second.ref()).items("undelivered_calls"))
                .containsExactly(DocumentBuilder.string("pay/1"));
        String found = finding(second.begin("t1", strict), "succeeded");
        second.finish("t1", second.begin("t1", String.join(",", strict), found), null);
        assertThat(call("runs.get", second.ref()).has("undelivered_calls")).isFalse();
    }

    @Test
    void runThatReachesItsExecutedClaimWithOtherArgumentsLearnsOfTheEffect() {
        Attempt first = start("s", "r1");
        first.begin("t1", key("1", "1"), "'is_strict':true");
        pass(CLAIM.plus(LEASE));
        asOperator("tools.reconcile", "{'key':'pay/1','outcome':'succeeded'}");
        Attempt second = resume(first);
        assertThat(call("runs.get", second.ref()).has("undelivered_calls")).isTrue();

        DocumentBuilder refusal = second.begin("t2", key("1", "1"), amount(6), "'is_strict':true");

        assertThat(call("runs.get", second.ref()).has("undelivered_calls")).isFalse();
        assertThat(refusal.text("text")).contains("That earlier call was executed");
    }

    @Test
    void runThatReachesItsUnknownOutcomeWithOtherArgumentsPausesUntilItIsSettled() {
        Attempt first = start("s", "r1");
        first.begin("t1", key("1", "1"), "'is_strict':true");
        pass(CLAIM.plus(LEASE));
        Attempt second = resume(first);
        String[] changed = {key("1", "1"), amount(6), "'is_strict':true"};

        assertThat(verdict(second.begin("t2", changed))).isEqualTo("pause");

        asOperator("tools.reconcile", "{'key':'pay/1','outcome':'succeeded'}");
        assertThat(second.begin("t2", changed).text("text")).contains("That earlier call was executed");
        assertThat(call("runs.get", second.ref()).has("undelivered_calls")).isFalse();
    }

    @Test
    void grantedApprovalIsListedUntilItsCallIsReached() {
        Attempt first = pausedForApproval("s", "r1");
        assertThat(call("runs.get", first.ref()).has("unused_approvals")).isFalse();
        decide("pay@s-t1", "approved");
        Attempt second = serve(first, "ready");

        assertThat(call("runs.get", second.ref()).items("unused_approvals"))
                .containsExactly(DocumentBuilder.string("pay@s-t1"));
        second.execute("t1", "succeeded", APPROVAL);
        assertThat(call("runs.get", second.ref()).has("unused_approvals")).isFalse();
    }
}
