package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds free places for this node's reservations.
 *
 * <p>A reservation holds a numbered place in each budget: a key with a TTL, so it frees its amounts without a call. Places are
 * reused, which bounds the number of key names. The search starts at the hash of the id, so nodes rarely choose the same one, and
 * an account doubles its places when they are crowded, so it takes a few reads.
 */
final class Places {
    /** Maximum open reservations per budget. */
    static final int MAX = 10_000;

    /** The field of the gate above which no place is in use. */
    static final String COUNT = "places";

    private static final int PROBES_MAX = 16;

    /** The places in commits that are in flight. Avoiding them only saves conflicts. */
    private final Set<Key> proposed = ConcurrentHashMap.newKeySet();

    /** A free place, and the number of places that the account needs to include it. */
    record Choice(int number, int count) {}

    static int count(@Nullable StoredEntry gate) {
        DocumentBuilder document = Keys.document(gate);
        return document == null ? 0 : Math.clamp(document.number(COUNT), 0, MAX);
    }

    static ServiceException allTaken() {
        return Refusals.overloaded("budgetReservationsMax", MAX, MAX);
    }

    Search search(String reservationId) {
        return new Search(reservationId.hashCode());
    }

    /** The choices of one request. It is synchronized because a decision can outlast a request that times out. */
    final class Search implements AutoCloseable {
        private final List<Key> chosen = new ArrayList<>();
        private final int hash;
        private boolean isClosed;

        private Search(int hash) {
            this.hash = hash;
        }

        synchronized Choice choose(Keyspace call, StateView view, Account.Place at, int stored) {
            if (isClosed) {
                throw Refusals.notReady("the request has ended");
            }
            for (int count = Math.max(1, stored); ; count = Math.min(MAX, 2 * count)) {
                int start = Math.floorMod(hash, count);
                int probes = count == MAX ? MAX : Math.min(count, PROBES_MAX);
                for (int probe = 0; probe < probes; probe++) {
                    int number = (start + probe) % count + 1;
                    Key place = at.place(call, number);
                    if (!Keys.hasValue(view, place) && proposed.add(place)) {
                        chosen.add(place);
                        return new Choice(number, count);
                    }
                }
                if (count == MAX) {
                    throw allTaken();
                }
            }
        }

        /** Forgets the choices of an earlier attempt. */
        synchronized void restart() {
            chosen.forEach(proposed::remove);
            chosen.clear();
        }

        @Override
        public synchronized void close() {
            isClosed = true;
            restart();
        }
    }
}
