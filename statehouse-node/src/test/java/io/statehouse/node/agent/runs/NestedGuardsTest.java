package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import org.junit.jupiter.api.Test;

/** Guarded calls inside others, truncated plans, and the idempotency key of an effect. */
class NestedGuardsTest extends RunFixture {
    private static final String KEY = key("A", "A");

    private static String within(String token, String... steps) {
        return "'plan':null,'parent':'%s','within':{'steps':['%s'],'token':'%s'}"
                .formatted(steps[0], String.join("','", steps), token);
    }

    @Test
    void claimOfAnEnclosingCallCoversOneExecution() {
        Attempt run = start("s", "r1");
        DocumentBuilder outer = run.begin("t1", KEY, "'idempotency_key':'first'");

        DocumentBuilder inner = run.begin("t2", KEY, within("x", "t1"), "'idempotency_key':'second'");

        assertThat(verdict(inner)).isEqualTo("execute");
        assertThat(inner.has("claim")).isFalse();
        assertThat(inner.text("idempotency_key")).isEqualTo("first");
        assertThat(verdict(run.begin("t2", KEY, within("x", "t1")))).isEqualTo("execute");
        assertThat(verdict(run.begin("t3", KEY, within("y", "t2", "t1")))).isEqualTo("execute");
        assertThat(run.begin("t2", KEY, within("z", "t1")).text("status")).isEqualTo("conflict");
        assertThat(verdict(start("other", "r2").begin("t4", KEY, within("w", "t1"))))
                .isEqualTo("wait");
        run.finish("t1", outer, "succeeded");
        assertThat(verdict(start("later", "r3").begin("t5", KEY))).isEqualTo("reuse");
    }

    @Test
    void innerGuardStillNeedsItsApproval() {
        Attempt first = start("s", "r1");
        DocumentBuilder outer = first.begin("t1", KEY);
        assertThat(first.begin("t2", KEY, APPROVAL, within("x", "t1")).text("id"))
                .isEqualTo("pay@s-t2");
        first.finish("t1", outer, "failed", "'record':null");
        first.release("paused");
        decide("pay@s-t2", "approved");

        Attempt second = serve(first, "ready");
        assertThat(verdict(second.begin("t1", KEY))).isEqualTo("execute");
        assertThat(verdict(second.begin("t2", KEY, APPROVAL, within("y", "t1"))))
                .isEqualTo("execute");
        assertThat(approval("pay@s-t2").text("status")).isEqualTo("used");
    }

    @Test
    void approvalOfAnEnclosingCallCoversOnlyItsArguments() {
        Attempt run = start("s", "r1");
        run.begin("t1", APPROVAL);
        decide("pay@s-t1", "approved");
        run.begin("t1", APPROVAL);

        assertThat(verdict(run.begin("t2", key("B", "B"), APPROVAL, amount(6), within("x", "t1"))))
                .isEqualTo("pause");
        assertThat(verdict(run.begin("t3", KEY, APPROVAL, within("y", "t1")))).isEqualTo("execute");
    }

    @Test
    void callOfATruncatedResponseIsRefusedAndLeavesItsKeyFree() {
        Attempt run = start("s", "r1");
        call(
                "events.record",
                "{'session_id':'s','events':[{'key':'plan-t1','type':'llm_response','payload':{'key':'plan-t1'},"
                        + "'metadata':{'finish_reason':'length'}}]}");

        assertThat(run.begin("t1", KEY).text("text")).contains("token limit");
        assertThat(run.begin("t2", KEY, "'plan':null,'within':{'steps':[],'plan':'plan-t1','token':'x'}")
                        .text("text"))
                .contains("token limit");
        assertThat(verdict(run.begin("t3", KEY, amount(50)))).isEqualTo("execute");
    }

    @Test
    void effectKeepsItsFirstIdempotencyKeyWhileItsArgumentsAgree() {
        Attempt run = start("s", "r1");
        run.execute("t1", "unknown", KEY, "'idempotency_key':'first','defaults':[{'path':['pin'],'value':1}]");
        String masked = "'idempotency_key':'second','input':{'amount':5,'pin':'*'},'settle_after_ms':0";

        DocumentBuilder asked = run.begin("t1", KEY, RECONCILES, masked);
        DocumentBuilder again = run.begin("t1", KEY, RECONCILES, masked, finding(asked, "not_done"));

        assertThat(asked.text("idempotency_key")).isEqualTo("first");
        assertThat(verdict(again)).isEqualTo("execute");
        assertThat(again.text("idempotency_key")).isEqualTo("first");
        run.finish("t1", again, "failed");
        assertThat(run.begin("t2", KEY, amount(6), "'idempotency_key':'third'").text("idempotency_key"))
                .isEqualTo("third");
    }
}
