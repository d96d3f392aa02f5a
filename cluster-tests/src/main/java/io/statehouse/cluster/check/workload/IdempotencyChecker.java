package io.statehouse.cluster.check.workload;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.TxnId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * C5: a transaction id executes once and always gets the same response.
 *
 * <p>All successful calls with one id have the same contents and report the same commit, and at most one of them is
 * reported as the first. A conflict is as final as a commit. The journal contains the id at most once.
 */
public final class IdempotencyChecker implements Checker {
    @Override
    public Verdict check(History history) {
        Map<TxnId, List<Call>> byId = new LinkedHashMap<>();
        for (Call call : history.calls()) {
            if (call.request() instanceof Request.Commit commit) {
                byId.computeIfAbsent(commit.txnId(), id -> new ArrayList<>()).add(call);
            }
        }
        Findings findings = new Findings();
        byId.values().forEach(calls -> judge(calls, findings));
        for (JournalReplay replay : history.replays()) {
            Map<TxnId, ReplayedCommit> seen = new HashMap<>();
            for (ReplayedCommit commit : replay.commits()) {
                ReplayedCommit other = seen.putIfAbsent(commit.txnId(), commit);
                if (other != null) {
                    findings.add(
                            Anomaly.DOUBLE_APPLY,
                            "the journal of %s holds %s at commit_ts %s and %s"
                                    .formatted(
                                            replay.node(),
                                            commit.txnId().value(),
                                            other.commitTs(),
                                            commit.commitTs()));
                }
            }
        }
        long contested =
                byId.values().stream().filter(calls -> calls.size() > 1).count();
        return findings.verdict(contested);
    }

    private static void judge(List<Call> calls, Findings findings) {
        Call decided = null;
        Call first = null;
        for (Call call : calls) {
            if (!isDecision(call)) {
                continue;
            }
            if (decided != null) {
                compare(decided, call, findings);
            }
            decided = decided == null ? call : decided;
            if (call.response() instanceof Response.Committed committed && !committed.isReplayed()) {
                if (first != null) {
                    findings.add(Anomaly.DOUBLE_APPLY, first, call);
                }
                first = call;
            }
        }
    }

    /** Other refusals, such as an id reused with different contents, say nothing about the id's own outcome. */
    private static boolean isDecision(Call call) {
        return call.response() instanceof Response.Committed || call.response() instanceof Response.Conflict;
    }

    private static void compare(Call decided, Call call, Findings findings) {
        if (!isSameAnswer(decided.response(), call.response())) {
            findings.add(Anomaly.ANSWERS_DIFFER, decided, call);
        } else if (!decided.request().equals(call.request())) {
            findings.add(Anomaly.ID_REUSED, decided, call);
        }
    }

    private static boolean isSameAnswer(@Nullable Response one, @Nullable Response two) {
        if (one instanceof Response.Committed mine && two instanceof Response.Committed theirs) {
            return mine.commitTs().equals(theirs.commitTs()) && mine.versions().equals(theirs.versions());
        }
        return Objects.equals(one, two);
    }
}
