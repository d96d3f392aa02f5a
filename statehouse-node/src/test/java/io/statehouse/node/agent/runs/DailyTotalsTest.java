package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The daily totals of recorded calls and runs. */
class DailyTotalsTest extends ReviewFixture {
    @Test
    void everyKindOfCallCountsOnceDespiteRetries() {
        Attempt run = start("s", "r", user("ada"));
        String calls = recording(
                "s",
                response("r", "0.1"),
                response("r", "0.2", "'duplicate':true"),
                response("r", "0.001", "'aside':true,'agent':'summarizer'"),
                step("error", "llm/x/error/0", "r", "", "'model':'m2','cost_usd':0.05,'cost_basis':'estimated'"),
                step("llm_response", "llm/y", "r", "", "'model':'m2','cost_basis':'unknown'"),
                step("tool_result", "t/result", "r", "'status':'ok'", "'tool_name':'pay','duration_ms':64"),
                step("error", "u/error/0", "r", "'call_id':'u'", "'tool_name':'pay'"));
        String first = call("txn-totals", "events.record", calls).toText();
        assertThat(call("txn-totals", "events.record", calls).toText()).isEqualTo(first);
        call("events.record", calls);
        run.release("failed");
        record("s", response("r", "1"));
        call(
                "events.record",
                recording("old", response("", "2")).replace("'create':{}", "'create':{" + user("bo") + "}"));

        assertThat(sums().toText().replace('"', '\''))
                .startsWith("{'runs':1,'failed_runs':1,'model_calls':7,'tool_calls':2,'errors':2,'tokens_in':50,"
                        + "'tokens_out':10,'cost_usd':3.351,'estimated_calls':1,'unpriced_calls':1,");
        assertThat(costs("'by':'label','label':'user'")).containsExactly("bo 2", "ada 1.351");
        assertThat(costs("'by':'agent'")).containsExactly("a 3.35", "summarizer 0.001");
        assertThat(items(totals("'by':'tool'"), "groups")
                        .getFirst()
                        .object("sums")
                        .number("p95_ms"))
                .isEqualTo(64);
        assertThat(totals("'by':'tool'").has("other")).isFalse();
        assertExportMatchesTotals();
    }

    @Test
    void guardedFunctionAndItsToolAreOneCall() {
        start("s", "r");
        String pay = "'tool_name':'pay'";
        String inner = "'call_id':'f','parent':'t'";
        record("s", step("tool_called", "t/called", "r", "'call_id':'t','name':'pay'", pay));
        record("s", step("error", "f/error/0", "r", inner, pay));
        record("s", step("tool_result", "f/result", "r", inner + ",'ledger':'pay:A'", pay));
        record("s", step("tool_result", "t/result", "r", "'call_id':'t'", pay));
        assertThat(sums().toText()).contains("\"tool_calls\":1,\"errors\":0");

        record("s", step("tool_result", "other/result", "r", inner + ",'ledger':'mail:A'", "'tool_name':'mail'"));
        record("s", step("tool_result", "subagent/result", "r", inner + ",'ledger':'pay:B','agent':'b'", pay));
        record("s", step("tool_result", "recursive/result", "r", inner, pay));
        String unknown = step("tool_outcome_unknown", "g/unknown/0", "r", inner, pay);
        record("s", step("error", "g/error/0", "r", inner, pay), unknown);

        assertThat(sums().toText()).contains("\"tool_calls\":5,\"errors\":1");
        assertExportMatchesTotals();
    }

    @Test
    void callsOfTwoWorkersWithTheSameKeyCountOnceEach() {
        start("s", "r", user("ada"));
        String winner = step("llm_response", "llm/a/0/response", "r", "", "'cost_usd':1");
        String loser = step("llm_response", "llm/a/0/response", "r", "", "'cost_usd':0.2");
        for (String sent : new String[] {winner, loser, winner, loser}) {
            record("s", sent);
        }
        assertThat(costs("'label':'user'")).containsExactly("ada 1.2");

        record("s", step("llm_response", "llm/a/0/response/copy", "r", "'duplicate':true", "'cost_usd':0.2"));
        record("s", step("error", "llm/b/0/error/0", "r", "", "'cost_usd':0.03"));
        record("s", step("error", "llm/b/0/error/0", "r", "", "'cost_usd':0.004"));

        assertThat(costs("'label':'user'")).containsExactly("ada 1.234");
        assertThat(sums().number("model_calls")).isEqualTo(4);
        assertThat(call("events.totals", "{'id':'s'}").toText()).contains("\"cost_usd\":1.234");
        assertExportMatchesTotals();
    }

    @Test
    void topGroupsAndRemainderCoverOnlyTheRequestedDays() {
        for (int day = 0; day < 9; day++) {
            pass(DAY);
            spend("a" + day, day < 7 ? "100" : "1", user("ada"));
            spend("b" + day, "2", "'labels':{'user':'bo','plan':'pro'}");
        }
        spend("anonymous", "0.5");
        String lastTwo =
                "'label':'user','limit':1,'since':'" + LocalDate.parse(today()).minusDays(1) + "'";

        assertThat(costs("'label':'user'")).containsExactly("ada 502", "bo 14");
        assertThat(costs(lastTwo)).containsExactly("bo 4");
        DocumentBuilder totals = totals(lastTwo);
        assertThat(totals.object("other").object("sums").decimal("cost_usd")).isEqualByComparingTo("2.5");
        assertThat(totals.toText()).contains("\"group_count\":2,\"labels\":[\"plan\",\"user\"]");
    }

    @Test
    void concurrentRunsCommitAtTheFirstAttempt() {
        race(16, n -> start("s" + n, "r", user("ada")));

        race(16, n -> call("first-" + n, "events.record", recording("s" + n, response("r", "0.1"))));

        for (int n = 0; n < 16; n++) {
            assertThat(transactionStatus("first-" + n)).isEqualTo("TRANSACTION_STATUS_COMMITTED");
        }
        assertThat(costs("'label':'user'")).containsExactly("ada 1.6");
    }

    @Test
    void durationExcludesPausesAndTheTimeAfterACrash() {
        Attempt run = start("s", "r");
        pass(Duration.ofSeconds(2));
        run.release("paused");
        pass(Duration.ofHours(5));
        resume(run);
        pass(Duration.ofSeconds(3));
        record("s", response("r", "1"));
        pass(DAY);
        resume(run).release("failed");
        Attempt last = resume(run);
        pass(Duration.ofSeconds(4));
        last.release("completed");

        assertThat(find().getFirst().number("duration_ms")).isEqualTo(9_000);
        assertThat(sums().number("p50_ms")).isBetween(8_100L, 9_900L);
        assertThat(sums().toText()).startsWith("{\"runs\":1,\"failed_runs\":0,");
    }

    @Test
    void percentilesAreWithinTenPercent() {
        record(
                "s",
                IntStream.rangeClosed(1, 100)
                        .mapToObj(n -> step("llm_response", "k" + n, "", "", "'model':'m','duration_ms':" + n * n))
                        .toArray(String[]::new));

        DocumentBuilder sums =
                items(totals("'by':'model'"), "groups").getFirst().object("sums");

        assertThat(sums.number("p50_ms") / 2_500.0).isBetween(0.9, 1.1);
        assertThat(sums.number("p95_ms") / 9_025.0).isBetween(0.9, 1.1);
    }

    @Test
    void callBeforeItsRunStartsBelongsToTheUserOfItsRequest() {
        call("events.record", "{'session_id':'s','create':{" + user("ada") + "}}");
        call(
                "events.record",
                recording("s", step("llm_request", "llm/x", "r", "'aside':true", ""))
                        .replace("'create':{}", "'create':{" + user("bo") + "}"));
        record("s", response("r", "3", "'aside':true"));
        start("s", "r", user("bo")).release("completed");

        assertThat(costs("'label':'user'")).containsExactly("bo 3");
        assertThat(find().getFirst().decimal("cost_usd")).isEqualByComparingTo("3");
    }

    @Test
    void responseThatIsUploadedInPartsKeepsItsRun() {
        start("s", "r", user("ada"));
        byte[] payload = object("'v':1,'key':'llm/x','agent':'a','run':'r'", message("x".repeat(5_000)))
                .getBytes(StandardCharsets.UTF_8);
        String hash = query(
                        "LargeValueService/PutPart",
                        "'content':'" + Base64.getEncoder().encodeToString(payload) + "'")
                .text("sha256");

        record(
                "s",
                "{'key':'llm/x','type':'llm_response','metadata':{'cost_usd':4},'payload_parts':{'bytes':%d,'sha256':['%s']}}"
                        .formatted(payload.length, hash));

        assertThat(costs("'label':'user'")).containsExactly("ada 4");
    }

    @Test
    void callThatACrashCutOffIsUnsettled() {
        asOperator("budget.set", "{'budget':'namespace'}");
        String reserve = "{'session':'s','money':'0.05','on_expiry':'charge'}";
        String settled = call("budget.reserve", reserve).text("id");
        call("budget.release", "{'id':'" + call("budget.reserve", reserve).text("id") + "'}");
        call("budget.reserve", reserve);
        pass(DAY);
        call(
                "budget.settle",
                "{'id':'%s','money':'0.01','record':%s}".formatted(settled, recording("s", response("", "0.01"))));

        assertThat(totals("").object("unsettled").toText()).isEqualTo(object("'calls':1,'reserved_usd':0.05"));
        assertThat(sums().decimal("cost_usd")).isEqualByComparingTo("0.01");
    }

    @Test
    void extremeMetadataAndLabelsNeverFailARecording() {
        String labels =
                IntStream.range(0, 1_500).mapToObj(n -> "'l" + n + "':'v'").collect(Collectors.joining(","));
        spend("many", "1", "'labels':{" + labels + ",'a':'" + "x".repeat(5_000) + "','user':'ada'}")
                .release("completed");
        record("huge", response("", "1e900", "'agent':'" + "x".repeat(5_000) + "'"));
        record("tiny", response("", "1e-900", "'run':7,'status':{}"));
        record("text", "{'key':'k','type':'llm_response','payload':'text'}");

        assertThat(sums().decimal("cost_usd")).isEqualByComparingTo("1");
        assertThat(sums().number("unpriced_calls")).isEqualTo(1);
        assertThat(costs("'label':'user'")).containsExactly("ada 1");
        assertThat(found("'labels':{'l999':'v'}")).containsExactly("many");
        assertExportMatchesTotals();
    }

    @Test
    void commitWithTooManyGroupsStillCountsInTheOverallTotals() {
        String metadata = "'tool_name':'t','worker_id':'w','duration_ms':5,'cost_usd':1";

        record(
                "s",
                IntStream.range(0, 100)
                        .mapToObj(n -> step(
                                "llm_response",
                                "k" + n,
                                "r" + n,
                                "'agent':'a" + n + "'",
                                metadata + ",'model':'m" + n + "'"))
                        .toArray(String[]::new));

        assertThat(totals("'by':'model'").object("other").object("sums").number("cost_usd"))
                .isEqualTo(100);
        assertExportMatchesTotals();
    }

    @Test
    void timelineNeverReachesTheTotalsOfMain() {
        spend("before", "1");
        long number =
                parse(connect("TimelineService/CreateTimeline", "'name':'try'")).number("number");
        spend("after", "2");
        timeline = number;
        spend("tried", "4").release("completed");
        timeline = 0;

        assertThat(connect("TimelineService/MergeTimeline", "'number':" + number))
                .contains("commitTs");
        call("runs.score", "{'session_id':'tried','name':'n','value':1}");

        assertThat(costs("'by':'agent'")).containsExactly("a 3");
        assertThat(found()).containsExactlyInAnyOrder("before", "after");
        assertExportMatchesTotals();
    }

    @Test
    void invalidRequestsNameTheRemedy() {
        assertThat(attempt("runs.totals", "{'since':'Monday'}")).contains("Monday", "such as 2026-10-07");
        assertThat(attempt("runs.totals", "{'since':'2020-01-01'}")).contains("at most 366");
        assertThat(attempt("runs.totals", "{'by':'label'}")).contains("name the label");
        assertThat(attempt("runs.find", "{'since':'2026-01-02','until':'2026-01-01'}"))
                .contains("is after until");
        assertThat(attempt("runs.find", "{'cursor':'cost:1:0:0'}")).contains("sorted by time");
        assertThat(attempt("runs.export", "{'cursor':'2026-13-01.1.0'}")).contains("not from runs.export");
        assertThat(attempt("runs.score", "{'session_id':'s','name':'n','value':1e99999}"))
                .contains("round it");
    }

    @Test
    void nodesAreTotaledWithinTheirSubgraphs() {
        start("s", "r");
        record(
                "s",
                response("r", "1", "'node':'model'"),
                response("r", "2", "'node':'model','subgraph':'desk/billing'"),
                step("tool_result", "t/result", "r", "'node':'pay'", "'tool_name':'pay'"));

        assertThat(costs("'by':'node'")).containsExactly("desk/billing/model 2", "model 1", "pay 0");
        assertThat(totals("'by':'node'").has("other")).isFalse();
        assertExportMatchesTotals();
    }

    @Test
    void estimatesAreSummedAndRankedApartFromPrices() {
        Attempt priced = spend("priced", "0.1", user("ada"));
        Attempt aborted = spend("aborted", "0.01", user("bo"));
        record("aborted", step("error", "llm/x/error/0", "aborted", "", "'cost_usd':0.5,'cost_basis':'estimated'"));
        assertThat(found("'sort':'cost'")).containsExactly("priced", "aborted");
        assertThat(found("'sort':'estimate'")).containsExactly("aborted");

        priced.release("completed");
        aborted.release("failed");

        assertThat(found("'sort':'cost'")).containsExactly("priced", "aborted");
        assertThat(find("'sort':'estimate'"))
                .singleElement()
                .satisfies(run -> assertThat(run.decimal("estimated_usd")).isEqualTo("0.5"));
        assertThat(costs("'label':'user'")).containsExactly("ada 0.1", "bo 0.51");
        assertThat(sums().decimal("estimated_usd")).isEqualTo("0.5");
        assertThat(call("events.get_session", "{'id':'aborted','summary':true}").toText())
                .contains("\"estimated_usd\":0.5");
    }
}
