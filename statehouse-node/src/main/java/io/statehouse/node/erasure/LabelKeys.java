package io.statehouse.node.erasure;

import io.statehouse.node.agent.budget.LabelBudgets;
import io.statehouse.node.agent.budget.SessionBudgets;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Finds a label outside its sessions: in reservations, in the names of its budgets and accounts, in totals, and in a lifted hold. */
final class LabelKeys {
    private static final int PAGE_KEYS = 1_000;

    private final PastViews past;
    private final StateView view;
    private final Keyspace main;
    private final Agent spending;
    private final ReservationVersions reservations;
    private final List<Key> keys = new ArrayList<>();

    LabelKeys(PastViews past, String namespace, ReservationVersions reservations) {
        this.past = past;
        this.view = past.present();
        this.main = new MainKeyspace(namespace, view.wallMillis());
        this.spending = main.agent(SharedAgents.SPENDING);
        this.reservations = reservations;
    }

    void add(RequestedTarget.Label label) {
        var budgets = new LabelBudgets(label.text());
        List<LabelBudgets.AccountKeys> incomplete = new ArrayList<>();
        for (LabelBudgets.AccountKeys account : budgets.accounts(main, view)) {
            boolean hasAllVersions = !account.places().isEmpty();
            for (Key place : account.places()) {
                hasAllVersions &= addHolders(place, budgets);
            }
            if (!hasAllVersions) {
                incomplete.add(account);
            }
            keys.addAll(account.places().reversed());
            keys.add(account.spent());
            keys.add(account.gate());
        }
        addFromJournal(incomplete, budgets);
        budgets.limitKeys().stream()
                .map(main.agent(SharedAgents.BUDGETS)::key)
                .filter(limits -> view.find(limits) != null)
                .forEach(keys::add);
        keys.addAll(ReviewKeys.ofLabel(view, main.namespace(), label.name(), label.value()));
    }

    /** Returns the keys that belong to the labels. Once any number of the first ones are erased, the others are still found. */
    Stream<ErasureTarget> targets() {
        return keys.stream().map(key -> ErasureTarget.key(key.agent().id(), key.name()));
    }

    /** Returns the label's holds, except the current one, whose erasure would lift it. */
    ErasureTarget holds(RequestedTarget.Label label) {
        Key hold = label.holdKey(main);
        return Keys.hasValue(view, hold)
                ? ErasureTarget.past(hold.agent().id(), hold.name())
                : ErasureTarget.key(hold.agent().id(), hold.name());
    }

    /** Adds the reservations that have held a place. Returns false if retention has removed some of its versions. */
    private boolean addHolders(Key place, LabelBudgets budgets) {
        boolean hasGap = false;
        long newest = Long.MAX_VALUE;
        while (!reservations.isFull()) {
            List<StoredEntry> page = view.storedVersions(place, newest, PAGE_KEYS);
            if (page.isEmpty()) {
                return false;
            }
            page.stream()
                    .map(version -> LabelBudgets.reservationIn(version.value()))
                    .filter(Objects::nonNull)
                    .forEach(name -> reservations.add(spending.key(name), budgets::isNamedIn, budgets::without));
            // Pages overlap by one version, because a page cannot start in a gap.
            newest = page.getLast().version();
            hasGap |= page.getFirst().version() - newest >= page.size();
            if (page.size() < PAGE_KEYS) {
                return newest == 1 && !hasGap;
            }
        }
        return true;
    }

    /**
     * Adds the reservations that were written together with the keys of accounts. A reservation outlives its place by 30 days, and a
     * backup outlives both, but the journal keeps the names in a commit for as long as it keeps the name of the reservation.
     */
    private void addFromJournal(List<LabelBudgets.AccountKeys> accounts, LabelBudgets budgets) {
        Set<Key> own = new HashSet<>();
        NavigableMap<CommitTs, CommitTs> spans = new TreeMap<>();
        for (LabelBudgets.AccountKeys account : accounts) {
            own.addAll(account.places());
            own.addAll(List.of(account.spent(), account.gate()));
            CommitTs last = account.places().stream()
                    .map(place -> Objects.requireNonNull(view.find(place)).commitTs())
                    .max(Comparator.naturalOrder())
                    .orElse(view.at());
            spans.merge(view.createdAt(account.gate()), last, BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
        CommitTs reached = CommitTs.ZERO;
        for (Map.Entry<CommitTs, CommitTs> span : spans.entrySet()) {
            reached = new CommitTs(Math.max(reached.value(), span.getKey().value() - 1));
            CommittedTransaction commit = past.machine().journal().next(spending, reached);
            while (commit != null && !commit.commitTs().isAfter(span.getValue()) && !reservations.isFull()) {
                if (commit.events().stream().map(KeyEvent::key).anyMatch(own::contains)) {
                    addWritten(commit, budgets);
                }
                reached = commit.commitTs();
                commit = past.machine().journal().next(spending, reached);
            }
        }
    }

    private void addWritten(CommittedTransaction commit, LabelBudgets budgets) {
        for (KeyEvent event : commit.events()) {
            if (event.key().agent().equals(spending)
                    && SessionBudgets.isReservation(event.key().name())) {
                reservations.add(event.key(), budgets::isNamedIn, budgets::without);
                if (AgentCommits.hasOnlyCommitment(past.machine(), commit, event)) {
                    reservations.addRemoved(event, commit.commitTs());
                }
            }
        }
    }
}
