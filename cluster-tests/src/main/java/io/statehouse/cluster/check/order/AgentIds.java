package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.ReplayedCommit;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.event.KeyEvent;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Matches commits to the agent-layer calls that made them, by transaction id.
 *
 * <p>A retried decision commits under its call's id plus a number. Keys that those calls wrote with a TTL are removed
 * by expiry commits. Budgets record the current day under ids that no caller knows.
 */
record AgentIds(Map<String, Call> calls) {
    private static final char ANEW = '#';
    private static final String EXPIRY = "expiry-";
    private static final Key DAY = new Agent(Agent.DEFAULT_NAMESPACE, "@spending").key("day");

    static AgentIds of(History history) {
        Map<String, Call> calls = new HashMap<>();
        for (Call call : history.calls()) {
            if (call.request() instanceof Request.Execute execute) {
                calls.merge(execute.txnId().value(), call, AgentIds::lessRefused);
            }
        }
        return new AgentIds(calls);
    }

    /** Prefers the attempt that was not refused, because a retry may be refused when the first attempt succeeded. */
    private static Call lessRefused(Call one, Call other) {
        return other.outcome() == Outcome.FAIL ? one : other;
    }

    /** Returns whether a call requested the commit, or the commit expires something that a call wrote. */
    boolean explain(ReplayedCommit commit) {
        boolean isExpiry = commit.txnId().value().equals(EXPIRY + commit.commitTs())
                && commit.events().stream().allMatch(AgentIds::endsWhatAnAgentWrote);
        boolean isDay = commit.events().stream().allMatch(event -> event.key().equals(DAY));
        return callOf(commit) != null || ((isExpiry || isDay) && !calls.isEmpty());
    }

    /** The agent layer stores its documents under reserved agents. */
    private static boolean endsWhatAnAgentWrote(KeyEvent event) {
        return event instanceof KeyEvent.EntryDeleted
                && event.key().agent().id().startsWith("@");
    }

    /** Returns the call that made this commit although it was refused, or null. */
    @Nullable
    Call refused(ReplayedCommit commit) {
        Call call = callOf(commit);
        return call == null || call.outcome() != Outcome.FAIL ? null : call;
    }

    /** Returns the call that made a commit, or null. The checked calls commit at most once. */
    @Nullable
    Call callOf(ReplayedCommit commit) {
        String id = commit.txnId().value();
        int end = id.indexOf(ANEW);
        return calls.get(end < 0 ? id : id.substring(0, end));
    }
}
