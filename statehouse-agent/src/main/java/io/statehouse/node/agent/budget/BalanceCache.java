package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.view.ListPage;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the open reservations of exhausted accounts on this node, so that a refusal does not read them all.
 *
 * <p>Every commit that takes or frees a place also writes the reservation, which names its places. For example, a snapshot of
 * commit 90 serves a view of commit 95 as follows: list the reservations, newest first, down to commit 90; then read again the
 * places that they name and those whose deadline has passed. The result equals a full read of that view.
 *
 * <p>The cache only refuses. A request that fits is checked against a full read, so no limit depends on it.
 */
final class BalanceCache {
    /** An account with fewer places is read in full, which is as fast as updating a snapshot. */
    private static final int PLACES_MIN = 64;

    /** Maximum places of all cached accounts. An occupied one takes about 400 bytes. */
    private static final int PLACES_MAX = 5 * Places.MAX;

    /** Snapshots kept per account. Concurrent requests have different views, and none can use a later snapshot. */
    private static final int SNAPSHOTS_MAX = 8;

    /** Listing one changed reservation costs about as much as reading this many places. */
    private static final int PLACES_PER_CHANGE = 4;

    /** Bounds how long a place that an administrator edited directly, without its reservation, goes unnoticed. */
    private static final Duration AGE_MAX = Duration.ofMinutes(1);

    /** By the key of the account's counters, least recently used first. */
    private final Map<Key, History> accounts = new LinkedHashMap<>(16, 0.75f, true);

    private int cachedPlaces;

    /** The recent snapshots of an account by commit, and its number of places. */
    private record History(NavigableMap<Long, Snapshot> snapshots, int places) {}

    /**
     * The open reservations of an account as of a commit.
     *
     * @param readMillis this node's clock at the full read from which the snapshot derives
     */
    private record Snapshot(
            OpenReservations open,
            CommitTs at,
            long wallMillis,
            long countersVersion,
            CommitTs lastErasure,
            long readMillis) {}

    /**
     * Returns an account's balance from a full read, or throws if the requested amounts exceed what is left.
     *
     * @param places the account's number of places
     */
    Balance requireRoom(Keyspace call, StateView view, Account account, int places, UnitAmounts requested) {
        if (places < PLACES_MIN) {
            Balance balance = Balance.read(call, view, account);
            balance.requireRoom(requested);
            return balance;
        }
        if (view.isDraft()) {
            // A draft has the commit number of its base, but not its places.
            throw Refusals.notReady("a reservation that may not fit is decided on committed state");
        }
        Key key = account.at().spent(call);
        Snapshot cached = find(key, view.at());
        Snapshot updated = cached == null ? null : update(call, view, account.at(), places, cached);
        if (updated != null) {
            keep(key, places, updated);
            Balance.of(call, view, account, updated.open).requireRoom(requested);
        }
        Snapshot read = read(call, view, account.at());
        keep(key, places, read);
        Balance balance = Balance.of(call, view, account, read.open);
        balance.requireRoom(requested);
        return balance;
    }

    /** Returns the latest snapshot that is not after a commit. */
    private synchronized @Nullable Snapshot find(Key key, CommitTs at) {
        History history = accounts.get(key);
        Map.Entry<Long, Snapshot> found = history == null ? null : history.snapshots.floorEntry(at.value());
        return found == null ? null : found.getValue();
    }

    /** Advances a snapshot to a view without changing the cache. Returns null if a full read is required or cheaper. */
    private static @Nullable Snapshot update(
            Keyspace call, StateView view, Account.Place at, int places, Snapshot before) {
        if (Math.abs(call.clockMillis() - before.readMillis) > AGE_MAX.toMillis()
                || view.wallMillis() < before.wallMillis
                || !view.lastErasure().equals(before.lastErasure)) {
            return null;
        }
        long version = Keys.version(view, at.spent(call));
        // Only a prepaid reservation that is settled at its estimate frees an amount without changing the counters.
        boolean isUnchanged = view.at().equals(before.at)
                || (version == before.countersVersion && before.open.prepaid().isZero());
        Set<Integer> written =
                isUnchanged ? Set.of() : writtenPlaces(call, view, at, before.at, places / PLACES_PER_CHANGE);
        if (written == null) {
            return null;
        }
        return new Snapshot(
                before.open.update(call, view, at, written),
                view.at(),
                view.wallMillis(),
                version,
                before.lastErasure,
                before.readMillis);
    }

    /** Returns an account's places that were written after a commit; null if about {@code changesMax} reservations were. */
    private static @Nullable Set<Integer> writtenPlaces(
            Keyspace call, StateView view, Account.Place at, CommitTs since, int changesMax) {
        Set<Integer> places = new HashSet<>();
        String after = null;
        // A listing cannot stop at a commit. Doubling the page size at most doubles the work.
        for (int size = 1; size < changesMax; size *= 2) {
            ListPage<NamedEntry> page = view.scan(
                    call.agent(ReservedKeys.SPENDING),
                    new PageRequest(Reservation.PREFIX, after, size, Long.MAX_VALUE, PageRequest.Order.NEWEST));
            for (NamedEntry reservation : page.items()) {
                if (!reservation.entry().commitTs().isAfter(since)) {
                    return places;
                }
                DocumentBuilder document = Objects.requireNonNull(Keys.document(reservation.entry()));
                places.addAll(Reservation.placesIn(document, at));
            }
            after = page.next();
            if (after == null) {
                return places;
            }
        }
        return null;
    }

    private static Snapshot read(Keyspace call, StateView view, Account.Place at) {
        // Read first, so that an erasure that finishes during the scan invalidates the snapshot.
        CommitTs lastErasure = view.lastErasure();
        return new Snapshot(
                OpenReservations.read(call, view, at),
                view.at(),
                view.wallMillis(),
                Keys.version(view, at.spent(call)),
                lastErasure,
                call.clockMillis());
    }

    /** Adds a snapshot, which must be of a committed state. This is the only method that fills the cache. */
    private synchronized void keep(Key key, int places, Snapshot snapshot) {
        History before = accounts.get(key);
        NavigableMap<Long, Snapshot> snapshots = before == null ? new TreeMap<>() : before.snapshots;
        snapshots.put(snapshot.at.value(), snapshot);
        // Snapshots of different full reads share no memory, so only those of the latest read stay.
        long latestRead = snapshots.lastEntry().getValue().readMillis;
        snapshots.values().removeIf(other -> other.readMillis != latestRead);
        if (snapshots.size() > SNAPSHOTS_MAX) {
            snapshots.pollFirstEntry();
        }
        accounts.put(key, new History(snapshots, places));
        cachedPlaces += places - (before == null ? 0 : before.places);
        for (Iterator<History> eldest = accounts.values().iterator(); cachedPlaces > PLACES_MAX; eldest.remove()) {
            cachedPlaces -= eldest.next().places;
        }
    }
}
