package io.statehouse.node.erasure;

import io.statehouse.node.agent.budget.SessionBudgets;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.view.StateView;
import java.util.LinkedHashSet;
import java.util.Set;

/** Finds a session's id in the budgets: in its reservations, and in the names of its own budgets. */
final class SessionSpending {
    private final PastViews past;
    private final StateView view;
    private final String namespace;
    private final ReservationVersions versions;
    private final Set<ErasureTarget> budgets = new LinkedHashSet<>();

    SessionSpending(PastViews past, String namespace, ReservationVersions versions) {
        this.past = past;
        this.view = past.present();
        this.namespace = namespace;
        this.versions = versions;
    }

    void add(String session) {
        Set<Key> reservations = new LinkedHashSet<>();
        AgentCommits.forEach(past.machine(), namespace, LayerKeys.SESSION + session, commit -> {
            collect(commit, session, reservations);
            addRemoved(commit);
            return true;
        });
        // Reservations from before feature level 12 are not in their session's history.
        AgentCommits.forEach(past.machine(), namespace, SharedAgents.SPENDING, commit -> {
            collect(commit, session, reservations);
            return commit.events().stream().noneMatch(this::isListedReservation);
        });
        reservations.forEach(key -> versions.add(
                key,
                value -> SessionBudgets.isOf(session, value),
                (value, millis) -> SessionBudgets.without(session, value, millis)));
        for (String name : SessionBudgets.limitKeys(session)) {
            if (view.find(new Agent(namespace, SharedAgents.BUDGETS).key(name)) != null) {
                budgets.add(ErasureTarget.key(SharedAgents.BUDGETS, name));
            }
        }
    }

    /** Returns the keys of the sessions' own budgets. */
    Set<ErasureTarget> budgets() {
        return budgets;
    }

    private void collect(CommittedTransaction commit, String session, Set<Key> reservations) {
        for (KeyEvent event : commit.events()) {
            Key key = event.key();
            if (!isSpending(key)) {
                continue;
            }
            // After retention has removed a version, only the later ones tell whose reservation it is.
            if (SessionBudgets.isReservation(key.name())
                    && (event instanceof KeyEvent.EntryErased
                            || (event instanceof KeyEvent.EntryPut put && SessionBudgets.isOf(session, put.value())))) {
                reservations.add(key);
            }
            SessionBudgets.accountKeys(session, key.name())
                    .forEach(name -> budgets.add(ErasureTarget.key(SharedAgents.SPENDING, name)));
        }
    }

    private void addRemoved(CommittedTransaction commit) {
        for (KeyEvent event : commit.events()) {
            if (isSpending(event.key())
                    && SessionBudgets.isReservation(event.key().name())
                    && AgentCommits.hasOnlyCommitment(past.machine(), commit, event)) {
                versions.addRemoved(event, commit.commitTs());
            }
        }
    }

    private boolean isListedReservation(KeyEvent event) {
        return isSpending(event.key())
                && SessionBudgets.isReservation(event.key().name())
                && event instanceof KeyEvent.EntryPut put
                && SessionBudgets.isListed(put.value());
    }

    private boolean isSpending(Key key) {
        return key.agent().equals(new Agent(namespace, SharedAgents.SPENDING));
    }
}
