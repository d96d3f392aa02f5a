package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The occupied places of an account and the sums of their amounts. Instances are immutable; an updated copy shares all buckets
 * without a changed place.
 */
final class OpenReservations {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    /** The square root of {@link Places#MAX}, which minimizes what one change copies. */
    private static final int BUCKETS = 100;

    private static final OpenReservations NONE =
            new OpenReservations(Map.of(), UnitAmounts.NOTHING, UnitAmounts.NOTHING);

    private final Map<Integer, Bucket> buckets;
    private final UnitAmounts reserved;
    private final UnitAmounts prepaid;

    private OpenReservations(Map<Integer, Bucket> buckets, UnitAmounts reserved, UnitAmounts prepaid) {
        this.buckets = buckets;
        this.reserved = reserved;
        this.prepaid = prepaid;
    }

    /** The reservation in a place. */
    private record Holder(String id, long commitTs, long expiresMillis, UnitAmounts reserved, UnitAmounts prepaid) {
        static @Nullable Holder of(@Nullable StoredEntry place) {
            DocumentBuilder document = Keys.document(place);
            if (place == null || document == null) {
                return null;
            }
            return new Holder(
                    document.text("reservation"),
                    place.commitTs().value(),
                    place.expiresMillis() == 0 ? Long.MAX_VALUE : place.expiresMillis(),
                    UnitAmounts.parse(document.node("reserved")),
                    Reservation.prepaid(document));
        }
    }

    private record Bucket(Map<Integer, Holder> holders, long firstExpiryMillis) {
        static final Bucket EMPTY = of(Map.of());

        static Bucket of(Map<Integer, Holder> holders) {
            return new Bucket(
                    holders,
                    holders.values().stream()
                            .mapToLong(Holder::expiresMillis)
                            .min()
                            .orElse(Long.MAX_VALUE));
        }
    }

    /** Reads all places of an account, which takes time in proportion to their number. */
    static OpenReservations read(Keyspace call, StateView view, Account.Place at) {
        String prefix = at.placePrefix();
        Map<Integer, @Nullable Holder> holders = new HashMap<>();
        for (NamedEntry place : Keys.entries(view, call.agent(ReservedKeys.SPENDING), prefix, PageRequest.ALL)) {
            String number = place.name().substring(prefix.length());
            if (NUMBER.matcher(number).matches()) {
                holders.put(Integer.valueOf(number), Holder.of(place.entry()));
            }
        }
        return NONE.with(holders);
    }

    /**
     * Returns the open reservations in a later view, reading only the places that were written or have expired.
     *
     * @param written the numbers of all places that were written or deleted since this instance was read
     */
    OpenReservations update(Keyspace call, StateView view, Account.Place at, Set<Integer> written) {
        Set<Integer> outdated = new HashSet<>(written);
        long now = view.wallMillis();
        for (Bucket bucket : buckets.values()) {
            if (bucket.firstExpiryMillis <= now) {
                bucket.holders.forEach((number, holder) -> {
                    if (holder.expiresMillis <= now) {
                        outdated.add(number);
                    }
                });
            }
        }
        Map<Integer, @Nullable Holder> changes = new HashMap<>();
        outdated.forEach(number -> changes.put(number, Holder.of(view.find(at.place(call, number)))));
        return changes.isEmpty() ? this : with(changes);
    }

    UnitAmounts reserved() {
        return reserved;
    }

    /** Returns the part of {@link #reserved} that is already in the stored spending. */
    UnitAmounts prepaid() {
        return prepaid;
    }

    int size() {
        return buckets.values().stream()
                .mapToInt(bucket -> bucket.holders.size())
                .sum();
    }

    /** Returns the ids of the reservations by their places, oldest first. */
    Map<Integer, String> ids() {
        Map<Integer, String> ids = new LinkedHashMap<>();
        buckets.values().stream()
                .flatMap(bucket -> bucket.holders.entrySet().stream())
                .sorted(Comparator.comparingLong(place -> place.getValue().commitTs))
                .forEachOrdered(place -> ids.put(place.getKey(), place.getValue().id));
        return ids;
    }

    /** Returns a copy with new holders for some places; null frees a place. */
    private OpenReservations with(Map<Integer, @Nullable Holder> changes) {
        Map<Integer, Map<Integer, Holder>> copies = new HashMap<>();
        UnitAmounts newReserved = reserved;
        UnitAmounts newPrepaid = prepaid;
        for (int number : changes.keySet()) {
            Map<Integer, Holder> holders = copies.computeIfAbsent(
                    number % BUCKETS, index -> new HashMap<>(buckets.getOrDefault(index, Bucket.EMPTY).holders));
            Holder before = holders.remove(number);
            if (before != null) {
                newReserved = newReserved.plus(before.reserved.negated());
                newPrepaid = newPrepaid.plus(before.prepaid.negated());
            }
            Holder after = changes.get(number);
            if (after != null) {
                holders.put(number, after);
                newReserved = newReserved.plus(after.reserved);
                newPrepaid = newPrepaid.plus(after.prepaid);
            }
        }
        Map<Integer, Bucket> newBuckets = new HashMap<>(buckets);
        copies.forEach((index, holders) -> newBuckets.put(index, Bucket.of(holders)));
        return new OpenReservations(newBuckets, newReserved, newPrepaid);
    }
}
