package io.statehouse.node.erasure;

import io.statehouse.node.agent.budget.LabelBudgets;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.journal.JournalQuery;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds a label outside its sessions: in reservations, in the names of its budgets and accounts, in totals, and in a lifted hold. */
final class LabelKeys {
    private static final int PAGE_KEYS = 1_000;
    private static final long PAGE_BYTES = 4 << 20;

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
        boolean hasAllVersions = true;
        for (LabelBudgets.AccountKeys account : budgets.accounts(main, view)) {
            hasAllVersions &= !account.places().isEmpty();
            for (Key place : account.places()) {
                hasAllVersions &= addHolders(place, budgets);
            }
            keys.addAll(account.places().reversed());
            keys.add(account.spent());
            keys.add(account.gate());
        }
        if (!hasAllVersions) {
            // A reservation outlives its place by 30 days, so it may have survived the retention that removed the
            // place.
            addLive(view, budgets);
            addLive(past.at(past.floor(new JournalQuery.Scope.OfAgent(spending))), budgets);
        }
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

    private void addLive(StateView at, LabelBudgets budgets) {
        String after = null;
        do {
            ListPage<NamedEntry> page =
                    at.scan(spending, new PageRequest(LabelBudgets.RESERVATION_PREFIX, after, PAGE_KEYS, PAGE_BYTES));
            for (NamedEntry reservation : page.items()) {
                if (budgets.isNamedIn(Objects.requireNonNull(reservation.entry().value()))) {
                    reservations.add(spending.key(reservation.name()), budgets::isNamedIn, budgets::without);
                }
            }
            after = page.next();
        } while (after != null && !reservations.isFull());
    }
}
