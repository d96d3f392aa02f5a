package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker gives up on a {@code guard.begin} whose response it has not received. */
class AbandonedRequestsTest extends RunFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void claimIsReleasedEvenAfterItHasLapsedAndItsRunHasEnded(boolean isLate) {
        Attempt run = start("s", "r");
        call("lost", "guard.begin", run.beginning("t1"));
        if (isLate) {
            run.release("failed");
            pass(CLAIM.plus(Duration.ofSeconds(1)));
            assertThat(status(run)).isEqualTo("ambiguous");
        }

        assertThat(abandon(run, "lost")).isTrue();
        assertThat(call("abandon-lost", "guard.abandon", abandoning(run, "lost"))
                        .flag("released"))
                .isTrue();

        assertThat(status(run)).isEqualTo("failed");
        (isLate ? resume(run) : run).execute("t1", "succeeded");
    }

    @Test
    void approvalStillCoversTheCall() {
        Attempt paused = pausedForApproval("s", "r");
        decide(paused.idOf("t1"), "approved");
        Attempt run = serve(paused, "ready");
        call("lost", "guard.begin", run.beginning("t1", APPROVAL));

        abandon(run, "lost");

        run.execute("t1", "succeeded", APPROVAL);
    }

    @Test
    void claimOfACompoundRequestIsReleased() {
        Attempt run = start("s", "r");
        String items =
                "'method':'compound','items':[{'method':'events.record','params':%s},{'method':'guard.begin','params':%s}]"
                        .formatted(run.fenced(), run.beginning("t1"));
        assertThat(connect("lost", "AgentService/Execute", items)).contains("execute");

        assertThat(abandon(run, "lost")).isTrue();
    }

    @Test
    void claimOfAnotherRequestForTheSameStepIsKept() {
        Attempt run = start("s", "r");
        call("lost-not", "guard.begin", run.beginning("t1"));

        assertThat(abandon(run, "lost")).isFalse();
        assertThat(call("abandon-lost", "guard.abandon", abandoning(run, "lost"))
                        .flag("released"))
                .isFalse();

        assertThat(status(run)).isEqualTo("running");
    }

    @Test
    void laterClaimOfAnotherRunIsKept() {
        Attempt run = start("s", "r");
        DocumentBuilder claim = call("lost", "guard.begin", run.beginning("t1", key("A", "A")));
        pass(CLAIM.plus(Duration.ofSeconds(1)));
        call("tools.reconcile", "{'key':'%s','outcome':'failed'}".formatted(claim.text("key")));
        assertThat(verdict(start("t", "r").begin("t1", key("A", "A")))).isEqualTo("execute");

        assertThat(abandon(run, "lost")).isFalse();

        assertThat(call("tools.get", "{'key':'pay/A'}").text("status")).isEqualTo("running");
    }

    @Test
    void requestThatArrivesAfterwardsGetsNoClaim() {
        Attempt run = start("s", "r");

        assertThat(abandon(run, "delayed")).isFalse();

        assertThat(send("delayed", "guard.begin", run.beginning("t1"))).contains("abandoned");
        run.execute("t1", "succeeded");
    }

    @Test
    void requestThatRacesWithItsAbandonmentLeavesNoClaim() {
        for (int round = 0; round < 20; round++) {
            Attempt run = start("s" + round, "r");
            String id = "racing-" + round;

            List<Boolean> _ = race(
                    2,
                    n -> n == 0
                            ? abandon(run, id)
                            : send(id, "guard.begin", run.beginning("t1")).isEmpty());

            assertThat(attempt("tools.get", "{'key':'%s'}".formatted(run.idOf("t1"))))
                    .doesNotContain("running");
        }
    }

    private boolean abandon(Attempt run, String request) {
        return call("abandon-" + request, "guard.abandon", abandoning(run, request))
                .flag("released");
    }

    private static String abandoning(Attempt run, String request) {
        return object(run.at("t1"), "'request':'" + request + "'");
    }

    private String status(Attempt run) {
        return call("tools.get", "{'key':'%s'}".formatted(run.idOf("t1"))).text("status");
    }
}
