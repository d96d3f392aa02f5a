package io.statehouse.cluster.check.order;

import static io.statehouse.cluster.check.Script.json;
import static io.statehouse.cluster.check.Script.ts;
import static io.statehouse.cluster.check.Script.txn;
import static io.statehouse.cluster.check.verdict.Anomaly.GARBAGE;
import static io.statehouse.cluster.check.verdict.Anomaly.JOURNAL_GAP;

import io.statehouse.cluster.check.Script;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.verdict.Checker;
import org.junit.jupiter.api.Test;

/** The journal of main, and commits that callers of the agent layer and of timelines cannot look up there. */
class AgentCommitsTest {
    private static final Checker REPLAY = new ReplayChecker();

    private final Script script = new Script(Load.MIXED);

    private static Request execute(String id, String method) {
        return new Request.Execute(txn(id), method, json("{}"));
    }

    private static Response at(long commitTs) {
        return new Response.Answered(json("{\"commit_ts\":" + commitTs + "}"));
    }

    @Test
    void whatWasDoneToOtherTimelinesIsNoGap() {
        script.at(0, 1).ok(execute("a", "timeline.create"), at(1)).at(0, 1).unknown(execute("b", "timeline.put"));
        script.at(2, 3).ok(new Request.Resolve(txn("b")), new Response.Fate(Response.Fate.COMMITTED, ts(2)));
        script.at(4, 5).ok(execute("c", "timeline.merge"), at(3)).journal(3, "c", "k", "1");
        script.isLegalTo(REPLAY);

        script.at(6, 7).unknown(execute("d", "tools.finish")).journal(5, "d", "k", "2");
        script.isIllegalTo(REPLAY, JOURNAL_GAP);
    }

    @Test
    void aRepetitionMayBeRefusedForWhatTheFirstTryHasDone() {
        Request settle = execute("a", "budget.settle");
        script.at(0, 1).unknown(settle).at(2, 3).fail(settle, new Response.Refused("RULE_BROKEN", ""));
        script.journal(1, "a", "k", "1");
        script.isLegalTo(REPLAY);

        script.journal(2, "b", "k", "1");
        script.isIllegalTo(REPLAY, GARBAGE);
    }
}
