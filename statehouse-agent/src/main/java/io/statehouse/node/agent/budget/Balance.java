package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.BudgetContract.BudgetInfo;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.PageRequest;
import io.statehouse.statemachine.view.StateView;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The exact spending and the open reservations of an account. Reading it takes time in proportion to their number.
 *
 * <p>A prepaid reservation is in the stored spending from the start, and counts as reserved instead for as long as it holds
 * its place. Its expiry therefore charges it without a call.
 *
 * @param unpaid the part of {@code reserved} that is not in the stored spending
 * @param reservations the ids of the open reservations by their places, oldest first
 */
record Balance(
        Account account,
        UnitAmounts spent,
        UnitAmounts reserved,
        UnitAmounts unpaid,
        Map<Integer, String> reservations) {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

    static Balance read(MethodCall call, StateView view, Account account) {
        String prefix = account.at().placePrefix();
        List<NamedEntry> places =
                Keys.entries(view, call.agent(ReservedKeys.SPENDING), prefix, PageRequest.ALL).stream()
                        .filter(place -> NUMBER.matcher(place.name().substring(prefix.length()))
                                .matches())
                        .sorted(Comparator.comparingLong(
                                place -> place.entry().commitTs().value()))
                        .toList();
        UnitAmounts reserved = UnitAmounts.NOTHING;
        UnitAmounts prepaid = UnitAmounts.NOTHING;
        Map<Integer, String> reservations = new LinkedHashMap<>();
        for (NamedEntry place : places) {
            DocumentBuilder holder = Objects.requireNonNull(Keys.document(place.entry()));
            reserved = reserved.plus(UnitAmounts.parse(holder.node("reserved")));
            prepaid = prepaid.plus(Reservation.prepaid(holder));
            reservations.put(Integer.valueOf(place.name().substring(prefix.length())), holder.text("reservation"));
        }
        UnitAmounts spent =
                Counters.read(view, account.at().spent(call)).spent().less(prepaid);
        return new Balance(
                account, spent.isZero() ? UnitAmounts.NOTHING : spent, reserved, reserved.less(prepaid), reservations);
    }

    /** Throws if the requested amounts exceed what is left. */
    void requireRoom(UnitAmounts requested) {
        left().amounts().forEach((unit, left) -> {
            if (!requested.has(unit)) {
                throw Refusals.invalid(unit.word(), "missing; budget " + account.text() + " limits it");
            }
            if (requested.get(unit).compareTo(left) > 0) {
                throw exceeded(unit, requested.get(unit), left);
            }
        });
    }

    private UnitAmounts left() {
        return account.limits().less(spent).less(reserved);
    }

    private ServiceException exceeded(Unit unit, BigDecimal requested, BigDecimal left) {
        String bound = UnitAmounts.text(account.limits().get(unit));
        Map<String, String> details = new HashMap<>(Map.of(
                "budget", account.budget().subject(),
                "period", account.budget().period().word(),
                "limit", unit.word(),
                "max", bound,
                "left", UnitAmounts.text(left),
                "actual", UnitAmounts.text(requested)));
        if (account.inheritedFrom() != null) {
            details.put("inherited_from", account.inheritedFrom());
        }
        return new ServiceException(
                ErrorKind.QUOTA_EXCEEDED,
                "budget " + account.text() + " has " + UnitAmounts.text(left) + " of " + bound + " " + unit.word()
                        + " left, " + UnitAmounts.text(requested) + " requested, "
                        + UnitAmounts.text(reserved.get(unit))
                        + " reserved by others; nothing was applied",
                details);
    }

    BudgetInfo describe() {
        return new BudgetInfo(
                account.budget().subject(),
                account.budget().period(),
                account.at().span(),
                account.limits().toQuantities(),
                spent.toQuantities(),
                reserved.toQuantities(),
                left().toQuantities(),
                reservations.size(),
                account.inheritedFrom());
    }
}
