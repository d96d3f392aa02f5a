package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds stop tools without a guard, and warn if they may stop nothing. */
class UnguardedHoldTest extends ReviewFixture {
    private static final String CALLED = step("tool_called", "t/called", "r", "", "'tool_name':'mail'");
    private static final String RESULT = step("tool_result", "t/result", "r", "", "'tool_name':'mail'");

    private static String mailing(Attempt run, String more) {
        return run.fenced().replace("'run':{", "'run':{'tool':'mail'," + more);
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent:a", "tool:mail", "label:user=ada"})
    void heldCallWaitsUntilTheHoldIsLifted(String scope) {
        Attempt run = start("s", "r", user("ada"));
        hold(scope);

        assertThat(attempt("events.record", mailing(run, ""))).contains(scope + " is on hold");
        call("events.record", mailing(run, "'held_by':'" + scope + "',"));
        run.release("paused");
        assertThat(poll()).isEmpty();

        lift(scope);
        call("events.record", mailing(serve(run, "ready"), ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent:a", "tool:mail", "label:user=ada"})
    void scopeThatWasNeverRecordedGetsAWarning(String scope) {
        start("s", "r", user("ada")).release("completed");
        record("s", RESULT);
        pass(DAY.multipliedBy(30));

        assertThat(hold(scope).has("warnings")).isFalse();
        assertThat(hold(scope + "x").toText()).contains(scope + "x matches no ");
    }

    @Test
    void toolOfAReleasedClientGetsAWarningForAWeek() {
        record("s", CALLED);
        record("s", RESULT);
        assertThat(hold("tool:mail").toText()).contains("may not stop tool:mail: on " + today());

        pass(DAY.multipliedBy(7));
        record("s", CALLED);
        assertThat(hold("tool:mail").has("warnings")).isFalse();
    }
}
