package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The end of approvals and pauses when their run is superseded or ends. */
class SupersedingTest extends RunFixture {
    private static final String ID = "pay@s-t1";

    @Test
    void newMessageSupersedesAPausedRunAndWithdrawsItsApproval() {
        Attempt paused = pausedForApproval("s", "r1");

        DocumentBuilder recorded = call("id-1", "events.record", new Attempt("s", "r2").starting());

        assertThat(recorded.toText()).isEqualTo("{\"sequences\":[4],\"event_count\":5}");
        assertThat(paused.status()).isEqualTo("superseded");
        assertThat(approval(ID).text("status")).isEqualTo("refused");
        assertThat(approval(ID).object("decision").text("decision")).isEqualTo("refused");
        assertThat(withdrawal(ID)).isEqualTo("a new message superseded its run");
        assertThat(decide(ID, "approved")).contains("was withdrawn");
        assertThat(pauses()).isEmpty();
        assertThat(call("approval.list", "{}").items("approvals")).isEmpty();
        assertThat(payloads("s", "approval_decided").getFirst().toText().replace('"', '\''))
                .startsWith(
                        "{'v':1,'key':'t1/decided','agent':'a','run':'r1','call_id':'t1','id':'pay@s-t1','status':'withdrawn'");
        assertThat(verdict(new Attempt("s", "r1").acquire("resume", "'is_named':true")))
                .isEqualTo("superseded");
    }

    @Test
    void retryOfASupersedingStartReturnsItsOwnSequences() {
        pausedForApproval("s", "r1");
        String request = new Attempt("s", "r2").starting();
        String first = call("id-1", "events.record", request).toText();

        assertThat(call("id-1", "events.record", request).toText()).isEqualTo(first);
    }

    @Test
    void grantedApprovalIsWithdrawnAndCannotBeUsed() {
        Attempt first = pausedForApproval("s", "r1");
        decide(ID, "approved", "'by':'grace'");
        Attempt checked = resume(first);
        checked.begin("t1", APPROVAL, "'check_only':true");
        checked.release("paused");

        start("s", "r2");

        assertThat(approval(ID).object("withdrawal").text("approved_by")).isEqualTo("grace");
        assertThat(attempt("tools.claim", claiming("s", ID, "'approval':'" + ID + "'")))
                .contains("FENCED");
        assertThat(texts(payloads("s", "approval_decided"), "status")).containsExactly("approved", "withdrawn");
    }

    @Test
    void runningRunsAndOtherAgentsAreSparedUnlessTheScopeIsTheSession() {
        Attempt running = start("s", "running");
        Attempt paused = pausedForApproval("s", "r1", "'agent':'b'");

        start("s", "r2");
        assertThat(paused.status()).isEqualTo("paused");
        start("s", "r3", "'supersede':'session'");

        assertThat(paused.status()).isEqualTo("superseded");
        assertThat(running.status()).isEqualTo("running");
    }

    @Test
    void refusingMessageNamesThePauseAndChangesNothingUnlessItIsForced() {
        Attempt paused = pausedForApproval("s", "r1");
        Attempt next = new Attempt("s", "r2");
        assertThat(attempt("events.record", next.starting("'on_message':'refuse'")))
                .contains("run_exists");

        DocumentBuilder answer = next.acquire("new", "'on_message':'refuse','input':'other'");

        assertThat(verdict(answer)).isEqualTo("paused");
        assertThat(answer.object("pause").toText().replace('"', '\''))
                .isEqualTo("{'kind':'approval','ref':'pay@s-t1','tool':'pay','arguments':{'amount':5}}");
        assertThat(approval(ID).text("status")).isEqualTo("pending");
        start("s", "r3", "'on_message':'refuse','force':true");
        assertThat(paused.status()).isEqualTo("superseded");
    }

    @Test
    void pauseWithoutARunIsRefusedOrSupersededLikeAnyOther() {
        pauseWithoutRun("s", "a");
        assertThat(verdict(new Attempt("s", "r1").acquire("new", "'on_message':'refuse'")))
                .isEqualTo("paused");
        start("s", "r2", "'agent':'b'");
        assertThat(pauses()).hasSize(1);

        start("s", "r3");

        assertThat(pauses()).isEmpty();
        assertThat(withdrawal(ID)).contains("superseded");
        assertThat(texts(payloads("s", "approval_decided"), "call_id")).containsExactly("t1");
    }

    @Test
    void completionWithdrawsUnusedApprovalsAndFailureKeepsThemUntilTheNextMessage() {
        Attempt completed = start("s", "r1");
        completed.begin("t1", APPROVAL);
        completed.release("completed");
        Attempt failed = start("s", "r2");
        failed.begin("t2", APPROVAL);
        failed.release("failed");

        assertThat(withdrawal(ID)).isEqualTo("its run completed without it");
        assertThat(approval("pay@s-t2").text("status")).isEqualTo("pending");
        start("s", "r3");
        assertThat(withdrawal("pay@s-t2")).isEqualTo("its run failed and was not resumed");
        assertThat(pauses()).isEmpty();
    }

    @Test
    void moreApprovalsThanFitInOneCommitAreAllWithdrawn() {
        Attempt run = start("s", "r1");
        IntStream.range(0, 130).forEach(number -> run.begin("t" + number, APPROVAL));
        run.release("paused");

        start("s", "r2");

        assertThat(pauses()).isEmpty();
        assertThat(payloads("s", "approval_decided")).hasSize(130);
        assertThat(call("approval.list", "{}").items("approvals")).isEmpty();
    }

    @Test
    void runIsEitherAcquiredOrSuperseded() {
        for (int round = 0; round < 10; round++) {
            String session = "s" + round;
            Attempt paused = pausedForApproval(session, "r1");
            Attempt resumed = new Attempt(session, "r1");

            List<String> results = race(
                    2,
                    number -> number == 0
                            ? verdict(resumed.acquire("resume", "'is_named':true"))
                            : start(session, "r2").id);

            boolean isAcquired = results.getFirst().equals("acquired");
            assertThat(paused.status()).isEqualTo(isAcquired ? "running" : "superseded");
            assertThat(approval(paused.idOf("t1")).text("status")).isEqualTo(isAcquired ? "pending" : "refused");
        }
    }

    @Test
    void approvalThatRacesWithANewMessageEndsWithdrawn() {
        for (int round = 0; round < 10; round++) {
            String session = "s" + round;
            String id = pausedForApproval(session, "r1").idOf("t1");

            race(2, number -> number == 0 ? decide(id, "approved") : start(session, "r2").id);

            assertThat(withdrawal(id)).contains("superseded");
            assertThat(attempt("approval.use", "{'id':'" + id + "','action':'pay','arguments':{'amount':5}}"))
                    .contains("FENCED");
        }
    }

    @Test
    void staleWorkerEitherClaimsOrLosesItsApproval() {
        for (int round = 0; round < 10; round++) {
            String session = "s" + round;
            Attempt stale = start(session, "r1");
            stale.begin("t1", APPROVAL);
            decide(stale.idOf("t1"), "approved");
            pass(LEASE);

            List<String> results = race(3, number -> switch (number) {
                case 0 -> attempt("guard.begin", stale.beginning("t1", APPROVAL));
                case 1 -> attempt("guard.begin", stale.beginning("t2", APPROVAL, amount(6)));
                default -> start(session, "r2").id;
            });

            assertThat(approval(stale.idOf("t1")).text("status"))
                    .isEqualTo(results.getFirst().contains("run_lost") ? "refused" : "used");
            assertThat(call("approval.list", "{}").items("approvals")).isEmpty();
        }
    }
}
