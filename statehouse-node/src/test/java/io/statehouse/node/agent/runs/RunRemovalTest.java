package io.statehouse.node.agent.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs and guards in sessions that are deleted, purged or pruned, and that start again. */
class RunRemovalTest extends RunFixture {
    private static final String PURGE = "{'id':'s','purge':true}";

    @Test
    void deletingASessionWithdrawsItsApprovalsAndHidesItsRuns() {
        pausedForApproval("s", "r1");

        call("events.delete_session", "{'id':'s'}");

        assertThat(withdrawal("pay@s-t1")).isEqualTo("its session was deleted");
        assertThat(call("runs.list", "{}").items("runs")).isEmpty();
        assertThat(attempt("events.record", new Attempt("s", "r2").starting())).contains("was deleted");
    }

    @Test
    void pruneSparesUnusedApprovalsAndLiveRuns() {
        pausedForApproval("pending", "r");
        decide(pausedForApproval("approved", "r").idOf("t1"), "approved");
        decide(pausedForApproval("refused", "r").idOf("t1"), "refused");
        start("live", "r").heartbeat(Duration.ofHours(1));
        start("abandoned", "r");
        pass(Duration.ofMinutes(10));

        List<String> pruned = new ArrayList<>();
        for (long from = 1; from != 0; ) {
            DocumentBuilder page = call("events.prune_sessions", "{'older_than_ms':60000,'from':" + from + "}");
            page.items("ids").forEach(id -> pruned.add(((JsonString) id).value()));
            from = page.number("next");
        }

        assertThat(pruned).containsExactly("refused", "abandoned");
        assertThat(query("StatehouseService/ListKeys", "'agentId':'@runs'").items("keys"))
                .hasSize(3);
    }

    @Test
    void purgedSessionStartsAgainWithTheNextSequenceNumber() {
        Attempt before = start("s", "r1");
        before.execute("t1", "succeeded");
        call("events.delete_session", PURGE);
        assertThat(attempt("events.record", before.fenced())).contains("run_missing");

        DocumentBuilder recorded = call("events.record", new Attempt("s", "r1").starting());

        assertThat(recorded.toText()).isEqualTo("{\"sequences\":[5],\"event_count\":5,\"first_sequence\":5}");
        assertThat(call("events.get_session", "{'id':'s'}").number("first_sequence"))
                .isEqualTo(5);
        assertThat(call("events.read", "{'id':'s'}").items("events")).hasSize(1);
        assertThat(call("events.totals", "{'id':'s'}").number("events")).isEqualTo(1);
        assertThat(call("events.state", "{'id':'s'}").number("tool_calls")).isZero();
        assertThat(parse(attempt("events.list_sessions", "{}")).items("result")).hasSize(1);
        assertThat(call("events.session_ids", "{}").items("ids")).hasSize(1);
    }

    @Test
    void requestThatWasBuiltOnPurgedEventsIsRefused() {
        String stale = "{'session_id':'s','create':{},'first_sequence':1,'events':[" + event("k", "note") + "]}";
        start("s", "r1");
        call("events.record", stale);
        call("id-1", "events.delete_session", PURGE);
        assertThat(attempt("events.record", stale)).contains("session_restarted");

        Attempt restarted = start("s", "r2");
        call("id-1", "events.delete_session", PURGE);

        assertThat(attempt("events.record", stale)).contains("session_restarted");
        assertThat(restarted.status()).isEqualTo("running");
    }

    @Test
    void callThatIsPlannedAfterAPurgeIsNewButAContinuedOneIsNot() {
        Attempt before = start("s", "r1");
        before.execute("t1", "succeeded");
        before.execute("t2", "succeeded");
        before.execute("t3", "unknown");
        call("events.delete_session", PURGE);
        Attempt run = start("s", "r2");
        String planned = "'plan':'llm/" + run.token + "'";

        assertThat(run.execute("t1", "succeeded", planned)).isNotEqualTo("pay@s-t1");
        assertThat(verdict(run.begin("t2", "'plan':null"))).isEqualTo("reuse");
        assertThat(verdict(run.begin("t3", planned))).isEqualTo("pause");
    }

    @Test
    void claimIsSettledAfterItsSessionWasPurged() {
        Attempt run = start("s", "r1");
        DocumentBuilder claim = run.begin("t1");
        call("events.delete_session", PURGE);

        run.finish("t1", claim, "unknown", "'record':null");

        assertThat(call("tools.get", "{'key':'pay@s-t1'}").text("error")).isEqualTo("timeout");
        assertThat(run.release("paused")).isFalse();
        assertThat(attempt("events.get_session", "{'id':'s'}")).contains("NOT_FOUND");
    }
}
