package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.expiry.ManualSweep;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Calls outside any run, which their callers may never repeat. */
class DirectCallsTest extends RunFixture {
    private static final Duration IDLE = Duration.ofMinutes(10);
    private static final String CALL = "statehouse-call/pay/";
    private static final String UNSERVED = "'entry':'call:pay'";
    private static final String SERVED = "'entry':'execute:pay'";

    @Test
    void callThatNoWorkerMayTakeIsNotStalled() {
        decided(CALL + "refused", UNSERVED, "refused");
        decided(CALL + "approved", UNSERVED, "approved");
        decided(CALL + "served", SERVED, "refused");
        decided("named-alike", UNSERVED, "refused");
        start("statehouse-model/crashed", "1", "'entry':'call:model'");
        pass(IDLE);

        var attention = call("runs.attention", "{}");

        assertThat(texts(items(attention, "runs"), "session_id"))
                .containsExactlyInAnyOrder(CALL + "served", "named-alike");
        assertThat(texts(items(attention, "approvals"), "session")).containsExactly(CALL + "approved");
    }

    @Test
    void callThatWaitsOnlyForItsCallerExpires() {
        decided(CALL + "refused", UNSERVED, "refused");
        start(CALL + "crashed", "1", UNSERVED);
        decided(CALL + "approved", UNSERVED, "approved");
        decided(CALL + "served", SERVED, "refused");
        pausedForApproval(CALL + "pending", "1", UNSERVED);
        start(CALL + "live", "1", UNSERVED).heartbeat(IDLE.multipliedBy(2));
        start(CALL + "claimed", "1", UNSERVED).begin("t1", key("A", "A"));
        Attempt unknown = start(CALL + "unknown", "1", UNSERVED);
        unknown.execute("t1", "unknown", key("B", "B"));
        unknown.release("paused");
        Attempt held = start(CALL + "held", "1", UNSERVED, user("bo"));
        hold("label:user=bo");
        held.begin("t1", key("C", "C"));
        held.release("paused");
        pass(IDLE);

        ManualSweep.pass(log(), agent("").namespace(), IDLE);

        assertThat(texts(items(call("runs.list", "{}"), "runs"), "session_id"))
                .map(id -> id.substring(CALL.length()))
                .containsExactlyInAnyOrder("approved", "served", "pending", "live", "claimed", "unknown", "held");
    }

    @Test
    void searchShowsTheArgumentsAsTheInput() {
        for (String session : List.of(CALL + "1", "conversation")) {
            Attempt attempt = new Attempt(session, "1");
            attempt.acquire("new", UNSERVED);
            attempt.execute("t1", "succeeded", key(session, session));
            attempt.release("completed");
        }

        assertThat(items(call("runs.find", "{}"), "runs"))
                .map(run -> run.text("session_id") + " " + run.text("input"))
                .containsExactlyInAnyOrder(CALL + "1 {\"amount\":5}", "conversation ");
    }

    private void decided(String session, String entry, String decision) {
        decide(pausedForApproval(session, "1", entry).idOf("t1"), decision);
    }
}
