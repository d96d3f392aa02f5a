package io.statehouse.cluster.check.order;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.history.RequestedPoint;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * C9: history is immutable. A read at a given commit returns the same result on every node at any time, unless that
 * commit is no longer retained, and the result matches the journal.
 */
public final class TimeTravelChecker implements Checker {
    @Override
    public Verdict check(History history) {
        Findings findings = new Findings();
        CommitOrder order = CommitOrder.of(history);
        Answers answers = order == null ? null : new Answers(order, findings);
        Map<Request, Call> first = new HashMap<>();
        long examined = 0;
        for (Call call : history.calls()) {
            if (!call.isOk()
                    || !(call.request() instanceof Request.Question question)
                    || !(question.at() instanceof RequestedPoint.AtCommit)) {
                continue;
            }
            examined++;
            Call other = first.putIfAbsent(question, call);
            if (other != null && !Objects.equals(call.response(), other.response())) {
                findings.add(Anomaly.PAST_CHANGED, other, call);
            }
            if (answers != null) {
                boolean _ = answers.judgeSeen(call);
            }
        }
        return findings.verdict(examined);
    }
}
