package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A resumed run that derives another key from equal arguments, as when the key reads the tenant. */
class ChangedKeyTest extends RunFixture {
    private static final String STRICT = "'is_strict':true";
    private static final String ENTRY = "'entry':'bill','request':'q'";
    private static final String OWN = "'plan':null,'replay':{'is_own':true,'errors':0}";
    private static final String NORTH = key("north/7", "north/7");
    private static final String SOUTH = key("south/7", "south/7");
    private static final String MASKED_NORTH = key("north/7", "[masked]/7");

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"t1, \"'plan':'plan-t1'\"", "t2, \"'plan':null\""})
    void approvalOfOneKeyDoesNotExecuteAnother(String step, String plan) {
        Attempt first = start("s", "r1");
        String id = first.begin("t1", STRICT, APPROVAL, NORTH, plan).text("id");
        first.release("paused");
        decide(id, "approved");
        Attempt run = resume(first);

        DocumentBuilder paused = run.begin(step, STRICT, APPROVAL, SOUTH, plan);

        assertThat(verdict(paused)).isEqualTo("pause");
        assertThat(withdrawal(id)).isEqualTo("the key of its call changed");
        assertThat(texts(pauses(), "ref")).containsExactly(paused.text("id"));
        decide(paused.text("id"), "approved");
        assertThat(run.execute(step, "succeeded", STRICT, APPROVAL, SOUTH, plan))
                .isEqualTo("pay/south/7");
    }

    @Test
    void newMaskOfTheKeyKeepsTheApproval() {
        Attempt first = start("s", "r1");
        decide(first.begin("t1", STRICT, APPROVAL, NORTH).text("id"), "approved");
        first.release("paused");

        assertThat(verdict(resume(first).begin("t1", STRICT, APPROVAL, MASKED_NORTH)))
                .isEqualTo("execute");
    }

    @Test
    void unknownOutcomeIsLookedUpOnlyUnderItsOwnKey() {
        Attempt first = start("s", "r1");
        first.execute("t1", "unknown", STRICT, RECONCILES, NORTH);
        first.release("paused");
        Attempt run = resume(first);

        DocumentBuilder paused = run.begin("t1", STRICT, RECONCILES, SOUTH);

        assertThat(verdict(paused)).isEqualTo("pause");
        assertThat(paused.text("id")).isEqualTo("pay/north/7");
        assertThat(verdict(run.begin("t1", STRICT, RECONCILES, NORTH))).isEqualTo("reconcile");
        assertThat(verdict(run.begin("t1", STRICT, RECONCILES, MASKED_NORTH))).isEqualTo("reconcile");
    }

    @Test
    void finishedCallIsNotPaidAgain() {
        Attempt first = start("s", "r1");
        first.execute("t1", "succeeded", STRICT, NORTH);
        first.release("failed");

        assertThat(verdict(resume(first).begin("t1", STRICT, SOUTH))).isEqualTo("reuse");
    }

    @ParameterizedTest
    @ValueSource(strings = {"succeeded", "unknown"})
    void replayedFunctionDoesNotGetTheOutcomeOfAnotherKey(String outcome) {
        Attempt first = start("s", "r1", ENTRY);
        first.execute("north", outcome, STRICT, OWN, RECONCILES, NORTH);
        first.release("failed");
        Attempt run = new Attempt("s", "r1");
        run.acquire("new", ENTRY);

        assertThat(verdict(run.begin("south", STRICT, OWN, RECONCILES, SOUTH))).isEqualTo("wait");
        pass(Duration.ofSeconds(10));
        DocumentBuilder paused = run.begin("south", STRICT, OWN, RECONCILES, SOUTH);

        assertThat(texts(items(approval(paused.text("id")), "earlier"), "key")).containsExactly("pay/north/7");
        decide(paused.text("id"), "approved");
        assertThat(run.execute("south", "succeeded", STRICT, OWN, RECONCILES, SOUTH))
                .isEqualTo("pay/south/7");
    }

    @Test
    void effectThatTheReplayCheckHasNotRecordedIsNotPaidAgain() {
        Attempt first = start("s", "r1");
        first.execute("north", "succeeded", "'plan':null", NORTH);
        first.release("failed");
        Attempt second = resume(first);
        assertThat(verdict(second.begin("north", STRICT, OWN, NORTH))).isEqualTo("reuse");
        second.release("failed");

        assertThat(verdict(resume(second).begin("south", STRICT, OWN, SOUTH))).isEqualTo("reuse");
    }

    @Test
    void blockedCallDoesNotLookUpTheOutcomeOfAnotherKey() {
        String typed = RECONCILES + ",'types':[],'idempotency_key':'i'";
        Attempt first = start("s", "r1");
        first.execute("north", "unknown", STRICT, OWN, typed, NORTH);
        first.release("paused");

        DocumentBuilder paused = resume(first).begin("south", STRICT, OWN, typed, SOUTH);

        assertThat(verdict(paused)).isEqualTo("pause");
        assertThat(paused.text("id")).isEqualTo("pay/north/7");
    }

    @Test
    void replayedFunctionMayReachItsKeysInAnotherOrder() {
        Attempt first = start("s", "r1");
        decide(first.begin("north", STRICT, OWN, APPROVAL, NORTH).text("id"), "approved");
        first.release("paused");
        Attempt run = resume(first);

        decide(run.begin("south", STRICT, OWN, APPROVAL, SOUTH).text("id"), "approved");

        assertThat(run.execute("south", "succeeded", STRICT, OWN, APPROVAL, SOUTH))
                .isEqualTo("pay/south/7");
        assertThat(run.execute("north", "succeeded", STRICT, OWN, APPROVAL, NORTH))
                .isEqualTo("pay/north/7");
    }
}
