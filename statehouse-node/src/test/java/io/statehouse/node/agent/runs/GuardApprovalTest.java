package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The approval of a guarded call, across attempts and deployments. */
class GuardApprovalTest extends RunFixture {
    private static final String ID = "pay@s-t1";

    @Test
    void callPausesUntilItIsApprovedAndThenUsesItsApproval() {
        Attempt first = start("s", "r1", user("ada"));
        DocumentBuilder paused = first.begin("t1", APPROVAL, "'agent':'helper','parent':'t0'");
        first.release("paused");

        assertThat(paused.toText().replace('"', '\''))
                .startsWith(
                        "{'verdict':'pause','key':'pay@s-t1','kind':'approval','id':'pay@s-t1','recorded':{'sequences':[2],'event_count':3}")
                .endsWith(
                        "'key':'t1/requested','agent':'helper','parent':'t0','run':'r1','call_id':'t1','id':'pay@s-t1'},'sequence':3}]}");
        assertThat(approval(ID).text("run")).isEqualTo("r1");
        assertThat(approval(ID).object("labels").text("user")).isEqualTo("ada");
        assertThat(call("events.list_pauses", "{'agent':'a'}").items("pauses")).hasSize(1);
        decide(ID, "approved");
        assertThat(first.status()).isEqualTo("ready");

        resume(first).execute("t1", "succeeded", APPROVAL, "'agent':'helper'");

        assertThat(approval(ID).text("status")).isEqualTo("used");
        assertThat(pauses()).isEmpty();
    }

    @Test
    void reasonIsMaskedByTheClientBeforeItIsRecorded() {
        Attempt first = pausedForApproval("s", "r1");
        decide(ID, "refused", "'reason':'card 4242'");
        Attempt run = resume(first);

        assertThat(run.begin("t1", APPROVAL).toText())
                .isEqualTo("{\"verdict\":\"revise\",\"key\":\"pay@s-t1\",\"reason\":\"card 4242\"}");
        DocumentBuilder refused = run.begin("t1", APPROVAL, "'reason':'card ****'");

        assertThat(refused.text("status")).isEqualTo("rejected");
        assertThat(refused.text("text")).isEqualTo("Not executed: the approval was refused. Reason: card ****");
        assertThat(texts(payloads("s", "approval_decided"), "reason")).containsExactly("card ****");
    }

    @Test
    void approvalExpiresAfterTheLifetimeOfItsGuard() {
        Attempt run = start("s", "r1");
        run.begin("t1", APPROVAL, "'approval_ttl_ms':" + Duration.ofDays(7).toMillis());
        pass(Duration.ofDays(6));
        assertThat(verdict(run.begin("t1", APPROVAL))).isEqualTo("pause");
        pass(Duration.ofDays(1));

        assertThat(run.begin("t1", APPROVAL).text("text")).isEqualTo("Not executed: the approval was expired.");
    }

    @Test
    void toolRunsWithTheDefaultsThatWereApproved() {
        String approved = "'defaults':[{'path':['ref'],'value':'A'}],'digest':'dA'";
        Attempt run = start("s", "r1");
        run.begin("t1", APPROVAL, approved);
        decide(ID, "approved");

        DocumentBuilder revise = run.begin("t1", APPROVAL, "'defaults':[{'path':['ref'],'value':'B'}],'digest':'dB'");

        assertThat(revise.toText()).endsWith("\"defaults\":[{\"path\":[\"ref\"],\"value\":\"A\"}]}");
        assertThat(verdict(run.begin("t1", APPROVAL, approved))).isEqualTo("execute");
    }

    @Test
    void changedArgumentsWithdrawTheApprovalAndRequestAnother() {
        String changed = "'defaults':[{'path':['currency'],'value':'EUR'}],'digest':'eur'";
        Attempt first = pausedForApproval("s", "r1");
        decide(ID, "approved");
        Attempt run = resume(first);

        assertThat(run.begin("t1", APPROVAL, changed).text("id")).isEqualTo(ID + "~2");

        assertThat(withdrawal(ID)).isEqualTo("the arguments of its call changed");
        assertThat(texts(payloads("s", "approval_requested"), "key")).containsExactly("t1/requested", "t1/requested/2");
        assertThat(texts(pauses(), "ref")).containsExactly(ID + "~2");
        decide(ID + "~2", "approved");
        assertThat(verdict(run.begin("t1", APPROVAL, changed))).isEqualTo("execute");
    }

    @Test
    void newMaskKeepsTheApproval() {
        Attempt first = pausedForApproval("s", "r1");
        decide(ID, "approved");

        resume(first)
                .execute(
                        "masked",
                        "succeeded",
                        APPROVAL,
                        "'plan':'plan-t1','call_id':'t1','input':{'amount':'*','@digest':'d5'}");

        assertThat(approval(ID).text("status")).isEqualTo("used");
        assertThat(pauses()).isEmpty();
    }

    @Test
    void relaxedGuardDoesNotOverrideARefusal() {
        Attempt first = pausedForApproval("s", "r1");
        decide(ID, "refused");

        assertThat(resume(first).begin("t1").text("status")).isEqualTo("rejected");
    }

    @Test
    void oneApprovalCoversTheAttemptsOfItsCallButNoOtherCall() {
        Attempt run = start("s", "r1");
        run.begin("t1", APPROVAL, key("7", "7"));
        decide(ID, "approved");
        run.finish("t1", run.begin("t1", APPROVAL, key("7", "7")), "failed", "'record':null");

        run.execute("t1", "failed", APPROVAL, key("7", "7"));

        assertThat(run.begin("t2", APPROVAL, key("7", "7")).text("id")).isEqualTo("pay@s-t2");
    }

    @Test
    void approvalIsWithdrawnWhenAnotherCallHasExecutedTheAction() {
        Attempt waiting = start("s", "r1");
        waiting.begin("t1", APPROVAL, key("7", "7"));
        start("other", "r2").execute("t1", "succeeded", key("7", "7"));

        assertThat(verdict(waiting.begin("t1", APPROVAL, key("7", "7")))).isEqualTo("reuse");
        assertThat(withdrawal(ID)).isEqualTo("the action was already executed");
    }

    @Test
    void approvalOfACallThatWaitsForAnotherOutcomeIsStillWithdrawn() {
        Attempt run = start("s", "r1");
        run.begin("t1", APPROVAL);
        decide(ID, "approved");
        run.execute("t2", "unknown", amount(6));
        assertThat(run.begin("t1", APPROVAL).text("kind")).isEqualTo("outcome_unknown");
        run.release("paused");

        start("s", "r2");

        assertThat(withdrawal(ID)).contains("superseded");
    }

    @Test
    void checkRequestsTheApprovalButNeverClaims() {
        Attempt run = start("s", "r1");
        assertThat(verdict(run.begin("t1", APPROVAL, "'check_only':true"))).isEqualTo("pause");
        decide(ID, "approved");

        DocumentBuilder checked = run.begin("t1", APPROVAL, "'check_only':true");

        assertThat(verdict(checked)).isEqualTo("execute");
        assertThat(checked.has("claim")).isFalse();
        assertThat(approval(ID).text("status")).isEqualTo("approved");
        assertThat(call("tools.list", "{}").items("calls")).isEmpty();
    }

    @Test
    void callThatEndsWithoutItsApprovalWithdrawsIt() {
        Attempt run = start("s", "r1");

        run.finish("t1", run.begin("t1", APPROVAL), null);

        assertThat(withdrawal(ID)).isEqualTo("its call ended without it");
        assertThat(pauses()).isEmpty();
    }
}
