package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Records calls as the clients do, and reads them back as totals, searches and exports. */
abstract class ReviewFixture extends RunFixture {
    static final Duration DAY = Duration.ofDays(1);

    private static final List<String> SUMMED = List.of("tokens_in", "tokens_out", "cost_usd");

    /** Returns an event of a run, or without a run id, one from a 0.2 client. */
    static String step(String type, String key, String run, String payload, String metadata) {
        String common = "'v':1,'key':'" + key + "','agent':'a'" + (run.isEmpty() ? "" : ",'run':'" + run + "'");
        return "{'key':'%s','type':'%s','payload':%s,'metadata':{%s}}"
                .formatted(key, type, object(common, payload), metadata);
    }

    static String response(String run, String cost, String... payload) {
        return step(
                "llm_response",
                "llm/" + UUID.randomUUID(),
                run,
                String.join(",", payload),
                "'model':'m','tokens_in':10,'tokens_out':2,'cost_usd':" + cost);
    }

    static String message(String text) {
        return "'message':{'role':'user','parts':[{'type':'text','content':'" + text + "'}]}";
    }

    static String recording(String session, String... events) {
        return "{'session_id':'%s','create':{},'events':[%s]}".formatted(session, String.join(",", events));
    }

    DocumentBuilder record(String session, String... events) {
        return call("events.record", recording(session, events));
    }

    /** Starts a run in a session of the same name, and records one response. */
    Attempt spend(String id, String cost, String... spec) {
        Attempt run = start(id, id, spec);
        record(id, response(id, cost));
        return run;
    }

    DocumentBuilder totals(String params) {
        return call("runs.totals", object(params));
    }

    DocumentBuilder sums() {
        return totals("").object("sums");
    }

    String today() {
        return totals("").text("until");
    }

    /** Returns each group's name and cost. */
    List<String> costs(String params) {
        return items(totals(params), "groups").stream()
                .map(group -> group.text("name") + " " + group.object("sums").decimal("cost_usd"))
                .toList();
    }

    /** Returns the runs of all pages of a search. */
    List<DocumentBuilder> find(String... params) {
        List<DocumentBuilder> runs = new ArrayList<>();
        String cursor = "";
        do {
            DocumentBuilder page = call("runs.find", object("'limit':2,'cursor':'" + cursor + "'", params));
            runs.addAll(items(page, "runs"));
            cursor = page.text("cursor");
        } while (!cursor.isEmpty());
        return runs;
    }

    List<String> found(String... params) {
        return texts(find(params), "id");
    }

    /** An incremental export. */
    final class Export {
        String cursor = "";

        List<DocumentBuilder> next(String... params) {
            List<DocumentBuilder> rows = new ArrayList<>();
            DocumentBuilder page;
            do {
                page = call("runs.export", object("'cursor':'" + cursor + "'", params));
                rows.addAll(items(page, "calls"));
                cursor = page.text("cursor");
            } while (!page.flag("done"));
            return rows;
        }
    }

    /** Checks that the export has the totals of every day, overall and for each group. */
    void assertExportMatchesTotals() {
        List<DocumentBuilder> rows = new Export().next();
        assertDays(totals(""), rows);
        for (String column : List.of("agent", "model", "tool", "node", "user")) {
            String by = column.equals("user") ? "'label':'user'" : "'by':'" + column + "'";
            List<DocumentBuilder> groups = items(totals(by + ",'limit':1000"), "groups");
            assertThat(texts(groups, "name"))
                    .containsAll(
                            texts(rows.stream().filter(row -> row.has(column)).toList(), column));
            groups.forEach(group -> assertDays(group, where(rows, column, group.text("name"))));
        }
    }

    private static void assertDays(DocumentBuilder group, List<DocumentBuilder> rows) {
        assertSums(group.object("sums"), rows);
        items(group, "days").forEach(day -> assertSums(day.object("sums"), where(rows, "day", day.text("day"))));
    }

    private static void assertSums(DocumentBuilder sums, List<DocumentBuilder> rows) {
        for (String name : SUMMED) {
            assertThat(sums.decimal(name))
                    .as(name)
                    .isEqualByComparingTo(
                            rows.stream().map(row -> row.decimal(name)).reduce(BigDecimal.ZERO, BigDecimal::add));
        }
        assertThat(sums.number("model_calls"))
                .isEqualTo(where(rows, "kind", "model").size());
        assertThat(sums.number("tool_calls"))
                .isEqualTo(where(rows, "kind", "tool").size());
        assertThat(sums.number("errors"))
                .isEqualTo(where(rows, "status", "error").size());
    }

    private static List<DocumentBuilder> where(List<DocumentBuilder> rows, String column, String value) {
        return rows.stream().filter(row -> row.text(column).equals(value)).toList();
    }
}
