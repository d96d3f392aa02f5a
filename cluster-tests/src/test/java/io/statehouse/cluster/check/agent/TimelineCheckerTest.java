package io.statehouse.cluster.check.agent;

import static io.statehouse.cluster.check.Script.json;
import static io.statehouse.cluster.check.Script.ts;
import static io.statehouse.cluster.check.Script.txn;
import static io.statehouse.cluster.check.verdict.Anomaly.BRANCH_DIFFERS;
import static io.statehouse.cluster.check.verdict.Anomaly.DOUBLE_APPLY;
import static io.statehouse.cluster.check.verdict.Anomaly.LOST_WRITE;
import static io.statehouse.cluster.check.verdict.Anomaly.MERGED_PARTLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cluster.check.Script;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Finding;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TimelineCheckerTest {
    private static final Response REFUSED = new Response.Refused("CONFLICT", "");

    private final Script script = new Script(Load.TIMELINES);
    private final List<ReplayedCommit> journal = new ArrayList<>();

    TimelineCheckerTest() {
        onParent(1, Map.of("k", 1, "l", 2));
        script.at(0, 1).ok(change("timeline.create", ""), at(2));
        onParent(3, Map.of("k", 3));
    }

    private void onParent(long commitTs, Map<String, Integer> puts) {
        List<KeyEvent> events = puts.entrySet().stream()
                .<KeyEvent>map(put -> new KeyEvent.EntryPut(
                        TimelineChecker.TRUNK.key(put.getKey()), 1, json(String.valueOf(put.getValue()))))
                .toList();
        journal.add(new ReplayedCommit(ts(commitTs), commitTs, txn("t" + commitTs), events));
    }

    private static Request change(String method, String more) {
        return new Request.Execute(txn(method + more), method, json("{\"timeline\":\"b\"" + more + "}"));
    }

    private static Request put(String key, int value) {
        return change("timeline.put", ",\"key\":\"%s\",\"value\":%d".formatted(key, value));
    }

    private static Response at(int commitTs) {
        return new Response.Answered(json("{\"keys\":1,\"commit_ts\":" + commitTs + "}"));
    }

    /** A look at the branch, or a comparison, that shows these keys. */
    private void ask(String method, Map<String, Integer> shown) {
        String rows = shown.entrySet().stream()
                .map(row -> "{\"key\":\"%s\",\"value\":%d}".formatted(row.getKey(), row.getValue()))
                .collect(Collectors.joining(","));
        script.at(8, 9)
                .ok(
                        new Request.Query(method, json("{\"timeline\":\"b\"}")),
                        new Response.Answered(json("{\"rows\":[" + rows + "]}")));
    }

    private Verdict verdict() {
        var replay = new JournalReplay("n1", 1_000, ts(99), journal);
        return new TimelineChecker().check(script.history().withReplays(List.of(replay)));
    }

    private List<Anomaly> anomalies() {
        return Script.findings(verdict()).stream().map(Finding::anomaly).toList();
    }

    @Test
    void withoutAJournalNothingIsProved() {
        assertThat(new TimelineChecker().check(script.history())).isInstanceOf(Verdict.Undecided.class);
    }

    @Test
    void aBranchIsItsParentAsOfTheForkWithItsOwnWrites() {
        script.at(2, 3).ok(put("l", 4), at(4));
        ask("timeline.scan", Map.of("k", 1, "l", 4));
        assertThat(anomalies()).isEmpty();

        ask("timeline.scan", Map.of("k", 3, "l", 4));
        assertThat(anomalies()).as("what the parent got later").containsExactly(BRANCH_DIFFERS);

        ask("timeline.scan", Map.of("k", 1, "l", 2));
        assertThat(anomalies()).as("a write is gone").containsExactly(BRANCH_DIFFERS, BRANCH_DIFFERS);
    }

    @Test
    void aWriteWhoseCallerHeardNothingMayBeThereAndOneThatWasRefusedMayNot() {
        script.at(2, 3).fail(put("k", 5), REFUSED).at(2, 3).unknown(put("l", 4));
        ask("timeline.scan", Map.of("k", 1, "l", 2));
        ask("timeline.scan", Map.of("k", 1, "l", 4));
        assertThat(anomalies()).isEmpty();

        ask("timeline.scan", Map.of("k", 5, "l", 4));
        assertThat(anomalies()).containsExactly(BRANCH_DIFFERS);
    }

    @Test
    void aComparisonNamesWhatWasWritten() {
        script.at(2, 3).ok(put("l", 4), at(4)).at(2, 3).unknown(put("k", 5));
        ask("timeline.compare", Map.of("l", 4));
        ask("timeline.compare", Map.of("l", 4, "k", 5));
        assertThat(anomalies()).isEmpty();

        ask("timeline.compare", Map.of("k", 5));
        ask("timeline.compare", Map.of("l", 4, "m", 6));
        assertThat(anomalies()).containsExactly(BRANCH_DIFFERS, BRANCH_DIFFERS);
    }

    @Test
    void aMergeTakesAllOrNothingAndWhatItWasToldToTakeIsThere() {
        script.at(2, 3).ok(put("k", 5), at(4)).at(2, 3).ok(put("l", 4), at(5));
        assertThat(anomalies()).isEmpty();

        script.at(4, 5).ok(change("timeline.merge", ""), at(6));
        assertThat(anomalies()).containsExactly(LOST_WRITE);

        onParent(6, Map.of("k", 5));
        assertThat(anomalies()).containsExactly(MERGED_PARTLY);

        journal.removeLast();
        onParent(6, Map.of("k", 5, "l", 4));
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void aMergeThatFindsNothingWhereSomethingWasWrittenHasLostIt() {
        script.at(2, 3).ok(put("l", 4), at(4));
        script.at(4, 5).ok(change("timeline.merge", ""), new Response.Answered(json("{\"keys\":0,\"commit_ts\":6}")));

        assertThat(anomalies()).containsExactly(LOST_WRITE);
    }

    @Test
    void branchesOfWhichNoneIsMergedProveNothing() {
        script.at(2, 3).ok(put("l", 4), at(4));
        ask("timeline.scan", Map.of("k", 1, "l", 4));
        ask("timeline.compare", Map.of("l", 4));
        assertThat(verdict()).isInstanceOf(Verdict.Undecided.class);

        script.at(10, 11).ok(change("timeline.merge", ""), at(6));
        onParent(6, Map.of("l", 4));
        assertThat(verdict()).isEqualTo(new Verdict.Legal(2));
    }

    @Test
    void whatWasMergedIsNotMergedAgain() {
        script.at(2, 3).ok(put("l", 4), at(4)).at(4, 5).unknown(change("timeline.merge", ""));
        onParent(6, Map.of("l", 4));
        assertThat(anomalies()).isEmpty();

        onParent(7, Map.of("l", 4));
        assertThat(anomalies()).containsExactly(DOUBLE_APPLY);
    }
}
