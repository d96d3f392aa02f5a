package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.order.Axis.Evidence;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import java.util.HashMap;
import java.util.Map;

/**
 * C11: the server's commit order explains every response. This check scales to any history.
 *
 * <p>It replays the commits by commit_ts, compares each response with the one that this order implies, and compares the
 * order with real time, which together show strict serializability. Unlike C1 and C3, it trusts the server's numbers.
 */
public final class WitnessChecker implements Checker {
    @Override
    public Verdict check(History history) {
        CommitOrder order = CommitOrder.of(history);
        if (order == null) {
            return new Verdict.Undecided(
                    "there is no replay of the journal, and the answers alone do not tell every commit");
        }
        Findings findings = new Findings();
        order.judge(findings);
        CommitTsChecker.judge(history, findings);
        Axis axis = new Axis(history, CommitWindows.of(history));
        Answers answers = new Answers(order, findings);
        Map<TxnId, Long> begun = new HashMap<>();
        long examined = 0;
        for (Call call : history.calls()) {
            TxnId id = call.request().commits();
            // A retry with an earlier id gets the original response.
            Long first = id == null ? null : begun.putIfAbsent(id, call.callNanos());
            examined += judge(call, first == null ? call.callNanos() : first, answers, axis) ? 1 : 0;
        }
        return findings.verdict(examined);
    }

    private static boolean judge(Call call, long begunNanos, Answers answers, Axis axis) {
        if (call.response() instanceof Response.Conflict conflict) {
            Evidence before = axis.reachedBefore(begunNanos);
            long lowest = before == null ? 0 : before.commitTs();
            answers.judge(call, conflict, lowest, axis.firstCommitBegunAfter(call.returnNanos()));
            return true;
        }
        if (!call.isOk()) {
            return false;
        }
        TxnId id = call.request().commits();
        CommitTs committed = CommitWindows.committedAt(call);
        if (id != null && committed != null) {
            answers.judgeAcknowledged(call, id, committed);
            return true;
        }
        return answers.judgeSeen(call);
    }
}
