package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Cancelling runs. */
class CancelTest extends RunFixture {
    @Test
    void cancelFencesTheOwnerWithdrawsApprovalsAndListsCallsInFlight() {
        Attempt run = start("s", "r");
        DocumentBuilder claim = run.begin("t1");
        run.begin("t2", APPROVAL, amount(6));
        start("t", "r").begin("t1");

        DocumentBuilder cancelled = call("runs.cancel", run.ref("'reason':'runaway'"));

        assertThat(texts(items(cancelled, "in_flight"), "key")).containsExactly(run.idOf("t1"));
        assertThat(cancelled.object("run").object("cancellation").toText())
                .isEqualTo(object("'by':'agent','reason':'runaway'"));
        assertThat(withdrawal(run.idOf("t2"))).isEqualTo("its run was cancelled");
        assertThat(List.of(
                        attempt("guard.begin", run.beginning("t3")),
                        attempt("events.record", run.fenced()),
                        attempt("events.record", run.starting())))
                .allSatisfy(refusal -> assertThat(refusal).contains("run_lost", "was cancelled"));
        run.finish("t1", claim, "succeeded");
        assertThat(call("tools.get", "{'key':'pay@s-t1'}").text("status")).isEqualTo("succeeded");
        assertThat(run.release("completed")).isFalse();
        assertThat(call("runs.cancel", run.ref()).toText()).isEqualTo(cancelled.toText());
    }

    @Test
    void cancelledPlanIsNeverExecutedButANewMessageWorks() {
        Attempt run = start("s", "r1");
        call(
                "events.record",
                "{'session_id':'s','events':[{'key':'plan-t1','type':'llm_response','payload':{'key':'plan-t1','run':'r1'}}]}");
        run.release("failed");
        call("runs.cancel", run.ref());

        assertThat(verdict(new Attempt("s", "r1").acquire("new", "'is_named':true")))
                .isEqualTo("cancelled");
        assertThat(verdict(new Attempt("s", "r2").acquire("resume"))).isEqualTo("cancelled");
        assertThat(verdict(new Attempt("s", "r2").acquire("continue"))).isEqualTo("cancelled");
        assertThat(attempt("runs.retry", run.ref())).contains("not_retryable");

        Attempt next = start("s", "r2", "'input':'r1'");
        assertThat(next.begin("t1").text("text")).isEqualTo("Not executed: its run was cancelled.");
        next.execute("t2", "succeeded");
        next.release("completed");
        assertThat(verdict(new Attempt("s", "r3").acquire("continue"))).isEqualTo("started");
    }

    @Test
    void completedRunIsLeftAloneAndAnUnknownOneIsNotFound() {
        Attempt run = start("s", "r");
        run.release("completed");

        assertThat(call("runs.cancel", run.ref()).has("commit_ts")).isFalse();
        assertThat(run.status()).isEqualTo("completed");
        assertThat(attempt("runs.cancel", run.ref("'id':'other'"))).contains("NOT_FOUND");
    }

    @Test
    void callsThatRaceWithACancelAreListedOrWithdrawn() {
        for (int round = 0; round < 12; round++) {
            Attempt run = start("s" + round, "r");

            List<DocumentBuilder> answers = race(
                    7,
                    n -> n == 3
                            ? call("runs.cancel", run.ref())
                            : parse(attempt(
                                            "guard.begin",
                                            run.beginning("t" + n, amount(n), "'approval':" + (n % 2 == 1))))
                                    .object("result"));

            assertThat(answers.stream().filter(answer -> answer.has("claim")).map(answer -> answer.text("key")))
                    .containsExactlyInAnyOrderElementsOf(texts(items(answers.get(3), "in_flight"), "key"));
            assertThat(pauses()).isEmpty();
        }
    }
}
