package io.statehouse.cluster.check.agent;

import static io.statehouse.cluster.check.agent.SessionChecker.report;

import io.statehouse.cluster.check.history.Call;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.history.JsonMembers;
import io.statehouse.cluster.check.history.Load;
import io.statehouse.cluster.check.history.Outcome;
import io.statehouse.cluster.check.history.Request;
import io.statehouse.cluster.check.verdict.Anomaly;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.Findings;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.statemachine.TxnId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * C16: a budget's spent and reserved amounts never exceed its limit, and its final state matches the responses.
 *
 * <p>Calls with the same id are attempts of one request. A caller settles at most what it reserved, or releases it,
 * once. A call with an unknown outcome may or may not have taken effect. Every budget is read at the end of the run.
 */
public final class BudgetChecker implements Checker {
    private static final String UNIT = "tokens";

    @Override
    public Verdict check(History history) {
        Map<TxnId, AgentCall> asked = new LinkedHashMap<>();
        List<Shown> shown = new ArrayList<>();
        long quietNanos = 0;
        for (AgentCall call : AgentCall.of(history, Load.BUDGETS)) {
            if (call.call().request() instanceof Request.Execute execute) {
                asked.merge(execute.txnId(), call, AgentCall::or);
                quietNanos = Math.max(quietNanos, lastNanos(call.call()));
            } else if (call.answer() != null) {
                call.answerOrThrow()
                        .list("budgets", JsonMembers::read)
                        .forEach(budget -> shown.add(new Shown(budget, call)));
            }
        }
        Findings findings = new Findings();
        Map<String, Shown> last = new HashMap<>();
        for (Shown budget : shown) {
            budget.judgeLimit(findings);
            if (budget.look.call().callNanos() > quietNanos) {
                last.put(budget.name(), budget);
            }
        }
        long reservations = 0;
        for (Account account : accounts(asked.values())) {
            Shown budget = last.get(account.name);
            if (budget == null) {
                return findings.isEmpty()
                        ? new Verdict.Undecided(account.name + " was not looked at when all was over")
                        : findings.verdict(0);
            }
            account.judge(budget, findings);
            reservations += account.reservations;
        }
        return findings.verdict(reservations);
    }

    /** Returns the latest time at which the call can take effect, which is unbounded if it was not acknowledged. */
    private static long lastNanos(Call call) {
        return call.isOk() ? call.returnNanos() : call.callNanos();
    }

    /** One observation of a budget. */
    private record Shown(JsonMembers budget, AgentCall look) {
        String name() {
            return budget.text("budget");
        }

        long amount(String member) {
            return budget.object(member).numberOr(UNIT, 0);
        }

        void judgeLimit(Findings findings) {
            if (amount("spent") + amount("reserved") > amount("limits")) {
                report(findings, Anomaly.OVERSPENT, name(), look);
            }
        }
    }

    private static Collection<Account> accounts(Collection<AgentCall> asked) {
        Map<String, AgentCall> ends = new HashMap<>();
        for (AgentCall call : asked) {
            if (call.params().has("id") && call.call().outcome() != Outcome.FAIL) {
                ends.put(call.params().text("id"), call);
            }
        }
        Map<String, Account> accounts = new LinkedHashMap<>();
        for (AgentCall call : asked) {
            if (call.method().equals("budget.reserve") && call.call().outcome() != Outcome.FAIL) {
                JsonMembers told = call.answer();
                accounts.computeIfAbsent("agent:" + call.params().text("agent"), Account::new)
                        .add(call, told == null ? null : ends.get(told.text("id")));
            }
        }
        return accounts.values();
    }

    /** The lower and upper bounds on a budget's amounts that follow from the responses. */
    private static final class Account {
        private final String name;
        private long spentMin;
        private long spentMax;
        private long reservedMin;
        private long reservedMax;
        private long reservations;

        Account(String name) {
            this.name = name;
        }

        /**
         * @param end the call that settled or released the reservation, or null if there is none
         */
        void add(AgentCall reservation, @Nullable AgentCall end) {
            boolean isReserved = reservation.call().isOk();
            boolean isEnded = end != null && end.call().isOk();
            long amount = reservation.params().number(UNIT);
            long spent = end == null ? 0 : end.params().numberOr(UNIT, 0);
            spentMin += isEnded ? spent : 0;
            spentMax += spent;
            reservedMin += isReserved && end == null ? amount : 0;
            reservedMax += isEnded ? 0 : amount;
            reservations += isReserved ? 1 : 0;
        }

        void judge(Shown budget, Findings findings) {
            long spent = budget.amount("spent");
            long reserved = budget.amount("reserved");
            if (spent < spentMin || spent > spentMax || reserved < reservedMin || reserved > reservedMax) {
                String told =
                        "%d to %d spent and %d to %d reserved".formatted(spentMin, spentMax, reservedMin, reservedMax);
                report(
                        findings,
                        Anomaly.TOTAL_CHANGED,
                        name + " has " + spent + " spent and " + reserved + " reserved; its callers know of " + told,
                        budget.look);
            }
        }
    }
}
