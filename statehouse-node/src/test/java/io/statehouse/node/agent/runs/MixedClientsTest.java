package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Guards beside the clients of release 0.2, which use {@code approval.request} and {@code tools.claim} themselves. */
class MixedClientsTest extends RunFixture {
    private void executeWithoutRun(String session, String key, String outcome, String... more) {
        long token = call("tools.claim", claiming(session, key)).number("token");
        call(
                "tools.finish",
                object("'key':'%s','token':%d,'outcome':'%s','output':'old'".formatted(key, token, outcome), more));
    }

    private static String toolPause(String key) {
        return "'error':'outcome unknown: timeout','record':{'session_id':'s','pause':{'id':'t1','agent':'a','kind':'tool','ref':'"
                + key + "'}}";
    }

    private Attempt resumeWithoutRun() {
        Attempt run = new Attempt("s", "r1");
        assertThat(verdict(run.acquire("resume"))).isEqualTo("started");
        return run;
    }

    @Test
    void guardUsesAnApprovalThatAReleasedClientRequested() {
        pauseWithoutRun("s", "a");
        decide("pay@s-t1", "approved");

        resumeWithoutRun().execute("t1", "succeeded", APPROVAL);

        assertThat(approval("pay@s-t1").text("status")).isEqualTo("used");
        assertThat(payloads("s", "approval_requested")).hasSize(1);
        assertThat(pauses()).isEmpty();
    }

    @Test
    void approvalOfAReleasedClientCoversOnlyItsArguments() {
        pauseWithoutRun("s", "a");
        decide("pay@s-t1", "approved");

        assertThat(resumeWithoutRun().begin("t1", APPROVAL, amount(6)).text("id"))
                .isEqualTo("pay@s-t1~2");
    }

    @Test
    void releasedClientUsesAnApprovalThatAGuardRequested() {
        Attempt first = pausedForApproval("s", "r1");
        decide("pay@s-t1", "approved");

        assertThat(call("tools.claim", claiming("s", "pay@s-t1", "'approval':'pay@s-t1'"))
                        .has("token"))
                .isTrue();
        assertThat(verdict(resume(first).begin("t1", APPROVAL))).isEqualTo("wait");
    }

    @Test
    void guardFindsTheUnknownOutcomeOfItsStepWithoutTheErrorPrefix() {
        executeWithoutRun("s", "pay@s-t1", "unknown", toolPause("pay@s-t1"));

        assertThat(resumeWithoutRun().begin("t1", amount(6)).text("id")).isEqualTo("pay@s-t1");
        assertThat(texts(payloads("s", "tool_outcome_unknown"), "error")).containsExactly("timeout");
    }

    @Test
    void unknownOutcomeOfAReleasedClientOutlivesItsPause() {
        executeWithoutRun("s", "pay@s-t1", "unknown", toolPause("pay@s-t1"));
        Attempt next = start("s", "r2");
        assertThat(pauses()).isEmpty();

        assertThat(next.begin("t2").text("id")).isEqualTo("pay@s-t1");
    }

    @Test
    void guardFindsKeysOfAReleasedClientWithAndWithoutAMask() {
        executeWithoutRun("old", "pay/7", "succeeded");
        executeWithoutRun("old", "pay/*8", "succeeded");
        Attempt run = start("s", "r1");

        assertThat(run.begin("t1", key("7", "*7")).text("output")).isEqualTo("old");
        assertThat(run.begin("t2", key("8", "*8")).text("output")).isEqualTo("old");
        assertThat(run.begin("t3", key("8", "#8")).text("output")).isEqualTo("old");
        assertThat(run.begin("t4", key("7", "7"), amount(6)).text("status")).isEqualTo("conflict");
    }

    @Test
    void releasedClientReusesOrRefusesTheKeyOfAGuard() {
        start("s", "r1").execute("t1", "succeeded", key("7", "*7"));

        assertThat(call("tools.claim", claiming("old", "pay/*7")).text("output"))
                .isEqualTo("paid");
        assertThat(attempt("tools.claim", claiming("old", "pay/7"))).contains("other_input");
    }

    @Test
    void releasedClientCannotClaimAFailedKeyThatHasSinceRunUnderAnotherMask() {
        Attempt run = start("s", "r1");
        run.execute("t1", "failed", key("7", "*7"));
        run.execute("t2", "succeeded", key("7", "7"));

        assertThat(attempt("tools.claim", claiming("old", "pay/*7"))).contains("other_input");
    }

    @Test
    void oneOfManyClientsOfBothKindsClaimsAKey() {
        for (int round = 0; round < 5; round++) {
            String order = "o" + round;
            List<Attempt> runs = race(4, number -> start(order + number, "r"));

            List<Boolean> granted = race(
                    8,
                    number -> number < 4
                            ? verdict(runs.get(number).begin("t1", key(order, "*" + order)))
                                    .equals("execute")
                            : attempt(
                                            "tools.claim",
                                            claiming("old" + number, number < 6 ? "pay/" + order : "pay/*" + order))
                                    .contains("\"token\""));

            // Released clients with different masks cannot see each other, but a guard excludes them all.
            assertThat(granted).contains(true);
            if (granted.subList(0, 4).contains(true)) {
                assertThat(granted).containsOnlyOnce(true);
            }
        }
    }

    @Test
    void recordOfAReleasedClientBelongsToTheUserOfItsSession() {
        call("events.create_session", "{'id':'ada'," + user("ada") + "}");
        executeWithoutRun("ada", "pay/7", "succeeded");
        executeWithoutRun("anonymous", "pay/8", "succeeded");
        Attempt ada = start("s", "r1", user("ada"));

        assertThat(verdict(ada.begin("t1", key("7", "7")))).isEqualTo("reuse");
        assertThat(verdict(ada.begin("t2", key("8", "8")))).isEqualTo("refuse");
        assertThat(verdict(start("t", "r2", user("bob")).begin("t1", key("7", "7"))))
                .isEqualTo("refuse");
    }

    @Test
    void claimOfAReleasedClientDoesNotInheritTheOwnerOfAFailedOne() {
        Attempt ada = start("s", "r1", user("ada"));
        ada.execute("t1", "failed", key("7", "7"));
        call("events.create_session", "{'id':'bob'," + user("bob") + "}");
        executeWithoutRun("bob", "pay/7", "succeeded");

        assertThat(verdict(ada.begin("t2", key("7", "7")))).isEqualTo("refuse");
    }
}
