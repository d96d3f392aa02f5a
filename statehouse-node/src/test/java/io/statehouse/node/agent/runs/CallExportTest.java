package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.Rpc;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.totals.CallLog;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.state.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Exporting calls, and removing them with their sessions. */
class CallExportTest extends ReviewFixture {
    @Test
    void rowsHaveTextOnlyOnRequest() {
        start("s", "r", user("ada"));
        record(
                "s",
                step("user_message", "u", "r", message("secret question"), ""),
                response("r", "0.10", "'trace_id':'abc'", message("secret answer")),
                step("tool_called", "t/called", "r", "'arguments':{'secret':1}", "'tool_name':'pay'"),
                step("error", "t/error/0", "r", "'call_id':'t','error':'secret error'", "'tool_name':'pay'"));

        assertThat(attempt("runs.export", "{}"))
                .doesNotContain("secret")
                .contains("\"trace_id\":\"abc\"", "\"user\":\"ada\"");
        List<DocumentBuilder> rows = new Export().next("'include_text':true,'limit':1");
        assertThat(texts(rows, "input")).containsExactly("secret question", "{\"secret\":1}");
        assertThat(texts(rows, "output")).containsExactly("secret answer", "secret error");
    }

    @Test
    void cursorNeitherSkipsNorRepeatsWhileCallsAreRecordedAcrossMidnight() {
        start("s", "r", user("ada"));
        Export export = new Export();
        List<DocumentBuilder> rows = new ArrayList<>();

        for (int day = 0; day < 5; day++) {
            Rpc.atOnce(10, n -> {
                switch (n) {
                    case 3 -> pass(DAY);
                    case 6 -> rows.addAll(export.next("'limit':3"));
                    default -> record("s", response("r", "0.1"), response("r", "0.02"));
                }
            });
        }
        rows.addAll(export.next("'limit':3"));

        assertThat(rows)
                .extracting(row -> row.number("sequence"))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(2, 81).boxed().toList());
        assertThat(export.next()).isEmpty();
        assertExportMatchesTotals();
    }

    @Test
    void cursorContinuesAfterAnEarlierUntilAndKeepsYesterdayOpen() {
        List<String> days = new ArrayList<>();
        for (int day = 0; day < 5; day++) {
            pass(DAY);
            record("s", response("", "1"));
            days.add(today());
        }
        Export export = new Export();

        assertThat(texts(export.next("'since':'%s','until':'%s'".formatted(days.get(1), days.get(1))), "day"))
                .containsExactly(days.get(1));
        assertThat(texts(export.next(), "day")).isEqualTo(days.subList(2, 5));
        assertThat(export.cursor).startsWith(days.get(3));
    }

    @Test
    void purgeRemovesIndexEntriesAndCallsButKeepsTheTotals() {
        spend("kept", "1").release("completed");
        List<JsonNode> index = keys("index/");
        for (int n = 0; n < 3; n++) {
            Attempt run = start("s", "r" + n, user("ada"));
            pass(DAY);
            record("s", response(run.id, "2"));
            record("kept", response("", "0"));
            call("runs.score", "{'session_id':'s','name':'n','value':1}");
            run.release(n == 2 ? "paused" : "completed");
        }
        assertExportMatchesTotals();
        int calls = keys("calls/").size();

        call("events.delete_session", "{'id':'s'}");
        assertThat(found()).containsExactly("kept");
        assertThat(texts(new Export().next(), "session_id")).hasSize(4).containsOnly("kept");
        call("events.delete_session", "{'id':'s','purge':true}");

        assertThat(keys("index/")).isEqualTo(index);
        assertThat(keys("calls/")).hasSize(calls - 3);
        assertThat(new Export().next()).hasSize(4);
        assertThat(costs("'label':'user'")).containsExactly("ada 6");
    }

    @Test
    void purgeFindsACallThatWasDecidedAndCommittedOnDifferentDays() {
        record("s", response("", "1"));
        StoredEntry event = Objects.requireNonNull(
                view().find(KeyOperation.Append.item(agent("@events:s").key("events"), 1)));
        Agent review = agent("@run-review");

        for (long shift : List.of(-DAY.toMillis(), DAY.toMillis())) {
            var shifted =
                    new StoredEntry(event.value(), 1, event.commitTs(), event.wallMillis() + shift, event.txnId());
            assertThat(CallLog.itemOf(view(), review, shifted))
                    .isEqualTo(KeyOperation.Append.item(review.key("calls/" + today()), 1));
        }
    }

    @Test
    void purgeOfManyLabeledRunsTakesSeveralCommits() {
        String labels = IntStream.range(0, 16).mapToObj(n -> "'l" + n + "':'v'").collect(Collectors.joining(","));
        for (int n = 0; n < 55; n++) {
            start("s", "r" + n, "'labels':{" + labels + "}");
        }
        assertThat(keys("index/run/")).hasSize(55);

        call("events.delete_session", "{'id':'s','purge':true}");

        assertThat(keys("index/")).isEmpty();
    }

    private List<JsonNode> keys(String prefix) {
        return query("StatehouseService/ListKeys", "'agentId':'@run-review'").items("keys").stream()
                .filter(key -> ((JsonString) key).value().startsWith(prefix))
                .toList();
    }
}
