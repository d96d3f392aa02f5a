package io.statehouse.cluster.check;

import io.statehouse.cluster.check.agent.ApprovalChecker;
import io.statehouse.cluster.check.agent.BudgetChecker;
import io.statehouse.cluster.check.agent.SessionChecker;
import io.statehouse.cluster.check.agent.TimelineChecker;
import io.statehouse.cluster.check.agent.ToolChecker;
import io.statehouse.cluster.check.cycle.AppendChecker;
import io.statehouse.cluster.check.history.History;
import io.statehouse.cluster.check.linear.LinearizabilityChecker;
import io.statehouse.cluster.check.order.CommitTsChecker;
import io.statehouse.cluster.check.order.ReplayChecker;
import io.statehouse.cluster.check.order.TimeTravelChecker;
import io.statehouse.cluster.check.order.WitnessChecker;
import io.statehouse.cluster.check.verdict.Checker;
import io.statehouse.cluster.check.verdict.SearchBudget;
import io.statehouse.cluster.check.verdict.Verdict;
import io.statehouse.cluster.check.workload.BankChecker;
import io.statehouse.cluster.check.workload.IdempotencyChecker;
import io.statehouse.cluster.check.workload.SetChecker;
import io.statehouse.cluster.check.workload.StagedChecker;
import io.statehouse.cluster.check.workload.WatchChecker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs every checker on one history.
 *
 * <p>The history states what it must prove: the setting {@value #REQUIRE} lists checkers, separated by commas, and
 * {@value #MINIMUM} is the number of facts that each must examine. An optional checker with nothing to examine is
 * omitted. An undecided checker is always reported, and does not pass.
 */
public final class Checks {
    public static final String REQUIRE = "require";
    public static final String MINIMUM = "minimum";

    private final Map<String, Checker> checkers = new LinkedHashMap<>();

    public Checks(SearchBudget budget) {
        checkers.put("linearizable", new LinearizabilityChecker(budget));
        checkers.put("set", new SetChecker());
        checkers.put("append", new AppendChecker());
        checkers.put("bank", new BankChecker());
        checkers.put("idempotency", new IdempotencyChecker());
        checkers.put("commit-ts", new CommitTsChecker());
        checkers.put("replay", new ReplayChecker());
        checkers.put("watch", new WatchChecker());
        checkers.put("time-travel", new TimeTravelChecker());
        checkers.put("staged", new StagedChecker());
        checkers.put("sessions", new SessionChecker());
        checkers.put("tools", new ToolChecker());
        checkers.put("timelines", new TimelineChecker());
        checkers.put("approvals", new ApprovalChecker());
        checkers.put("budgets", new BudgetChecker());
        checkers.put("witness", new WitnessChecker());
    }

    /** Resolves unknown outcomes where possible, then runs every checker. */
    public CheckReport check(History unresolved) {
        History history = Resolution.resolve(unresolved);
        List<String> required = required(history);
        long minimum = Long.parseLong(history.settings().getOrDefault(MINIMUM, "1"));
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        for (String name : required) {
            if (!checkers.containsKey(name)) {
                verdicts.put(name, new Verdict.Undecided("there is no such checker"));
            }
        }
        checkers.forEach((name, checker) -> {
            boolean isRequired = required.contains(name);
            Verdict verdict = checker.check(history);
            boolean isEmpty = verdict instanceof Verdict.Legal legal && legal.examined() == 0;
            if (isRequired || !isEmpty) {
                verdicts.put(name, isRequired ? demand(verdict, minimum) : verdict);
            }
        });
        return new CheckReport(verdicts);
    }

    private static List<String> required(History history) {
        String names = history.settings().getOrDefault(REQUIRE, "");
        return names.isEmpty() ? List.of() : List.of(names.split(",", -1));
    }

    private static Verdict demand(Verdict verdict, long minimum) {
        return verdict instanceof Verdict.Legal legal && legal.examined() < minimum
                ? new Verdict.Undecided("only " + legal.examined() + " of at least " + minimum + " facts to go by")
                : verdict;
    }
}
