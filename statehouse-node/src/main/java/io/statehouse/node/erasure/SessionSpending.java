package io.statehouse.node.erasure;

import io.statehouse.node.agent.budget.SessionBudgets;
import io.statehouse.node.reserved.LayerKeys;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.node.service.PastViews;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.event.CommittedTransaction;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds a session's id in the budgets: in its reservations, and in the names of its own budgets.
 *
 * <p>A reservation is overwritten without the id instead of being erased, so that it can still be settled and other budgets keep their
 * amounts.
 */
final class SessionSpending {
    /** More versions are left to a further erasure. */
    static final int VERSIONS_MAX = 2_000;

    private static final int BLANKED_PER_COMMIT = 100;

    /** A reservation is written when it is made, ended, blanked and expired. */
    private static final int VERSIONS_PER_RESERVATION_MAX = 16;

    private final PastViews past;
    private final StateView view;
    private final String namespace;
    private final Set<ErasureTarget> versions = new LinkedHashSet<>();
    private final Set<ErasureTarget> budgets = new LinkedHashSet<>();
    private final List<KeyOperation> blanks = new ArrayList<>();
    private final List<CommitCondition> unchanged = new ArrayList<>();

    SessionSpending(PastViews past, String namespace) {
        this.past = past;
        this.view = past.present();
        this.namespace = namespace;
    }

    void add(String session) {
        Set<Key> reservations = new LinkedHashSet<>();
        AgentCommits.forEach(past.machine(), namespace, LayerKeys.SESSION + session, commit -> {
            collect(commit, session, reservations);
            return true;
        });
        // Reservations from before feature level 12 are not in their session's history.
        AgentCommits.forEach(past.machine(), namespace, SharedAgents.SPENDING, commit -> {
            collect(commit, session, reservations);
            return commit.events().stream().noneMatch(this::isListedReservation);
        });
        reservations.forEach(key -> addReservation(key, session));
        for (String name : SessionBudgets.limitKeys(session)) {
            if (view.find(new Agent(namespace, SharedAgents.BUDGETS).key(name)) != null) {
                budgets.add(ErasureTarget.key(SharedAgents.BUDGETS, name));
            }
        }
    }

    /** Returns the versions of reservations that name a session, up to about {@link #VERSIONS_MAX}. */
    Set<ErasureTarget> versions() {
        return versions;
    }

    /** Returns the keys of the sessions' own budgets. */
    Set<ErasureTarget> budgets() {
        return budgets;
    }

    /** Returns the commits that turn the current ones among those versions into past ones. */
    List<CommitTransaction> blankings() {
        List<CommitTransaction> commits = new ArrayList<>();
        for (int from = 0; from < blanks.size(); from += BLANKED_PER_COMMIT) {
            int to = Math.min(blanks.size(), from + BLANKED_PER_COMMIT);
            List<CommitCondition> conditions = unchanged.subList(from, to);
            // Another plan gets another id only if it blanks other versions.
            byte[] hash = Sha256.of(conditions.toString().getBytes(StandardCharsets.UTF_8));
            var id = new TxnId("erase-" + HexFormat.of().formatHex(hash));
            commits.add(new CommitTransaction(id, blanks.subList(from, to), conditions, List.of(), CommitOrigin.NONE));
        }
        return commits;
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

    private boolean isListedReservation(KeyEvent event) {
        return isSpending(event.key())
                && SessionBudgets.isReservation(event.key().name())
                && event instanceof KeyEvent.EntryPut put
                && SessionBudgets.isListed(put.value());
    }

    private boolean isSpending(Key key) {
        return key.agent().equals(new Agent(namespace, SharedAgents.SPENDING));
    }

    private void addReservation(Key key, String session) {
        if (versions.size() >= VERSIONS_MAX) {
            return;
        }
        StoredEntry current = view.find(key);
        for (StoredEntry version : view.versions(key, Long.MAX_VALUE, VERSIONS_PER_RESERVATION_MAX, Long.MAX_VALUE)) {
            JsonBytes value = version.value();
            if (value == null || !SessionBudgets.isOf(session, value)) {
                continue;
            }
            versions.add(ErasureTarget.version(key, version.version(), version.commitTs()));
            if (current != null && !current.isTombstone() && current.version() == version.version()) {
                JsonBytes blank = SessionBudgets.without(session, value, version.wallMillis());
                blanks.add(new KeyOperation.Put(key, blank, PastViews.lifetime(current)));
                unchanged.add(new CommitCondition.VersionEquals(key, current.version()));
            }
        }
    }
}
