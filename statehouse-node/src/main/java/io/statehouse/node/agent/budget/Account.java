package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.reserved.SharedAgents;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.CommitCondition;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.state.StoredEntry;
import io.statehouse.statemachine.view.StateView;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a budget in one of its periods, read from a view.
 *
 * <p>What was spent is a sum. What is reserved is not: each reservation holds a numbered place, a key with a time to live, so an
 * expired one frees its amounts without any call. Places are used again, and the gate says which is the last one
 * held, so reading them costs as much as there are reservations at once.
 *
 * @param limits a unit that is not named is not bounded
 * @param reservations the ids of those that hold a place
 * @param freePlace the lowest free place
 * @param lastPlace the highest place that is held; 0 = none is
 * @param unchanged that the limits and what was spent and reserved have not grown since the look
 */
record Account(
        Budget budget,
        Place at,
        UnitAmounts limits,
        UnitAmounts spent,
        UnitAmounts reserved,
        List<String> reservations,
        int freePlace,
        int lastPlace,
        List<CommitCondition> unchanged) {
    /** The most reservations of one budget at once. */
    private static final int PLACES_MAX = 10_000;

    /** In the gate: above this place none is held. */
    private static final String PLACES = "places";

    /** The same budget in a period of its own. */
    record Place(String subject, String span) {
        Key spent(MethodCall ask) {
            return key(ask, "spent");
        }

        /**
         * Written by whatever makes more of what is spent and reserved together. A reservation requires that nothing did since it
         * looked; what makes less of it, or as much, need not be waited for.
         */
        Key gate(MethodCall ask) {
            return key(ask, "gate");
        }

        /** The span has no slash and the place is a number, so no two budgets share a key whatever their subjects are. */
        Key place(MethodCall ask, int number) {
            return ask.agent(SharedAgents.SPENDING).key("held/" + span + "/" + subject + "/" + number);
        }

        private Key key(MethodCall ask, String kind) {
            return ask.agent(SharedAgents.SPENDING).key(kind + "/" + span + "/" + subject);
        }
    }

    /** The place that the next reservation gets, as its document names it. */
    JsonNode heldPlace() {
        return DocumentBuilder.empty()
                .with("budget", budget.subject())
                .with("span", at.span)
                .with("place", freePlace)
                .toNode();
    }

    static Key limitsKey(MethodCall ask, Budget budget) {
        return ask.agent(SharedAgents.BUDGETS).key(budget.key());
    }

    /** Null = the budget was not set. */
    static @Nullable Account find(MethodCall ask, StateView view, Budget budget, String day) {
        Key limitsKey = limitsKey(ask, budget);
        StoredEntry limits = view.find(limitsKey);
        DocumentBuilder set = Keys.document(limits);
        if (set == null) {
            return null;
        }
        Place place = new Place(budget.subject(), budget.period().around(day));
        StoredEntry gate = view.find(place.gate(ask));
        UnitAmounts reserved = UnitAmounts.NOTHING;
        List<String> reservations = new ArrayList<>();
        long places = placesOf(gate);
        int last = 0;
        int free = 0;
        int number = 1;
        for (StoredEntry held = view.find(place.place(ask, number));
                held != null && number <= places;
                held = view.find(place.place(ask, ++number))) {
            if (held.value() == null) {
                free = free == 0 ? number : free;
            } else {
                last = number;
                DocumentBuilder reservation = DocumentBuilder.parse(held.value());
                reserved = reserved.plus(UnitAmounts.parse(reservation.node("reserved")));
                reservations.add(reservation.text("reservation"));
            }
        }
        StoredEntry spent = view.find(place.spent(ask));
        return new Account(
                budget,
                place,
                UnitAmounts.parse(set.node("limits")),
                spent == null || spent.value() == null
                        ? UnitAmounts.NOTHING
                        : UnitAmounts.parse(DocumentBuilder.node(spent.value())),
                reserved,
                reservations,
                free == 0 ? number : free,
                last,
                List.of(Keys.unchanged(limitsKey, limits), Keys.unchanged(place.gate(ask), gate)));
    }

    /** Up to which place one may be held; where no gate says so, up to the last that ever was. */
    private static long placesOf(@Nullable StoredEntry gate) {
        DocumentBuilder document = Keys.document(gate);
        return document != null && document.has(PLACES) ? document.number(PLACES) : Long.MAX_VALUE;
    }

    /** Tells others that the free place is taken. */
    KeyOperation passGate(MethodCall ask) {
        return new KeyOperation.Put(
                at.gate(ask),
                DocumentBuilder.empty()
                        .with(PLACES, Math.max(freePlace, lastPlace))
                        .toJson());
    }

    /** Refuses what does not fit into what is left. */
    void requireRoom(UnitAmounts asked) {
        if (freePlace > PLACES_MAX) {
            throw Refusals.overloaded("budgetReservationsMax", PLACES_MAX, reservations.size());
        }
        limits.amounts().forEach((unit, limit) -> {
            if (!asked.has(unit)) {
                throw Refusals.invalid(unit.word(), "missing; budget " + budget.text() + " limits it");
            }
            BigDecimal left = limit.subtract(spent.get(unit)).subtract(reserved.get(unit));
            if (asked.get(unit).compareTo(left) > 0) {
                throw exceeded(unit, asked.get(unit), left);
            }
        });
    }

    private ServiceException exceeded(Unit unit, BigDecimal asked, BigDecimal left) {
        String bound = UnitAmounts.text(limits.get(unit));
        return new ServiceException(
                ErrorKind.QUOTA_EXCEEDED,
                "budget " + budget.text() + " has " + UnitAmounts.text(left) + " of " + bound + " " + unit.word()
                        + " left, " + UnitAmounts.text(asked) + " asked for, " + UnitAmounts.text(reserved.get(unit))
                        + " reserved by others; nothing was applied",
                Map.of(
                        "budget", budget.subject(),
                        "period", budget.period().word(),
                        "limit", unit.word(),
                        "max", bound,
                        "left", UnitAmounts.text(left),
                        "actual", UnitAmounts.text(asked)));
    }

    DocumentBuilder shown() {
        return DocumentBuilder.empty()
                .with("budget", budget.subject())
                .with("period", budget.period().word())
                .with("span", at.span)
                .with("limits", limits.toNode())
                .with("spent", spent.toNode())
                .with("reserved", reserved.toNode())
                .with("left", limits.less(spent).less(reserved).toNode())
                .with("reservations", reservations.size());
    }
}
