package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits are decided in the commit of a claim, and their sums stay exact. */
class ToolLimitTest extends ReviewFixture {
    private static final String DAILY = "'max':'100','per':'day'";
    private static final String ASK = "'over':'ask'";

    @Test
    void toolWithoutAFinishedCallGetsAWarningOnceTheNamespaceHasRuns() {
        String limit = "{'name':'cap','tools':['pay','payy'],'max':'5','per':'day'}";
        assertThat(asOperator("limits.set", limit)).doesNotContain("warnings");
        start("s", "r").release("completed");
        record("s", step("tool_result", "t/result", "r", "", "'tool_name':'pay'"));

        assertThat(List.of(asOperator("limits.set", limit), asOperator("limits.list", "{}")))
                .allSatisfy(response ->
                        assertThat(response).contains("names payy, which").doesNotContain("names pay, which"));
    }

    @Test
    void sumIsBoundedExactlyAndRepeatsCountOnce() {
        limit("cap", "'max':'0.3','per':'day'");
        for (String order : List.of("1", "2", "3")) {
            start(order, "r").execute("t1", "succeeded", key(order, order), input("'0.1'"));
        }
        assertThat(verdict(start("again", "r").begin("t1", key("1", "1"), input("'0.1'"))))
                .isEqualTo("reuse");

        DocumentBuilder refused = start("s", "r").begin("t1", input("1e-20"));

        assertThat(refused.text("status")).isEqualTo("rejected");
        assertThat(refused.text("text")).startsWith("Not executed: limit cap allows 0.3 per day; 0.3 is used");
        assertThat(used("cap")).isEqualTo("0.3");
        DocumentBuilder record = call("tools.get", "{'key':'pay/1'}");
        assertThat(record.text("amount")).isEqualTo("0.1");
        assertThat(texts(items(record, "limits"), "name")).containsExactly("cap");
    }

    @Test
    void concurrentCallersFillTheLimitAndNoMore() {
        limit("cap", DAILY);
        List<Attempt> runs = race(48, number -> start("s" + number, "r"));

        List<String> verdicts = race(48, number -> verdict(runs.get(number).begin("t1", amount(7))));

        assertThat(verdicts).filteredOn("execute"::equals).hasSize(14);
        assertThat(verdicts).filteredOn("refuse"::equals).hasSize(34);
        assertThat(used("cap")).isEqualTo("98");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "-1", "'[redacted]'", "'1,000'", "true", "[5]", "1e999", "'NaN'"})
    void unreadableAmountIsRefusedUnlessObserved(String amount) {
        limit("cap", DAILY, ASK);
        assertThat(start("s", "r").begin("t1", input(amount)).text("text"))
                .contains("limit cap needs the argument amount");

        limit("cap", DAILY, "'over':'observe'");
        start("observed", "r").execute("t1", "succeeded", input(amount));
        assertThat(used("cap")).isEqualTo("0");
    }

    @Test
    void groupsHaveSeparateSums() {
        limit("cap", DAILY, "'amount':'payment.total','by':['label:user','argument:to']");
        String toSeven = "'input':{'payment':{'total':60},'to':7}";
        start("a", "r", user("ada")).execute("t1", "succeeded", toSeven);
        start("b", "r").execute("t1", "succeeded", toSeven, user("bob"));
        start("c", "r", user("ada")).execute("t1", "succeeded", "'input':{'payment':{'total':60},'to':8}");

        assertThat(verdict(start("d", "r", user("ada")).begin("t1", "'input':{'payment':{'total':60},'to':'7'}")))
                .isEqualTo("refuse");
        assertThat(start("e", "r").begin("t1", toSeven).text("text"))
                .contains("needs the label user, which this call lacks");
        assertThat(sums("cap", "'group':['bob','7']").getFirst().text("used")).isEqualTo("60");
        assertThat(sums("cap", "'percent_min':61")).isEmpty();
        DocumentBuilder first = call("limits.usage", "{'name':'cap','percent_min':60,'limit':2}");
        assertThat(Stream.concat(
                                items(first, "sums").stream(),
                                sums("cap", "'after':'" + first.text("next") + "'").stream())
                        .map(sum -> String.join(" ", sum.object("group").texts().values())))
                .containsExactlyInAnyOrder("ada 7", "bob 7", "ada 8");
    }

    @Test
    void onlyAProvenFailureGivesTheAmountBack() {
        limit("cap", DAILY);
        start("safe", "r").execute("t1", "failed", amount(50));
        Attempt abandoned = start("abandoned", "r");
        String request = UUID.randomUUID().toString();
        call(request, "guard.begin", abandoned.beginning("t1", amount(20)));
        call(request, "guard.begin", abandoned.beginning("t1", amount(20)));
        assertThat(used("cap")).isEqualTo("20");
        call("guard.abandon", object(abandoned.at("t1"), "'request':'" + request + "'"));
        assertThat(used("cap")).isEqualTo("0");

        Attempt crashed = start("crashed", "r");
        DocumentBuilder claim = crashed.begin("t1", amount(70));
        start("unknown", "r").execute("t1", "unknown", amount(30));
        pass(CLAIM.plusSeconds(1));
        assertThat(verdict(start("full", "r").begin("t1", amount(1)))).isEqualTo("refuse");

        call("tools.reconcile", "{'key':'" + claim.text("key") + "','outcome':'failed'}");
        assertThat(used("cap")).isEqualTo("30");
        crashed.finish("t1", claim, "succeeded");
        crashed.finish("t1", claim, "succeeded");
        assertThat(used("cap")).isEqualTo("100");
    }

    @Test
    void reconciledCallIsClaimedAgainWithTheAmountThatItGaveBack() {
        limit("cap", DAILY);
        Attempt run = start("s", "r");
        run.execute("t1", "unknown", amount(100), RECONCILES);
        pass(SETTLE);
        DocumentBuilder question = run.begin("t1", amount(100), RECONCILES);

        run.execute("t1", "succeeded", amount(100), RECONCILES, finding(question, "not_done"));

        assertThat(used("cap")).isEqualTo("100");
    }

    @Test
    void amountReturnsToItsOwnPeriodWhoseSumExpires() {
        limit("cap", DAILY);
        String key = start("s", "r").execute("t1", "unknown", amount(100));
        pass(Duration.ofDays(1));
        start("next", "r").execute("t1", "succeeded", amount(100));

        call("tools.reconcile", "{'key':'" + key + "','outcome':'failed'}");

        assertThat(used("cap")).isEqualTo("100");
        assertThat(Keys.entries(view(), agent("@spending"), "limit/", 10)).hasSize(1);
    }

    @Test
    void changedBoundKeepsTheSum() {
        limit("cap", DAILY);
        start("s", "r").execute("t1", "succeeded", amount(80));
        asOperator("limits.remove", "{'name':'cap'}");
        limit("cap", "'max':'90','per':'day','tools':['pay','credit']");

        assertThat(verdict(start("other", "r").begin("t1", "'tool':'credit'", amount(11))))
                .isEqualTo("refuse");
    }

    @Test
    void approvalShowsTheLimitAndAdmitsTheCallBeyondIt() {
        limit("cap", DAILY, ASK);
        start("first", "r").execute("t1", "succeeded", amount(70));
        Attempt run = start("s", "r");
        String id = run.begin("t1", amount(40), key("1", "1")).text("id");
        start("small", "r").execute("t1", "succeeded", amount(10));

        DocumentBuilder shown = approval(id);
        assertThat(shown.toText()).contains("\"key\":\"pay/1\",\"amount\":\"40\"");
        DocumentBuilder check = items(shown, "limits").getFirst();
        assertThat(List.of(check.text("max"), check.text("used"), check.text("used_now")))
                .containsExactly("100", "70", "80");
        decide(id, "approved");
        run.execute("t1", "succeeded", amount(40), key("1", "1"));

        assertThat(used("cap")).isEqualTo("120");
        assertThat(sums("cap").getFirst().number("exceeded")).isOne();
    }

    @Test
    void approvalCoversOnlyTheLimitsThatItShowedAsExceeded() {
        limit("cap", DAILY, ASK);
        Attempt run = start("s", "r");
        String first = run.begin("t1", amount(40), APPROVAL).text("id");
        decide(first, "approved");
        start("other", "r").execute("t1", "succeeded", amount(70));

        String second = run.begin("t1", amount(40), APPROVAL).text("id");
        assertThat(second).isNotEmpty().isNotEqualTo(first);
        assertThat(withdrawal(first)).contains("exceeds a limit");
        decide(second, "approved");
        limit("hard", "'each':'39'");

        assertThat(run.begin("t1", amount(40), APPROVAL).text("text")).contains("limit hard allows 39 per call");
        assertThat(used("cap")).isEqualTo("70");
    }

    @ParameterizedTest
    @ValueSource(strings = {"execute", "pause", "nothing"})
    void resumedFunctionIsRefusedAgainIfItHasActedOnTheRefusal(String fallback) {
        limit("cap", DAILY);
        Attempt first = start("s", "r", "'entry':'settle'");
        String[] refund = {"'plan':null", amount(101), key("1", "1")};
        first.execute("t0", "succeeded", "'plan':null", key("0", "0"));
        assertThat(verdict(first.begin("t1", refund))).isEqualTo("refuse");
        String credit = "'plan':null,'tool':'credit'," + key("2", "2");
        if (fallback.equals("execute")) {
            first.execute("t2", "succeeded", credit);
        } else if (fallback.equals("pause")) {
            first.begin("t2", credit, APPROVAL);
        }
        first.release("failed");
        limit("cap", DAILY, "'max':'1000'");

        Attempt second = new Attempt("s", "r");
        second.acquire("resume", "'is_named':true,'entry':'settle'");

        assertThat(verdict(second.begin("t1", refund))).isEqualTo(fallback.equals("nothing") ? "execute" : "refuse");
    }

    @Test
    void observedLimitOnlyCounts() {
        limit("calls", "'amount':null,'max':'1','per':'month','over':'observe'");
        start("a", "r").execute("t1", "succeeded");
        start("b", "r").execute("t1", "succeeded");

        assertThat(used("calls")).isEqualTo("2");
        assertThat(sums("calls").getFirst().number("exceeded")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void callUnderSeveralGuardsIsApprovedAndCountedOnce(String innerKey) {
        limit("cap", DAILY);
        limit("large", "'each':'50'", ASK);
        Attempt run = start("s", "r");
        decide(run.begin("t1", amount(100), key("1", "1")).text("id"), "approved");
        DocumentBuilder outer = run.begin("t1", amount(100), key("1", "1"));

        DocumentBuilder inner = run.begin(
                "t2", amount(100), key(innerKey, innerKey), "'plan':null,'within':{'steps':['t1'],'token':'x'}");

        assertThat(verdict(inner)).isEqualTo("execute");
        assertThat(used("cap")).isEqualTo("100");
        if (inner.has("claim")) {
            run.finish("t2", inner, "succeeded");
        }
        run.finish("t1", outer, "failed");
        assertThat(used("cap")).isEqualTo(inner.has("claim") ? "100" : "0");
    }

    @Test
    void sharedClaimDoesNotAdmitALargerAmount() {
        limit("cap", DAILY);
        Attempt run = start("s", "r");
        run.begin("t1", amount(10), key("1", "1"));

        assertThat(run.begin("t2", amount(101), key("1", "1"), "'plan':null,'within':{'steps':['t1'],'token':'x'}")
                        .text("text"))
                .contains("limit cap");
    }

    @Test
    void plainLedgerIsBoundAndItsFailuresStayCounted() {
        limit("cap", "'max':'10','per':'week'", ASK);
        for (String key : List.of("a", "b")) {
            long token = call("tools.claim", claiming("s", key)).number("token");
            call("tools.finish", "{'key':'%s','token':%d,'outcome':'failed'}".formatted(key, token));
        }
        assertThat(attempt("tools.claim", claiming("s", "c")))
                .contains("limit cap allows 10 per week", "request a new approval");

        call("approval.request", "{'id':'ok','action':'pay','arguments':{'amount':5}}");
        assertThat(attempt("tools.claim", claiming("s", "c", "'approval':'ok'")))
                .contains("still pending");
        decide("ok", "approved");
        assertThat(call("tools.claim", claiming("s", "c", "'approval':'ok'")).has("token"))
                .isTrue();
        assertThat(used("cap")).isEqualTo("15");
    }

    @Test
    void executionOfAGoalIsRefusedForALimitedTool() {
        String user = call("create_user", "{'username':'ada'}").text("id");
        String session = call("create_session", "{'user_id':'" + user + "'}").text("id");
        String owners = "'user_id':'%s','session_id':'%s'".formatted(user, session);
        String goal = call("create_goal", object(owners, "'title':'t','description':'d'"))
                .text("id");
        limit("cap", DAILY);

        assertThat(attempt(
                        "execute_tool_idempotent",
                        object(owners, "'goal_id':'" + goal + "','tool_name':'pay','tool_input':{}")))
                .contains("limit cap applies to pay");
    }

    @Test
    void erasureLeavesTheSumWithoutThePerson() {
        limit("cap", DAILY, "'by':['label:user']");
        start("s", "r", user("ada-lovelace")).execute("t1", "unknown", amount(100), key("1", "1"));

        eraseSession("s");

        assertThat(call("tools.get", "{'key':'pay/1'}").toText()
                        + call("limits.usage", "{'name':'cap'}").toText())
                .doesNotContain("lovelace");
        assertThat(verdict(start("new", "r", user("ada-lovelace")).begin("t1", amount(1))))
                .isEqualTo("refuse");
        call("tools.reconcile", "{'key':'pay/1','outcome':'failed'}");
        assertThat(used("cap")).isEqualTo("0");
    }

    @Test
    void timelinesShareTheSums() {
        limit("cap", DAILY);
        timeline =
                parse(connect("TimelineService/CreateTimeline", "'name':'try'")).number("number");
        assertThat(timeline).isPositive();
        start("s", "r").execute("t1", "succeeded", amount(100));
        timeline = 0;

        assertThat(verdict(start("main", "r").begin("t1", amount(1)))).isEqualTo("refuse");
    }

    @Test
    void writerChangesNoLimitAndCanBeKeptFromGivingBack() {
        limit("cap", DAILY, "'approver_settles':true");
        String failed = "{'key':'" + start("s", "r").execute("t1", "unknown") + "','outcome':'failed'}";

        assertThat(attempt("limits.remove", "{'name':'cap'}")).contains("permission_denied");
        assertThat(attempt("tools.reconcile", failed)).contains("permission_denied");
        asOperator("tools.reconcile", failed);
        assertThat(used("cap")).isEqualTo("0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'per':'day'                             | needs each, max or both
            'max':'5'                               | max needs a period
            'each':'-5'                             | each: not a decimal
            'each':'5','amount':null                | each needs the argument
            'each':'5','tools':['*']                | not a wildcard
            'each':'5','tools':['pay,credit']       | with a comma
            'each':'5','by':['user']                | not label:NAME or argument:PATH
            'each':'5','approvers':2                | does not ask
            'each':'5','approvers':2,'over':'ask'   | needs verified people
            """)
    void invalidLimitIsRejectedWithItsCause(String members, String cause) {
        assertThat(asOperator("limits.set", object("'name':'cap','tools':['pay'],'amount':'amount'", members)))
                .contains(cause);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestIsWithdrawnOnceAnotherCallHasExecutedItsKey(boolean isApproved) {
        Attempt waiting = start("waiting", "r");
        String id = waiting.begin("t1", APPROVAL, key("1", "***")).text("id");
        waiting.release("paused");
        if (isApproved) {
            decide(id, "approved");
        }
        start("declined", "r").execute("t1", "failed", key("1", "***"));
        assertThat(withdrawal(id)).isEmpty();

        start("other", "r").execute("t1", "succeeded", key("1", "***"));

        assertThat(withdrawal(id)).contains("already executed");
        assertThat(verdict(serve(waiting, "ready").begin("t1", APPROVAL, key("1", "***"))))
                .isEqualTo("reuse");
        assertThat(texts(payloads("waiting", "approval_decided"), "status")).containsExactly("withdrawn");
    }

    @Test
    void runThatNeverResumesStillRecordsThatWithdrawal() {
        Attempt waiting = start("waiting", "r");
        waiting.begin("t1", APPROVAL, key("1", "1"));
        waiting.release("paused");
        start("second", "r").begin("t1", APPROVAL, key("1", "1"));

        start("other", "r").execute("t1", "succeeded", key("1", "1"));

        for (String session : List.of("waiting", "second")) {
            assertThat(texts(payloads(session, "approval_decided"), "reason"))
                    .containsExactly("the action was already executed");
        }
        call("runs.cancel", waiting.ref());
        assertThat(payloads("waiting", "approval_decided")).hasSize(1);
    }

    @Test
    void withdrawalsBeyondTheEventsOfOneCommitAreRecordedWhenTheirRunsEnd() {
        List<Attempt> waiting = IntStream.range(0, 30)
                .mapToObj(number -> start("waiting-" + number, "r"))
                .toList();
        waiting.forEach(run -> run.begin("t1", APPROVAL, key("1", "1")));
        start("other", "r").execute("t1", "succeeded", key("1", "1"));

        waiting.forEach(run -> call("runs.cancel", run.ref()));

        for (int number = 0; number < waiting.size(); number++) {
            assertThat(texts(payloads("waiting-" + number, "approval_decided"), "reason"))
                    .containsExactly("the action was already executed");
        }
    }

    private static String input(String amount) {
        return "'input':{'amount':" + amount + "}";
    }
}
