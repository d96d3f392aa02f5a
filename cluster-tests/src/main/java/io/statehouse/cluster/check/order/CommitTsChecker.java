package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.order.Axis.Evidence;
import io.statehouse.cluster.check.order.CommitWindows.Window;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * C6: commit_ts is unique and consistent with real time.
 *
 * <p>A commit that began after another returned has a higher commit_ts. A linearizable read never returns a state older
 * than one that was read or acknowledged before it began.
 */
public final class CommitTsChecker implements Checker {
    @Override
    public Verdict check(History history) {
        Findings findings = new Findings();
        return findings.verdict(judge(history, findings));
    }

    static long judge(History history, Findings findings) {
        // Runs before the axis is built, because on a long history it needs as much memory as the axis.
        judgeUnique(history, findings);
        Collection<Window> windows = CommitWindows.of(history);
        Axis axis = new Axis(history, windows);
        for (Window window : windows) {
            Evidence before = axis.reachedBefore(window.callNanos());
            if (before != null && before.commitTs() >= window.commitTs()) {
                report(Anomaly.COMMIT_ORDER, before, window.call(), findings);
            }
        }
        long reads = 0;
        for (Call call : history.calls()) {
            if (call.isOk()
                    && call.request() instanceof Request.Question question
                    && call.response() instanceof Response.Seen seen) {
                judgeRead(call, question.at(), seen.readTs().value(), axis, findings);
                reads++;
            }
        }
        return windows.size() + reads;
    }

    private static void judgeUnique(History history, Findings findings) {
        Map<CommitTs, Call> byTs = new HashMap<>();
        Map<TxnId, Call> byTxn = new HashMap<>();
        for (Call call : history.calls()) {
            CommitTs committed = CommitWindows.committedAt(call);
            TxnId id = call.request().commits();
            if (committed == null || id == null) {
                continue;
            }
            Call other = byTs.putIfAbsent(committed, call);
            if (other != null && !id.equals(other.request().commits())) {
                findings.add(Anomaly.DUPLICATE_COMMIT_TS, other, call);
            }
            Call same = byTxn.putIfAbsent(id, call);
            if (same != null && !committed.equals(CommitWindows.committedAt(same))) {
                findings.add(Anomaly.ANSWERS_DIFFER, same, call);
            }
        }
    }

    private static void judgeRead(Call call, RequestedPoint asked, long readTs, Axis axis, Findings findings) {
        switch (asked) {
            case RequestedPoint.Latest latest -> {
                Evidence before = axis.reachedBefore(call.callNanos());
                if (before != null && before.commitTs() > readTs) {
                    report(Anomaly.READ_POINT, before, call, findings);
                }
            }
            case RequestedPoint.AtLeast least -> {
                if (readTs < least.commitTs().value()) {
                    findings.add(Anomaly.READ_POINT, call);
                }
            }
            case RequestedPoint.AtCommit past -> {
                if (readTs != past.commitTs().value()) {
                    findings.add(Anomaly.READ_POINT, call);
                }
            }
            case RequestedPoint.Local local -> {}
        }
        // A read cannot include a commit that began after the read returned.
        if (axis.firstCommitBegunAfter(call.returnNanos()) <= readTs) {
            findings.add(Anomaly.READ_POINT, "a later call made one of the commits it saw:", call);
        }
    }

    private static void report(Anomaly anomaly, Evidence before, Call call, Findings findings) {
        Call sayer = before.call();
        if (sayer == null) {
            String watch = "a watch had delivered commit_ts %d before".formatted(before.commitTs());
            findings.add(anomaly, watch, call);
        } else {
            findings.add(anomaly, sayer, call);
        }
    }
}
