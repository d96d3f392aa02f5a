package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.BudgetContract.BudgetInfo;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a budget in one period, read from a view.
 *
 * <p>Spending is a stored sum, but reservations are not. Each holds a numbered place, which is a key with a TTL, so an
 * expired one frees its amounts without a call. Places are reused and the gate records the highest one, so the cost of
 * reading them follows the number of concurrent reservations.
 *
 * <p>A prepaid reservation is in the stored sum from the start, and counts as reserved instead for as long as it holds its
 * place. Its expiry therefore charges it without a call.
 *
 * @param inheritedFrom the subject of the default that supplies the limits, or null if the budget has its own
 * @param limits a unit that is missing is unlimited
 * @param reservations the ids of the open reservations
 * @param freePlace the lowest free place
 * @param lastPlace the highest place in use, or 0
 * @param unchanged the conditions that the limits are unchanged and that usage has not grown since the read
 */
record Account(
        Budget budget,
        @Nullable String inheritedFrom,
        Place at,
        UnitAmounts limits,
        UnitAmounts spent,
        UnitAmounts reserved,
        List<String> reservations,
        int freePlace,
        int lastPlace,
        List<CommitCondition> unchanged) {
    /** Maximum open reservations per budget. */
    private static final int PLACES_MAX = 10_000;

    /** The member of the gate that holds the highest place in use. */
    private static final String PLACES = "places";

    /** The keys of a budget in one period. */
    record Place(String subject, String span) {
        Key spent(Keyspace call) {
            return key(call, "spent");
        }

        /**
         * Returns the key that every commit writes if it raises the sum of spent and reserved amounts. A reservation requires
         * it to be unchanged. Commits that do not raise the sum cannot make a reservation exceed the limit.
         */
        Key gate(Keyspace call) {
            return key(call, "gate");
        }

        /** The span has no slash and the place is a number, so no two budgets share a key whatever their subjects are. */
        Key place(Keyspace call, int number) {
            return call.agent(ReservedKeys.SPENDING).key("held/" + span + "/" + subject + "/" + number);
        }

        private Key key(Keyspace call, String kind) {
            return call.agent(ReservedKeys.SPENDING).key(kind + "/" + span + "/" + subject);
        }
    }

    /** Returns the entry for the next reservation's document. */
    JsonNode heldPlace() {
        return DocumentBuilder.empty()
                .with("budget", budget.subject())
                .with("span", at.span)
                .with("place", freePlace)
                .toNode();
    }

    static Key limitsKey(MethodCall call, Budget budget) {
        return call.agent(ReservedKeys.BUDGETS).key(budget.key());
    }

    /** Returns the budget whose limits apply to a budget: itself or its default. Returns null if neither is set. */
    static @Nullable Budget source(MethodCall call, StateView view, Budget budget) {
        if (Keys.hasValue(view, limitsKey(call, budget))) {
            return budget;
        }
        Budget fallback = budget.fallback();
        return fallback != null && Keys.hasValue(view, limitsKey(call, fallback)) ? fallback : null;
    }

    /** Returns the account, or null if no limits apply. A default supplies only the limits; the sums and the gate are never shared. */
    static @Nullable Account find(MethodCall call, StateView view, Budget budget, String day) {
        Budget source = source(call, view, budget);
        DocumentBuilder set = source == null ? null : Keys.document(view, limitsKey(call, source));
        if (source == null || set == null) {
            return null;
        }
        Place place = new Place(budget.subject(), budget.span(day));
        StoredEntry gate = view.find(place.gate(call));
        UnitAmounts reserved = UnitAmounts.NOTHING;
        UnitAmounts prepaid = UnitAmounts.NOTHING;
        List<String> reservations = new ArrayList<>();
        long places = placesOf(gate);
        int last = 0;
        int free = 0;
        int number = 1;
        for (StoredEntry held = view.find(place.place(call, number));
                held != null && number <= places;
                held = view.find(place.place(call, ++number))) {
            if (held.value() == null) {
                free = free == 0 ? number : free;
            } else {
                last = number;
                DocumentBuilder reservation = DocumentBuilder.parse(held.value());
                reserved = reserved.plus(UnitAmounts.parse(reservation.node("reserved")));
                prepaid = prepaid.plus(Reservation.prepaid(reservation));
                reservations.add(reservation.text("reservation"));
            }
        }
        StoredEntry sum = view.find(place.spent(call));
        UnitAmounts spent = sum == null || sum.value() == null
                ? UnitAmounts.NOTHING
                : UnitAmounts.parse(DocumentBuilder.node(sum.value())).less(prepaid);
        return new Account(
                budget,
                source.equals(budget) ? null : source.subject(),
                place,
                UnitAmounts.parse(set.node("limits")),
                spent.isZero() ? UnitAmounts.NOTHING : spent,
                reserved,
                reservations,
                free == 0 ? number : free,
                last,
                Stream.of(limitsKey(call, budget), limitsKey(call, source), place.gate(call))
                        .distinct()
                        .map(key -> Keys.unchanged(key, view.find(key)))
                        .toList());
    }

    /** Returns the highest place that may be in use. Without a gate, any place may be. */
    private static long placesOf(@Nullable StoredEntry gate) {
        DocumentBuilder document = Keys.document(gate);
        return document != null && document.has(PLACES) ? document.number(PLACES) : Long.MAX_VALUE;
    }

    /** Returns the write to the gate that takes the free place. */
    KeyOperation passGate(MethodCall call) {
        return new KeyOperation.Put(
                at.gate(call),
                DocumentBuilder.empty()
                        .with(PLACES, Math.max(freePlace, lastPlace))
                        .toJson());
    }

    /** Throws if the requested amounts exceed what is left. */
    void requireRoom(UnitAmounts requested) {
        if (freePlace > PLACES_MAX) {
            throw Refusals.overloaded("budgetReservationsMax", PLACES_MAX, reservations.size());
        }
        limits.amounts().forEach((unit, limit) -> {
            if (!requested.has(unit)) {
                throw Refusals.invalid(unit.word(), "missing; budget " + text() + " limits it");
            }
            BigDecimal left = limit.subtract(spent.get(unit)).subtract(reserved.get(unit));
            if (requested.get(unit).compareTo(left) > 0) {
                throw exceeded(unit, requested.get(unit), left);
            }
        });
    }

    private ServiceException exceeded(Unit unit, BigDecimal requested, BigDecimal left) {
        String bound = UnitAmounts.text(limits.get(unit));
        Map<String, String> details = new HashMap<>(Map.of(
                "budget", budget.subject(),
                "period", budget.period().word(),
                "limit", unit.word(),
                "max", bound,
                "left", UnitAmounts.text(left),
                "actual", UnitAmounts.text(requested)));
        if (inheritedFrom != null) {
            details.put("inherited_from", inheritedFrom);
        }
        return new ServiceException(
                ErrorKind.QUOTA_EXCEEDED,
                "budget " + text() + " has " + UnitAmounts.text(left) + " of " + bound + " " + unit.word()
                        + " left, " + UnitAmounts.text(requested) + " requested, "
                        + UnitAmounts.text(reserved.get(unit))
                        + " reserved by others; nothing was applied",
                details);
    }

    private String text() {
        return inheritedFrom == null ? budget.text() : budget.text() + " (default " + inheritedFrom + ")";
    }

    BudgetInfo describe() {
        return new BudgetInfo(
                budget.subject(),
                budget.period(),
                at.span,
                limits.toQuantities(),
                spent.toQuantities(),
                reserved.toQuantities(),
                limits.less(spent).less(reserved).toQuantities(),
                reservations.size(),
                inheritedFrom);
    }
}
