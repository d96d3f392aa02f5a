package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.proto.agent.BudgetContract.BudgetSpan;
import io.statehouse.proto.agent.BudgetContract.ReservationInfo;
import io.statehouse.proto.agent.BudgetContract.ReservationStatus;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The amounts reserved for a call, read from a view.
 *
 * @param places one in each budget that applies to the call
 * @param isHeld false if the reservation has expired, which freed its amounts or left them charged
 */
record Reservation(String id, DocumentBuilder document, long version, List<HeldPlace> places, boolean isHeld) {
    static final String PREFIX = "reservation/";

    /** Marks a reservation, and its places, whose amounts were charged when it was made. */
    static final String PREPAID = "prepaid";

    /** How long a reservation can be settled and read. */
    private static final Duration KEPT = Duration.ofDays(30);

    /**
     * A reservation's place in a budget.
     *
     * @param version the version of its key; 0 if the key is free or belongs to another reservation
     */
    record HeldPlace(Account.Place at, int number, long version) {}

    /** Returns the entry for a place in a reservation's document. */
    static JsonNode heldPlace(Account.Place at, int number) {
        return DocumentBuilder.empty()
                .with("budget", at.subject())
                .with("span", at.span())
                .with("place", number)
                .toNode();
    }

    /** Returns the numbers of the places that a reservation's document names in an account. */
    static List<Integer> placesIn(DocumentBuilder document, Account.Place at) {
        return document.items("held").stream()
                .map(DocumentBuilder::of)
                .filter(held -> at.equals(new Account.Place(held.text("budget"), held.text("span"))))
                .map(held -> (int) held.number("place"))
                .toList();
    }

    static Key key(MethodCall call, String id) {
        return call.agent(ReservedKeys.SPENDING).key(PREFIX + id);
    }

    static KeyOperation put(MethodCall call, String id, DocumentBuilder document) {
        return new KeyOperation.Put(key(call, id), document.toJson(), KEPT.toMillis());
    }

    static Reservation require(MethodCall call, StateView view, String id) {
        StoredEntry entry = view.find(key(call, id));
        if (entry == null || entry.value() == null) {
            throw MethodCall.notFound("reservation", id);
        }
        DocumentBuilder document = DocumentBuilder.parse(entry.value());
        List<HeldPlace> places = new ArrayList<>();
        for (JsonNode item : document.items("held")) {
            DocumentBuilder held = DocumentBuilder.of(item);
            var at = new Account.Place(held.text("budget"), held.text("span"));
            int number = (int) held.number("place");
            places.add(new HeldPlace(at, number, version(view.find(at.place(call, number)), id)));
        }
        document.with("reserved_ms", reservedMillis(document, entry.wallMillis()));
        return new Reservation(
                id, document, entry.version(), places, places.stream().allMatch(place -> place.version > 0));
    }

    private static long version(@Nullable StoredEntry place, String id) {
        if (place == null || place.value() == null) {
            return 0;
        }
        return DocumentBuilder.parse(place.value()).text("reservation").equals(id) ? place.version() : 0;
    }

    /** Returns a reservation, or null if its record has expired. */
    static @Nullable ReservationInfo find(MethodCall call, StateView view, String id) {
        StoredEntry entry = view.find(key(call, id));
        return entry == null || entry.value() == null
                ? null
                : describe(DocumentBuilder.parse(entry.value()), entry.wallMillis());
    }

    /** The first version of the document has no {@code reserved_ms}, because its commit time is the reservation time. */
    static long reservedMillis(DocumentBuilder document, long writtenMillis) {
        return document.has("reserved_ms") ? document.number("reserved_ms") : writtenMillis;
    }

    static ReservationInfo describe(DocumentBuilder document, long writtenMillis) {
        long reserved = reservedMillis(document, writtenMillis);
        List<BudgetSpan> budgets = document.items("held").stream()
                .map(DocumentBuilder::of)
                .map(held -> new BudgetSpan(held.text("budget"), held.text("span")))
                .toList();
        return new ReservationInfo(
                document.text("id"),
                status(document),
                document.optionalText("agent"),
                document.optionalText("session"),
                document.optionalText("model"),
                document.optionalText("tool"),
                UnitAmounts.parse(document.node("reserved")).toQuantities(),
                budgets,
                DocumentBuilder.time(reserved),
                DocumentBuilder.time(reserved + document.number("ttl_ms")));
    }

    static ReservationStatus status(DocumentBuilder document) {
        return ReservationStatus.valueOf(document.text("status").toUpperCase(Locale.ROOT));
    }

    UnitAmounts reserved() {
        return UnitAmounts.parse(document.node("reserved"));
    }

    /** Returns the amounts of a reservation or a place that are already in the sums. */
    static UnitAmounts prepaid(DocumentBuilder document) {
        return document.flag(PREPAID) ? UnitAmounts.parse(document.node("reserved")) : UnitAmounts.NOTHING;
    }

    /** Adds the writes that free the places and charge the budgets. */
    void end(MethodCall call, UnitAmounts spent, List<KeyOperation> operations, List<CommitCondition> conditions) {
        conditions.add(new CommitCondition.VersionEquals(key(call, id), version));
        boolean isMore = !isHeld || spent.above(reserved()) != null;
        UnitAmounts due = spent.plus(prepaid(document).negated());
        boolean areCountersKept = Counters.areKept(call);
        // Only a recount subtracts an expired reservation.
        UnitAmounts freed = areCountersKept && isHeld ? reserved().less(prepaid(document)) : UnitAmounts.NOTHING;
        for (HeldPlace place : places) {
            if (isHeld) {
                Key key = place.at.place(call, place.number);
                operations.add(new KeyOperation.Delete(key));
                conditions.add(new CommitCondition.VersionEquals(key, place.version));
                conditions.add(new CommitCondition.Exists(key));
            }
            operations.addAll(new Counters(due, freed.negated(), 0).addTo(place.at.spent(call)));
            if (!areCountersKept && isMore && !due.isZero()) {
                // An empty patch gives the gate a new version, so serial reservations in flight check the budget again.
                operations.add(new KeyOperation.Edit(
                        place.at.gate(call),
                        KeyOperation.Change.MERGE_PATCH,
                        DocumentBuilder.empty().toJson()));
            }
        }
    }
}
