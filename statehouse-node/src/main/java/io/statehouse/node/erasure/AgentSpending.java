package io.statehouse.node.erasure;

import io.statehouse.node.agent.budget.AgentBudgets;
import io.statehouse.node.agent.budget.SessionBudgets;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds agents' names in the budgets: in reservations, in the keys of usage sums, and in the keys of removed budgets.
 *
 * <p>A usage sum is first added to the sum without an agent, so that totals do not change. A budget that is still set keeps its keys and
 * its places in reservations, because erasing them would lift a spending limit.
 */
final class AgentSpending {
    /** More keys are left to a further erasure. */
    private static final int KEYS_MAX = 2_000;

    private final PastViews past;
    private final StateView view;
    private final Agent spending;
    private final Agent budgets;
    private final ReservationVersions reservations;
    private final Set<ErasureTarget> keys = new LinkedHashSet<>();
    private final List<CommitTransaction> moves = new ArrayList<>();

    /** An agent to erase, with the usage sums that still hold its amounts. */
    private record Spender(AgentBudgets names, boolean isBudgetErased, List<Sum> sums) {
        boolean isNamedIn(JsonBytes reservation) {
            return names.isNamedIn(reservation, isBudgetErased);
        }
    }

    private record Sum(Key key, Key unnamed, StoredEntry entry, JsonBytes amounts) {}

    AgentSpending(PastViews past, String namespace, ReservationVersions reservations) {
        this.past = past;
        this.view = past.present();
        this.spending = new Agent(namespace, SharedAgents.SPENDING);
        this.budgets = new Agent(namespace, SharedAgents.BUDGETS);
        this.reservations = reservations;
    }

    /** Reads all spending of the namespace, because no index leads from an agent to its reservations. */
    void add(List<String> agents) {
        if (agents.isEmpty()) {
            return;
        }
        List<Spender> spenders = agents.stream().map(this::spender).toList();
        AgentCommits.forEach(past.machine(), spending.namespace(), spending.id(), commit -> {
            for (KeyEvent event : commit.events()) {
                if (event.key().agent().equals(spending)) {
                    spenders.forEach(spender -> collect(event, spender));
                }
            }
            return !isFull() && !reservations.isFull();
        });
        for (Spender spender : spenders) {
            addMoves(spender.sums());
            for (String name : spender.names().limitKeys()) {
                if (spender.isBudgetErased() && view.find(budgets.key(name)) != null) {
                    keys.add(ErasureTarget.key(budgets.id(), name));
                }
            }
        }
    }

    /** Returns whether further keys may have been left out. */
    boolean isFull() {
        return keys.size() >= KEYS_MAX;
    }

    /** Returns the keys whose names include an agent's name. */
    Set<ErasureTarget> keys() {
        return keys;
    }

    /** Returns the commits that move the amounts out of those keys. */
    List<CommitTransaction> moves() {
        return moves;
    }

    private Spender spender(String agent) {
        var names = new AgentBudgets(agent);
        boolean hasBudget = names.limitKeys().stream()
                .map(name -> view.find(budgets.key(name)))
                .anyMatch(limits -> limits != null && !limits.isTombstone());
        return new Spender(names, !hasBudget, new ArrayList<>());
    }

    private void collect(KeyEvent event, Spender spender) {
        Key key = event.key();
        AgentBudgets names = spender.names();
        if (SessionBudgets.isReservation(key.name())) {
            if (event instanceof KeyEvent.EntryPut put && spender.isNamedIn(put.value())) {
                reservations.add(
                        key,
                        spender::isNamedIn,
                        (value, millis) -> names.without(value, millis, spender.isBudgetErased()));
            }
            return;
        }
        if (spender.isBudgetErased()) {
            names.accountKeys(key.name()).forEach(name -> keys.add(ErasureTarget.key(spending.id(), name)));
        }
        String unnamed = names.unnamedUsageKey(key.name());
        if (unnamed != null && keys.add(ErasureTarget.key(spending.id(), key.name()))) {
            StoredEntry sum = view.find(key);
            if (sum != null && sum.value() != null) {
                spender.sums().add(new Sum(key, spending.key(unnamed), sum, sum.value()));
            }
        }
    }

    private void addMoves(List<Sum> sums) {
        for (int from = 0; from < sums.size(); from += ReservationVersions.BLANKED_PER_COMMIT) {
            List<KeyOperation> operations = new ArrayList<>();
            List<CommitCondition> unchanged = new ArrayList<>();
            var identity = new StringBuilder();
            for (Sum sum : sums.subList(from, Math.min(sums.size(), from + ReservationVersions.BLANKED_PER_COMMIT))) {
                operations.add(new KeyOperation.Delete(sum.key()));
                operations.add(new KeyOperation.Edit(sum.unnamed(), KeyOperation.Change.ADD, sum.amounts()));
                unchanged.add(
                        new CommitCondition.VersionEquals(sum.key(), sum.entry().version()));
                identity.append(sum.unnamed()).append(sum.entry().commitTs());
            }
            moves.add(new CommitTransaction(
                    ReservationVersions.idOf(identity.toString()),
                    operations,
                    unchanged,
                    List.of(),
                    CommitOrigin.NONE));
        }
    }
}
