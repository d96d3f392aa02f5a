package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.runs.RecordingWorker.Call;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cases of the rule for calls without a key that {@link AgentTree} does not generate, and the person's question. */
@Tag("cluster")
class UnkeyedCallsTest extends RunFixture {
    private static final String PAY = RecordingWorker.user("pay");
    private static final String AGAIN = RecordingWorker.user("are you there?");

    private static Call plan(RecordingWorker worker, String step, String text, String... messages) {
        String request = worker.ask("", List.of(messages));
        var call = new Call(step, step, "pay", text, request + "/response", "");
        worker.respond(request, "", List.of(call));
        return call;
    }

    private static Call pay(RecordingWorker worker, String step, String text, String... messages) {
        Call call = plan(worker, step, text, messages);
        DocumentBuilder verdict = worker.begin(call);
        assertThat(verdict(verdict)).isEqualTo("execute");
        worker.finish(call, verdict);
        return call;
    }

    private static String said(Call call) {
        return RecordingWorker.assistant(List.of(call));
    }

    private RecordingWorker resumedAfterPayment() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        pay(first, "t1", "rent", PAY);
        return first.resumeAfter("failed");
    }

    @Test
    void personSeesTheEarlierCallAndMayNameOnlyThat() {
        RecordingWorker worker = resumedAfterPayment();
        Call reworded = plan(worker, "t2", "the rent", PAY);
        String id = worker.begin(reworded).text("id");

        assertThat(approval(id).toText().replace('"', '\''))
                .contains("'earlier':[{'key':'pay@s-t1','tool':'pay','arguments':{'text':'rent'}}]");
        assertThat(decide(id, "refused", "'same_as':'pay@other'")).contains("not the key of an earlier call");
        assertThat(decide(id, "approved", "'same_as':'pay@s-t1'")).contains("must be refused");
        decide(id, "refused", "'same_as':'pay@s-t1'");
        assertThat(worker.begin(reworded).text("output")).isEqualTo("paid");
        assertThat(pauses()).isEmpty();
    }

    @Test
    void approvalThatShowedNoEarlierCallDoesNotAnswerTheQuestion() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        Call approved = plan(first, "t1", "rent", PAY);
        decide(first.begin(approved, APPROVAL).text("id"), "approved");
        RecordingWorker second = first.resumeAfter("failed");
        pay(second, "t2", "the rent", PAY);

        assertThat(second.resumeAfter("failed").begin(approved, APPROVAL).text("id"))
                .isEqualTo("pay@s-t1~2");
    }

    @Test
    void equalCallFromOtherMessagesIsNotAdopted() {
        RecordingWorker worker = resumedAfterPayment();

        assertThat(verdict(worker.begin(plan(worker, "t2", "rent", RecordingWorker.user("a summary")))))
                .isEqualTo("pause");
    }

    @Test
    void idempotencyKeySurvivesANewPlanInAnotherRun() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        first.attempt.finish("t1", first.begin(plan(first, "t1", "rent", PAY), "'idempotency_key':'first'"), "failed");
        first.attempt.release("failed");
        RecordingWorker next = RecordingWorker.start(this, "s");

        assertThat(next.begin(plan(next, "t2", "rent", PAY), "'idempotency_key':'second'")
                        .text("idempotency_key"))
                .isEqualTo("first");
    }

    @Test
    void secondMessageDuringAPaymentGetsItsResult() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        Call running = plan(first, "t1", "rent", PAY);
        DocumentBuilder claim = first.begin(running);
        RecordingWorker second = RecordingWorker.start(this, "s");
        Call equal = plan(second, "t2", "rent", PAY, said(running), running.result("unknown"), AGAIN);
        first.finish(running, claim);
        first.attempt.release("completed");

        assertThat(verdict(second.begin(equal))).isEqualTo("reuse");
    }

    @Test
    void concurrentRunAsksOnlyAboutAnEqualCall() {
        pay(RecordingWorker.start(this, "s"), "t1", "rent", PAY);
        RecordingWorker second = RecordingWorker.start(this, "s");
        Call other = pay(second, "t2", "water", AGAIN);

        assertThat(verdict(second.begin(plan(second, "t3", "rent", AGAIN, said(other), other.result("paid")))))
                .isEqualTo("pause");
    }

    @Test
    void resentMessageAsksAboutAPaymentThatFollowedASummary() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        String summary = RecordingWorker.user("a summary");
        first.ask("", List.of(PAY));
        Call paid = pay(first, "t1", "rent", PAY, summary);
        first.respond(first.ask("", List.of(PAY, summary, said(paid), paid.result("paid"))), "", List.of());
        first.attempt.release("failed");
        RecordingWorker resent = RecordingWorker.start(this, "s");
        resent.ask("", List.of(PAY));

        Call reworded = plan(resent, "t2", "the rent", PAY, RecordingWorker.user("another summary"));

        assertThat(verdict(resent.begin(reworded))).isEqualTo("pause");
    }

    @Test
    void effectOfAnotherUserIsNeitherAdoptedNorShown() {
        RecordingWorker ada = RecordingWorker.start(this, "s", user("ada"));
        pay(ada, "t1", "rent", PAY);
        ada.attempt.release("failed");

        pay(RecordingWorker.start(this, "s", user("bob")), "t2", "rent", PAY);
    }

    @Test
    void callIsNewOnceTheModelHasBeenToldAReconciledResult() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        Call unknown = plan(first, "t1", "rent", PAY);
        first.attempt.finish("t1", first.begin(unknown), "unknown");
        first.attempt.release("paused");
        assertThat(call("guard.result", "{'session_id':'s','step':'t1'}").flag("succeeded"))
                .isFalse();
        call("tools.reconcile", "{'key':'pay@s-t1','outcome':'succeeded','output':'by hand'}");
        String told = call("guard.result", "{'session_id':'s','step':'t1'}").text("output");

        pay(RecordingWorker.start(this, "s"), "t2", "rent", PAY, said(unknown), unknown.result(told), AGAIN);
    }

    @Test
    void parallelBranchKeepsItsOwnPaymentAcrossACrash() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        first.branch = "y";
        first.ask("", List.of(PAY));
        first.branch = "x";
        pay(first, "t1", "rent", PAY);
        RecordingWorker second = first.resumeAfter("failed");
        second.branch = "y";

        pay(second, "t2", "rent", PAY);
    }

    @Test
    void equalConversationThatOverlapsThePaymentDoesNotAdoptIt() {
        RecordingWorker worker = RecordingWorker.start(this, "s");
        Call first = plan(worker, "t1", "rent", PAY);
        Call second = plan(worker, "t2", "rent", PAY);
        worker.finish(first, worker.begin(first));

        assertThat(verdict(worker.begin(second))).isEqualTo("pause");
    }

    @Test
    void declinedCallKeepsItsErrorOnceALaterOneHasPaid() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        Call declined = plan(first, "t1", "rent", PAY);
        first.attempt.finish("t1", first.begin(declined), "failed", "'error':'declined'");
        pay(first, "t2", "less rent", PAY, said(declined), declined.result("declined"));
        RecordingWorker second = first.resumeAfter("paused");

        assertThat(second.begin(plan(second, "t3", "rent", PAY)).text("text")).isEqualTo("declined");
    }

    @Test
    void nextNodeAfterAnInterruptAsksNobody() {
        RecordingWorker first = RecordingWorker.start(this, "s");
        Call rent = pay(first, "t1", "rent", PAY);
        first.respond(first.ask("", List.of(PAY, said(rent), rent.result("paid"))), "", List.of());

        pay(first.resumeAfter("paused"), "t2", "water", AGAIN);
    }

    @ParameterizedTest
    @CsvSource({"node,2,rent,reuse", "node,2,the rent,pause", "node,1,rent,execute", "next,2,rent,execute"})
    void onlyARetryOfItsOwnTaskOrphansAnAnsweredCall(String task, int attempt, String text, String expected) {
        RecordingWorker worker = RecordingWorker.start(this, "s");
        worker.tasks = "{'node':1}";
        Call rent = pay(worker, "t1", "rent", PAY);
        worker.respond(worker.ask("", List.of(PAY, said(rent), rent.result("paid"))), "", List.of());
        worker.tasks = "{'%s':%d}".formatted(task, attempt);

        assertThat(verdict(worker.begin(plan(worker, "t2", text, PAY)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"failed,pause", "paused,execute"})
    void inputThatIsRepeatedAfterItsAnswerAsksOnlyAfterAFault(String end, String expected) {
        RecordingWorker first = RecordingWorker.start(this, "s");
        Call rent = pay(first, "t1", "rent", PAY);
        first.respond(first.ask("", List.of(PAY, said(rent), rent.result("paid"))), "", List.of());
        RecordingWorker second = first.resumeAfter(end);
        String answer = RecordingWorker.assistant(List.of());

        Call again = plan(second, "t2", "rent", PAY, said(rent), rent.result("paid"), answer, PAY);

        assertThat(verdict(second.begin(again))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"d,rent,pause", "d,the rent,pause", "'',rent,pause", "'',water,execute"})
    void subagentThatOutlivesItsRunAsksAboutThePaymentOfItsRetry(String parent, String text, String expected) {
        RecordingWorker caller = RecordingWorker.start(this, "s");
        String outer = caller.ask("", List.of(AGAIN));
        var delegate = new Call("d", "d", "delegate", "pay", outer + "/response", "");
        caller.respond(outer, "", List.of(delegate));
        caller.enter(delegate);
        String request = caller.ask(parent, List.of(PAY));
        var rent = new Call("t1", "t1", "pay", "rent", request + "/response", parent);
        caller.respond(request, parent, List.of(rent));
        caller.finish(rent, caller.begin(rent));
        caller.leave(delegate, "done");
        caller.attempt.release("completed");
        RecordingWorker late = RecordingWorker.startInBackground(this, "s");

        assertThat(verdict(late.begin(plan(late, "t2", text, PAY)))).isEqualTo(expected);
    }

    @Test
    void backgroundRunsOfTwoTurnsEachPay() {
        for (String step : List.of("t1", "t2")) {
            RecordingWorker late = RecordingWorker.startInBackground(this, "s");
            pay(late, step, "rent", PAY);
            late.attempt.release("completed");
        }
    }

    @Test
    void longRunThatStartsOverMeetsAllOfItsCalls() {
        RecordingWorker worker = RecordingWorker.start(this, "s");
        for (String expected : List.of("execute", "reuse")) {
            List<String> messages = new ArrayList<>(List.of(PAY));
            for (int number = 0; number < 60; number++) {
                Call call = plan(worker, expected + number, "rent", messages.toArray(String[]::new));
                DocumentBuilder verdict = worker.begin(call);
                assertThat(List.of(verdict(verdict), verdict.text("key")))
                        .containsExactly(expected, "pay@s-execute" + number);
                worker.finish(call, verdict);
                messages.addAll(List.of(said(call), call.result("paid")));
            }
            worker = worker.resumeAfter("failed");
        }
    }
}
