package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.statemachine.TxnId;
import java.util.HashSet;
import java.util.Set;

/** The acknowledged commits that create, change or delete timelines. They do not appear in main's journal. */
record TimelineCommits(Set<Long> told) {
    static TimelineCommits of(History history) {
        Set<Long> told = new HashSet<>();
        Set<TxnId> asked = new HashSet<>();
        for (Call call : history.calls()) {
            if (call.request() instanceof Request.Execute execute && execute.isAboutTimeline()) {
                asked.add(execute.txnId());
                if (call.response() instanceof Response.Answered answered) {
                    told.add(JsonMembers.parse(answered.json()).number("commit_ts"));
                }
            }
            if (call.request() instanceof Request.Resolve resolve
                    && call.response() instanceof Response.Fate fate
                    && asked.contains(resolve.txnId())) {
                told.add(fate.commitTs().value());
            }
        }
        return new TimelineCommits(told);
    }

    /** Returns the first commit at or after {@code from} that is not one of them, but at most {@code until}. */
    long passed(long from, long until) {
        long next = from;
        while (next < until && told.contains(next)) {
            next++;
        }
        return next;
    }
}
