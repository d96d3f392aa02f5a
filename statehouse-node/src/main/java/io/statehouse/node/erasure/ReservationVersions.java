package io.statehouse.node.erasure;

import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.JsonBytes;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.command.CommitTransaction;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.event.KeyEvent;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Collects the versions of reservations that hold a name to erase.
 *
 * <p>A reservation is overwritten without the name instead of being erased, so that it can still be settled and other budgets keep their
 * amounts.
 */
final class ReservationVersions {
    /** More versions are left to a further erasure. */
    static final int VERSIONS_MAX = 2_000;

    static final int BLANKED_PER_COMMIT = 100;

    /** A reservation is written when it is made, ended, blanked and expired. */
    private static final int VERSIONS_PER_RESERVATION_MAX = 16;

    private final StateView view;
    private final Set<ErasureTarget> targets = new LinkedHashSet<>();
    private final List<Blanking> blanks = new ArrayList<>();

    ReservationVersions(StateView view) {
        this.view = view;
    }

    /**
     * Adds the versions of a reservation that hold the name.
     *
     * @param blanking returns a value without the name, given the value and its commit time
     */
    void add(Key key, Predicate<JsonBytes> hasName, BiFunction<JsonBytes, Long, JsonBytes> blanking) {
        if (isFull()) {
            return;
        }
        StoredEntry current = view.find(key);
        for (StoredEntry version : view.storedVersions(key, Long.MAX_VALUE, VERSIONS_PER_RESERVATION_MAX)) {
            JsonBytes value = version.value();
            if (value == null || !hasName.test(value)) {
                continue;
            }
            boolean isNew = targets.add(ErasureTarget.version(key, version.version(), version.commitTs()));
            if (isNew && current != null && !current.isTombstone() && current.version() == version.version()) {
                blanks.add(new Blanking(key, current, blanking.apply(value, version.wallMillis())));
            }
        }
    }

    /** Adds a version that retention has removed, and the reservation's other past versions, because a backup may still have them. */
    void addRemoved(KeyEvent put, CommitTs at) {
        if (!isFull()) {
            targets.add(ErasureTarget.version(put.key(), put.version(), at));
            targets.add(ErasureTarget.past(put.key().agent().id(), put.key().name()));
        }
    }

    /** Returns whether further versions may have been left out. */
    boolean isFull() {
        return targets.size() >= VERSIONS_MAX;
    }

    /** Returns the versions, up to about {@link #VERSIONS_MAX}. */
    Set<ErasureTarget> targets() {
        return targets;
    }

    /** Returns the commits that turn the current ones among those versions into past ones. */
    List<CommitTransaction> blankings() {
        return Blanking.commits(blanks);
    }

    /** Derives a transaction id from a text, which must hold no erased name, because ids are never erased. */
    static TxnId idOf(String text) {
        return new TxnId("erase-" + HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8))));
    }
}
