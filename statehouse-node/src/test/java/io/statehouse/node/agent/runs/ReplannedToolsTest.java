package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.runs.RecordingWorker.Call;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A guarded function inside an unguarded tool, when a resumed run asks its model again and gets another plan. */
class ReplannedToolsTest extends RunFixture {
    private RecordingWorker worker;
    private String replaced;

    @BeforeEach
    void payAndCrash() {
        worker = RecordingWorker.start(this, "s");
        Call tool = plan(List.of("A8")).getFirst();
        pay(tool, "execute");
        replaced = tool.plan();
        worker = worker.resumeAfter("failed");
    }

    @Test
    void otherKeyInPlaceOfThePaymentAsksAPerson() {
        Call tool = plan(List.of("a8"), replaced).getFirst();

        DocumentBuilder paused = begin(tool);

        assertThat(verdict(paused)).isEqualTo("pause");
        assertThat(texts(items(approval(paused.text("id")), "earlier"), "key")).containsExactly("pay/A8");
        decide(paused.text("id"), "approved");
        assertThat(verdict(begin(tool))).isEqualTo("execute");
    }

    @Test
    void newKeyFollowsTheRepeatedPaymentWithoutAQuestion() {
        List<Call> tools = plan(List.of("A8", "B8"), replaced);

        pay(tools.getFirst(), "reuse");
        pay(tools.getLast(), "execute");
    }

    @Test
    void newKeyMayStartBeforeThePaymentThatIsPlannedBesideIt() {
        List<Call> tools = plan(List.of("A8", "B8"), replaced);

        pay(tools.getLast(), "execute");
        pay(tools.getFirst(), "reuse");
    }

    @Test
    void approvalThatAnotherPlanLeavesBehindDoesNotKeepTheRunReady() {
        Call first = plan(List.of("a8"), replaced).getFirst();
        String left = begin(first).text("id");
        decide(left, "approved");
        worker = worker.resumeAfter("paused");

        String pending = begin(plan(List.of("A-8"), first.plan()).getFirst()).text("id");
        worker.attempt.release("paused");

        assertThat(texts(pauses(), "ref")).containsExactly(pending);
        assertThat(withdrawal(left)).isEqualTo("its run was resumed and did not plan the call again");
    }

    private List<Call> plan(List<String> orders, String... left) {
        String request = worker.ask("", List.of(RecordingWorker.user("refund")));
        List<Call> tools = orders.stream()
                .map(order -> {
                    String step = order + "-" + worker.attempt.token;
                    return new Call(step, step, "delegate", order, request + "/response", "");
                })
                .toList();
        worker.respond(request, "", tools, left);
        return tools;
    }

    private DocumentBuilder begin(Call tool) {
        worker.enter(tool);
        return worker.begin(
                function(tool),
                "'plan':null,'is_strict':true",
                key(tool.text(), tool.text()),
                "'within':{'steps':[],'plan':'%s','token':'t'}".formatted(tool.plan()),
                "'replay':{'is_own':true,'errors':0,'task':'%s'}".formatted(tool.step()));
    }

    private void pay(Call tool, String expected) {
        DocumentBuilder verdict = begin(tool);
        assertThat(verdict(verdict)).isEqualTo(expected);
        worker.finish(function(tool), verdict);
        worker.leave(tool, "paid");
    }

    private static Call function(Call tool) {
        return new Call("in-" + tool.step(), "call-" + tool.text(), "pay", tool.text(), "", tool.step());
    }
}
