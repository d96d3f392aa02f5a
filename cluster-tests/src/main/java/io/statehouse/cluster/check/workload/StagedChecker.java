package io.statehouse.cluster.check.workload;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.CallText;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.order.CommitOrder;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * C10: a staged transaction either commits atomically or aborts, and its outcome never changes.
 *
 * <p>An abort is final if it returned before any commit was called; an abort after a commit says nothing. The commit
 * contains all acknowledged operations in order, and may contain those with an unknown outcome.
 */
public final class StagedChecker implements Checker {
    /** Commit refusals that guarantee that the transaction is never applied. */
    private static final Set<String> FINAL =
            Set.of("TXN_NOT_FOUND", "TXN_EXPIRED", "TXN_LOST", "TXN_ABORTED", "CONFLICT", "LIMIT_EXCEEDED");

    /** All calls of one staged transaction. */
    private static final class Staging {
        private final List<Call> stages = new ArrayList<>();
        private final List<Call> commits = new ArrayList<>();
        private final List<Call> aborts = new ArrayList<>();

        private @Nullable Call committed() {
            return commits.stream().filter(Call::isOk).findFirst().orElse(null);
        }
    }

    @Override
    public Verdict check(History history) {
        Map<TxnId, Staging> stagings = new LinkedHashMap<>();
        for (Call call : history.calls()) {
            if (call.request() instanceof Request.Stage stage) {
                of(stage.txnId(), stagings).stages.add(call);
            } else if (call.request() instanceof Request.CommitStaged commit) {
                of(commit.txnId(), stagings).commits.add(call);
            } else if (call.request() instanceof Request.Abort abort) {
                of(abort.txnId(), stagings).aborts.add(call);
            }
        }
        JournalReplay longest = history.longestReplay();
        Map<TxnId, ReplayedCommit> journal = new HashMap<>();
        if (longest != null) {
            longest.commits().forEach(commit -> journal.put(commit.txnId(), commit));
        }
        Findings findings = new Findings();
        stagings.forEach((id, staging) -> {
            judgeAnswers(staging, findings);
            ReplayedCommit applied = journal.get(id);
            if (applied != null) {
                judgeApplied(staging, applied, findings);
            } else if (longest != null) {
                judgeNotApplied(staging, longest.lastTs(), findings);
            }
        });
        return findings.verdict(stagings.size());
    }

    private static Staging of(TxnId id, Map<TxnId, Staging> stagings) {
        return stagings.computeIfAbsent(id, _ -> new Staging());
    }

    private static void judgeAnswers(Staging staging, Findings findings) {
        Call committed = staging.committed();
        if (committed == null) {
            return;
        }
        for (Call commit : staging.commits) {
            boolean isOther = commit.isOk() && !commitTs(commit).equals(commitTs(committed));
            if (isOther) {
                findings.add(Anomaly.ANSWERS_DIFFER, committed, commit);
            }
            if (isFinalRefusal(commit)) {
                findings.add(Anomaly.TWO_FATES, committed, commit);
            }
        }
        Call abort = abortBeforeAnyCommit(staging);
        if (abort != null) {
            findings.add(Anomaly.TWO_FATES, abort, committed);
        }
    }

    private static void judgeApplied(Staging staging, ReplayedCommit applied, Findings findings) {
        Call committed = staging.committed();
        if (committed != null && !commitTs(committed).equals(applied.commitTs())) {
            findings.add(Anomaly.ANSWERS_DIFFER, text(committed) + "\n  applied at commit_ts " + applied.commitTs());
        }
        if (staging.commits.isEmpty()) {
            findings.add(Anomaly.GARBAGE, "applied though nobody committed it:\n  " + applied);
        }
        for (Call commit : staging.commits) {
            if (isFinalRefusal(commit)) {
                findings.add(Anomaly.FAILED_BUT_APPLIED, text(commit) + "\n  " + applied);
            }
        }
        Call abort = abortBeforeAnyCommit(staging);
        if (abort != null) {
            findings.add(Anomaly.TWO_FATES, text(abort) + "\n  " + applied);
        }
        if (!isWhole(staging, applied.events())) {
            findings.add(Anomaly.STAGED_PARTIAL, CallText.of(staging.stages) + "\n  applied as " + applied);
        }
    }

    private static void judgeNotApplied(Staging staging, CommitTs lastTs, Findings findings) {
        Call committed = staging.committed();
        if (committed != null && !commitTs(committed).isAfter(lastTs)) {
            findings.add(Anomaly.LOST_WRITE, committed);
        }
    }

    /**
     * Returns whether the events match the staged operations in order. An operation with an unknown outcome may be
     * missing or out of order, because it can arrive after its caller has moved on.
     */
    private static boolean isWhole(Staging staging, List<KeyEvent> events) {
        List<Call> left = new ArrayList<>(staging.stages);
        for (KeyEvent event : events) {
            Call next = left.stream().filter(Call::isOk).findFirst().orElse(null);
            boolean isNext = next != null && isEventOf(next, event);
            Call made = isNext ? next : lateCall(next == null ? left : left.subList(0, left.indexOf(next)), event);
            if (made == null) {
                return false;
            }
            left.remove(made);
        }
        return left.stream().noneMatch(Call::isOk);
    }

    /** Returns the call with an unknown outcome that produced the event, or null. Each call produces at most one. */
    private static @Nullable Call lateCall(List<Call> calls, KeyEvent event) {
        return calls.stream()
                .filter(call -> call.outcome() == Outcome.UNKNOWN && isEventOf(call, event))
                .findFirst()
                .orElse(null);
    }

    private static boolean isEventOf(Call call, KeyEvent event) {
        return call.request() instanceof Request.Stage stage && CommitOrder.isOf(stage.operation(), event);
    }

    /** Returns an abort that returned before the first commit was called, or null. */
    private static @Nullable Call abortBeforeAnyCommit(Staging staging) {
        return staging.aborts.stream()
                .filter(Call::isOk)
                .filter(abort -> staging.commits.stream().allMatch(abort::isBefore))
                .findFirst()
                .orElse(null);
    }

    private static boolean isFinalRefusal(Call commit) {
        return commit.outcome() == Outcome.FAIL
                && (commit.response() instanceof Response.Conflict
                        || (commit.response() instanceof Response.Refused refused && FINAL.contains(refused.code())));
    }

    private static CommitTs commitTs(Call commit) {
        return commit.response() instanceof Response.Committed committed ? committed.commitTs() : CommitTs.ZERO;
    }

    private static String text(Call call) {
        return "  " + CallText.of(call);
    }
}
