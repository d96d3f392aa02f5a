package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.method.Params;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Operators set the limits of namespaces, agents, sessions and labels; every reader sees what is left. */
public final class BudgetMethods {
    private static final int LIST_USUAL = 100;
    private static final int LIST_MAX = 1_000;
    private static final long LIST_BYTES_MAX = 1 << 20;
    private static final int RESERVATIONS_SHOWN_MAX = 100;

    private static final List<String> SET = List.of("budget", "period", "tokens", "money", "calls");

    private BudgetMethods() {}

    public static Map<String, Method> all() {
        return Map.of(
                "budget.set", Method.ofOperators(SET, BudgetMethods::set),
                "budget.remove", Method.ofOperators(List.of("budget", "period"), BudgetMethods::remove),
                "budget.get", new Method(false, List.of("budget"), BudgetMethods::get),
                "budget.list", new Method(false, List.of("limit", "after"), BudgetMethods::list),
                "budget.usage", new Method(false, List.of("by", "from", "to"), UsageSums::read));
    }

    /** Sets all limits of a budget; a unit that is not named is not bounded. What was spent stays. */
    private static JsonNode set(MethodCall ask, Params params) {
        Budget budget = Budget.of(params);
        DocumentBuilder limits =
                DocumentBuilder.empty().with("limits", UnitAmounts.of(params).toNode());
        var unused = ask.commitBlind(
                List.of(new KeyOperation.Put(Account.limitsKey(ask, budget), limits.toJson())), List.of());
        return DocumentBuilder.empty()
                .with("budget", budget.subject())
                .with("period", budget.period().word())
                .with("limits", limits.node("limits"))
                .toNode();
    }

    private static JsonNode remove(MethodCall ask, Params params) {
        Budget budget = Budget.of(params);
        return ask.commitVoid(view -> {
            Key limits = Account.limitsKey(ask, budget);
            if (!Keys.hasValue(view, limits)) {
                throw MethodCall.notFound("budget", budget.text());
            }
            return MethodCall.propose(List.of(new KeyOperation.Delete(limits)), List.of());
        });
    }

    /** The budget over each period that it was set for, with the reservations that hold some of it. */
    private static JsonNode get(MethodCall ask, Params params) {
        String subject = Budget.subject(params);
        return ask.read(view -> {
            String day = LogDay.seen(ask, view);
            List<DocumentBuilder> periods = Arrays.stream(Period.values())
                    .map(period -> Account.find(ask, view, new Budget(subject, period), day))
                    .filter(Objects::nonNull)
                    .map(account -> detailed(ask, view, account))
                    .toList();
            if (periods.isEmpty()) {
                throw MethodCall.notFound("budget", subject);
            }
            return DocumentBuilder.list(periods.stream());
        });
    }

    private static DocumentBuilder detailed(MethodCall ask, StateView view, Account account) {
        List<JsonNode> reservations = account.reservations().stream()
                .limit(RESERVATIONS_SHOWN_MAX)
                .map(id -> Reservation.find(ask, view, id))
                .filter(Objects::nonNull)
                .toList();
        return account.shown().with("held_by", DocumentBuilder.list(reservations));
    }

    private static JsonNode list(MethodCall ask, Params params) {
        int limit = params.limit(LIST_USUAL, LIST_MAX);
        String after = params.optionalText("after");
        return ask.read(view -> {
            String day = LogDay.seen(ask, view);
            ListPage<String> page =
                    view.keys(ask.agent(SharedAgents.BUDGETS), new PageRequest("", after, limit, LIST_BYTES_MAX));
            Stream<DocumentBuilder> budgets = page.items().stream()
                    .map(key -> Account.find(ask, view, Budget.ofKey(key), day))
                    .filter(Objects::nonNull)
                    .map(Account::shown);
            return DocumentBuilder.empty()
                    .with("budgets", DocumentBuilder.list(budgets))
                    .with("next", page.next())
                    .toNode();
        });
    }
}
