package io.statehouse.cluster.check;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JournalReplay;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.order.CommitOrder;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Resolves calls with unknown outcomes from the journal, which narrows the checkers' searches.
 *
 * <p>A transaction in a journal replay committed at some time after its call. One that is absent, or present with
 * different contents, failed if it was fenced (resolving its id found no commit) or if no call began after the replay
 * was requested, because then nothing could have observed a later commit. All others stay unknown.
 *
 * <p>A wrong journal cannot mask a bug: hiding a commit makes its visible effects illegal, and inventing one makes its
 * missing effects illegal.
 */
public final class Resolution {
    private Resolution() {}

    /** Returns the history with as many unknown outcomes resolved as possible. */
    public static History resolve(History history) {
        Map<TxnId, ReplayedCommit> committed = new HashMap<>();
        for (JournalReplay replay : history.replays()) {
            replay.commits().forEach(commit -> committed.putIfAbsent(commit.txnId(), commit));
        }
        Set<TxnId> fenced = fenced(history);
        boolean isReplayLast = isReplayLast(history);
        List<Call> calls = history.calls().stream()
                .map(call -> {
                    TxnId id = call.request().commits();
                    if (id == null || call.outcome() != Outcome.UNKNOWN) {
                        return call;
                    }
                    ReplayedCommit commit = committed.get(id);
                    if (commit != null) {
                        return isOf(call.request(), commit)
                                ? call.resolved(Outcome.OK, answerOf(commit))
                                : call.resolved(Outcome.FAIL, null);
                    }
                    return isReplayLast || fenced.contains(id) ? call.resolved(Outcome.FAIL, null) : call;
                })
                .toList();
        return history.withCalls(calls);
    }

    /** Returns whether the commit came from this request, and not from an earlier one with the same id. */
    private static boolean isOf(Request request, ReplayedCommit commit) {
        if (!(request instanceof Request.Commit asked)) {
            return true;
        }
        List<KeyEvent> events = commit.events();
        return events.size() == asked.operations().size()
                && IntStream.range(0, events.size())
                        .allMatch(index -> CommitOrder.isOf(asked.operations().get(index), events.get(index)));
    }

    private static Response answerOf(ReplayedCommit commit) {
        List<Long> versions = commit.events().stream().map(KeyEvent::version).toList();
        return new Response.Committed(commit.commitTs(), versions, true);
    }

    private static Set<TxnId> fenced(History history) {
        Set<TxnId> fenced = new HashSet<>();
        for (Call call : history.calls()) {
            if (call.isOk()
                    && call.request() instanceof Request.Resolve resolve
                    && call.response() instanceof Response.Fate fate
                    && fate.commitTs().equals(CommitTs.ZERO)
                    && !fate.status().equals(Response.Fate.UNKNOWN)) {
                fenced.add(resolve.txnId());
            }
        }
        return fenced;
    }

    private static boolean isReplayLast(History history) {
        JournalReplay longest = history.longestReplay();
        return longest != null && history.calls().stream().allMatch(call -> call.callNanos() <= longest.askedNanos());
    }
}
