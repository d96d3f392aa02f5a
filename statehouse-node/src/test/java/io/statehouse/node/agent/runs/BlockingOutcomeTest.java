package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reconciliation of an unknown outcome by a later call that it blocks. */
class BlockingOutcomeTest extends RunFixture {
    private static final String FIRST = order(1);
    private static final String LATER = order(2);

    @Test
    void laterCallGetsTheExactInputAndSettlesIt() {
        leaveUnknown("'input':{'to':'x','amount':10.50}");
        Attempt run = start("s", "r2");

        DocumentBuilder asked = run.begin("t2", LATER);

        assertThat(asked.object("blocking").object("input").toText()).isEqualTo("{\"to\":\"x\",\"amount\":10.50}");
        assertThat(asked.object("blocking").text("idempotency_key")).isEqualTo("i1");
        assertThat(asked.has("idempotency_key")).isFalse();
        run.begin("t2", LATER, about(asked, "succeeded"));
        assertThat(verdict(run.begin("t2", LATER))).isEqualTo("execute");
        assertThat(run.begin("t3", FIRST).text("output")).isEqualTo("found");
    }

    @Test
    void notDoneWaitsForTheLongerSettlingTime() {
        leaveUnknown("");
        Attempt run = start("s", "r2");
        String hasty = LATER + ",'settle_after_ms':0";
        String early = about(run.begin("t2", hasty), "not_done");

        run.begin("t2", hasty, early);
        assertThat(verdict(run.begin("t2", hasty, early))).isEqualTo("wait");
        pass(SETTLE);
        run.begin("t2", hasty, about(run.begin("t2", hasty, early), "not_done"));
        assertThat(verdict(run.begin("t2", hasty))).isEqualTo("execute");
    }

    @Test
    void findingDoesNotSettleAnotherRecordWithTheSameClaimNumber() {
        leaveUnknown("");
        Attempt run = start("s", "r2");
        DocumentBuilder asked = run.begin("t2", LATER);

        assertThat(verdict(run.begin("t2", LATER, finding(asked, "succeeded")))).isEqualTo("reconcile");
        start("other", "r").execute("t1", "unknown", LATER);
        DocumentBuilder own = run.begin("t2", LATER, about(asked, "succeeded"));
        assertThat(verdict(own)).isEqualTo("reconcile");
        assertThat(own.has("blocking")).isFalse();
    }

    @Test
    void severalOutcomesAreReconciledInTurn() {
        Attempt first = start("s", "r1");
        first.execute("t1", "unknown", FIRST, "'plan':'p'");
        first.execute("t3", "unknown", order(3), "'plan':'p'");
        first.release("paused");
        Attempt run = start("s", "r2");

        String found = about(run.begin("t2", LATER), "succeeded");
        run.begin("t2", LATER, found);
        DocumentBuilder next = run.begin("t2", LATER, found);

        assertThat(verdict(next)).isEqualTo("reconcile");
        assertThat(run.begin("t2", LATER, about(next, "unknown")).text("id"))
                .isEqualTo(next.object("blocking").text("key"));
    }

    @ParameterizedTest
    @CsvSource({"succeeded,pause", "not_done,execute"})
    void callsWithoutAKeyAskAboutAPaymentThatTheirRunHasFound(String outcome, String expected) {
        start("s", "r1").execute("t1", "unknown", FIRST, "'key':null");
        Attempt run = start("s", "r2");
        pass(SETTLE);
        String planned = LATER + ",'plan':'p'";

        run.begin("t2", planned, "'key':null", about(run.begin("t2", planned, "'key':null"), outcome));

        assertThat(verdict(run.begin("t2", planned, "'key':null"))).isEqualTo(expected);
        assertThat(verdict(run.begin("t3", planned, "'key':null", amount(3)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'types':null",
                "'input':{'amount':'*','@digest':'d1'}",
                "'idempotency_key':null",
                "'input':{'memo':'LARGE'}"
            })
    void inputThatIsNotKeptExactlyNeedsAPerson(String difference) {
        leaveUnknown(difference.replace("LARGE", "x".repeat(64 << 10)));

        assertThat(start("s", "r2").begin("t2", LATER).text("kind")).isEqualTo("outcome_unknown");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'types':null", "'can_reconcile':false", "'agent':'b'"})
    void releasedClientOrOtherAgentIsNotAsked(String difference) {
        leaveUnknown("");

        assertThat(start("s", "r2").begin("t2", LATER, difference).text("kind")).isEqualTo("outcome_unknown");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'labels':{'user':'bob'}",
                "'labels':{'tenant':'b'}",
                "'context':{'account':2}",
                "'entry':'other'"
            })
    void runThatMayUseAnotherAccountIsNotAsked(String difference) {
        leaveUnknown("");

        assertThat(start("s", "r2", difference).begin("t2", LATER).text("kind")).isEqualTo("outcome_unknown");
    }

    private void leaveUnknown(String difference) {
        Attempt run = start("s", "r1");
        run.execute("t1", "unknown", FIRST, difference);
        run.release("paused");
    }

    private static String order(int number) {
        String name = Integer.toString(number);
        return String.join(
                ",", key(name, name), amount(number), RECONCILES, "'types':[],'idempotency_key':'i" + name + "'");
    }

    private static String about(DocumentBuilder verdict, String outcome) {
        return finding(verdict, outcome)
                .replace("}", ",'blocking_key':'" + verdict.object("blocking").text("key") + "'}");
    }
}
