package io.statehouse.cluster.check.agent;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.CallText;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * C15: an approval is used at most once, and only if it was granted and not already denied.
 *
 * <p>A commit that uses an approval first puts a key with the same name.
 */
public final class ApprovalChecker implements Checker {
    @Override
    public Verdict check(History history) {
        Map<String, Approval> approvals = new LinkedHashMap<>();
        for (AgentCall call : AgentCall.of(history, Load.APPROVALS)) {
            of(call.params().text("id"), approvals).calls.add(call);
        }
        history.callsOf(Load.APPROVALS).forEach(call -> {
            if (call.request() instanceof Request.Commit commit) {
                of(commit.operations().getFirst().key().name(), approvals).uses.add(call);
            }
        });
        Findings findings = new Findings();
        approvals.values().forEach(approval -> approval.judge(findings));
        return findings.verdict(
                approvals.values().stream().mapToLong(Approval::facts).sum());
    }

    private static Approval of(String id, Map<String, Approval> approvals) {
        return approvals.computeIfAbsent(id, name -> new Approval(name, new ArrayList<>(), new ArrayList<>()));
    }

    /** All calls about one approval, and the commits that try to use it. */
    private record Approval(String id, List<AgentCall> calls, List<Call> uses) {
        void judge(Findings findings) {
            List<Call> used = uses.stream().filter(Call::isOk).toList();
            if (used.size() > 1) {
                findings.add(Anomaly.GRANTED_TWICE, id + "\n" + CallText.of(used));
            }
            for (Call use : used) {
                boolean isGiven = decisions("approved")
                        .anyMatch(given -> given.call().outcome() != Outcome.FAIL
                                && given.call().callNanos() < use.returnNanos());
                boolean isRefused = decisions("refused")
                        .anyMatch(refusal ->
                                refusal.call().isOk() && refusal.call().isBefore(use));
                if (!isGiven || isRefused) {
                    findings.add(Anomaly.NOT_APPROVED, id + "\n" + CallText.of(List.of(use)));
                }
                toldAfter(use)
                        .filter(call -> !call.answerOrThrow().text("status").equals("used"))
                        .findFirst()
                        .ifPresent(call -> findings.add(
                                Anomaly.LOST_WRITE,
                                id + " was used and is not\n" + CallText.of(List.of(use, call.call()))));
            }
        }

        private Stream<AgentCall> decisions(String decision) {
            return calls.stream()
                    .filter(call -> call.method().equals("approval.decide"))
                    .filter(call -> call.params().text("decision").equals(decision));
        }

        /** Returns the calls that began after a use and whose response shows the approval's status. */
        private Stream<AgentCall> toldAfter(Call use) {
            return calls.stream().filter(call -> use.isBefore(call.call()) && call.answer() != null);
        }

        /** Counts the uses and the responses after them. An unused approval proves nothing. */
        long facts() {
            return uses.stream()
                    .filter(Call::isOk)
                    .mapToLong(use -> 1 + toldAfter(use).count())
                    .sum();
        }
    }
}
