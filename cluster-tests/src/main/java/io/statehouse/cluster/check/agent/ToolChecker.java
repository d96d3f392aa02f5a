package io.statehouse.cluster.check.agent;

import static io.statehouse.cluster.check.agent.SessionChecker.report;

import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.Response;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * C13: one of the callers that claim a side effect performs it, and all of them see the same result.
 *
 * <p>Each claim is for one attempt, and a key's claims are either all repeatable or all not. A key is granted once, and
 * a repeatable one is granted again if its holder stops responding. Each output has a unique number. The result never
 * changes after a finish is acknowledged.
 */
public final class ToolChecker implements Checker {
    private static final int GRANTS_IF_REPEATABLE = 2;

    @Override
    public Verdict check(History history) {
        Map<String, Effect> effects = new LinkedHashMap<>();
        for (AgentCall call : AgentCall.of(history, Load.TOOLS)) {
            effects.computeIfAbsent(call.params().text("key"), key -> new Effect(key, new ArrayList<>()))
                    .calls
                    .add(call);
        }
        Findings findings = new Findings();
        effects.values().forEach(effect -> effect.judge(findings));
        return findings.verdict(
                effects.values().stream().filter(Effect::isContested).count());
    }

    /** All calls for one idempotency key. */
    private record Effect(String key, List<AgentCall> calls) {
        private List<AgentCall> of(String method) {
            return calls.stream().filter(call -> call.method().equals(method)).toList();
        }

        /** Returns whether several callers claimed it and at least one saw it finished. */
        private boolean isContested() {
            return of("tools.claim").size() > 1 && calls.stream().anyMatch(Effect::isSuccess);
        }

        private void judge(Findings findings) {
            Grants grants = grants();
            grants.judge(findings);
            boolean isRepeatable =
                    of("tools.claim").stream().anyMatch(claim -> claim.params().flag("is_repeatable"));
            int most = isRepeatable ? GRANTS_IF_REPEATABLE : 1;
            if (grants.grants().size() > most) {
                report(
                        findings,
                        Anomaly.GRANTED_TWICE,
                        key + " was granted " + grants.grants().size() + " times",
                        grants.grants().stream().map(Grants.Grant::call).toArray(AgentCall[]::new));
            }
            judgeOutputs(findings);
            judgeAfterwards(findings);
        }

        private Grants grants() {
            List<Grants.Grant> grants = new ArrayList<>();
            for (AgentCall claim : of("tools.claim")) {
                JsonMembers answer = claim.answer();
                if (answer != null && AgentCall.hasNumber(answer, "token")) {
                    grants.add(new Grants.Grant(claim, answer.number("token")));
                }
            }
            return new Grants(key, grants);
        }

        private static boolean isSuccess(AgentCall call) {
            JsonMembers answer = call.answer();
            return answer != null && answer.text("status").equals("succeeded");
        }

        private static boolean contradictsSuccess(AgentCall call) {
            boolean isMissing = call.call().response() instanceof Response.Refused refused
                    && refused.code().equals(Response.Refused.KEY_NOT_FOUND);
            return isMissing || (call.answer() != null && !isSuccess(call));
        }

        /** Checks that there is a single output, from a finish that was not refused. */
        private void judgeOutputs(Findings findings) {
            Map<Long, AgentCall> finishes = new HashMap<>();
            of("tools.finish").forEach(finish -> finishes.put(AgentCall.mark(finish.params(), "output"), finish));
            AgentCall first = null;
            for (AgentCall told : calls) {
                JsonMembers answer = told.answer();
                if (answer == null || !isSuccess(told)) {
                    continue;
                }
                long mark = AgentCall.hasObject(answer, "output") ? AgentCall.mark(answer, "output") : 0;
                AgentCall finish = finishes.get(mark);
                if (finish == null) {
                    report(findings, Anomaly.GARBAGE, key + " has an output that nobody gave", told);
                } else if (finish.call().outcome() == Outcome.FAIL) {
                    report(findings, Anomaly.FAILED_BUT_APPLIED, key, finish, told);
                }
                if (first != null && AgentCall.mark(first.answerOrThrow(), "output") != mark) {
                    report(findings, Anomaly.ANSWERS_DIFFER, key, first, told);
                }
                first = first == null && finish != null ? told : first;
            }
        }

        private void judgeAfterwards(Findings findings) {
            for (AgentCall finish : of("tools.finish")) {
                AgentCall later = finish.answer() == null
                        ? null
                        : calls.stream()
                                .filter(call -> !call.method().equals("tools.finish"))
                                .filter(call -> finish.isBefore(call) && contradictsSuccess(call))
                                .findFirst()
                                .orElse(null);
                if (later != null) {
                    report(findings, Anomaly.LOST_WRITE, key + " was finished and is not", finish, later);
                }
            }
        }
    }
}
