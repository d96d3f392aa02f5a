package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.proto.agent.BudgetContract.BudgetInfo;
import io.statehouse.statemachine.view.StateView;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;

/**
 * The exact spending and the open reservations of an account.
 *
 * <p>A prepaid reservation is in the stored spending from the start, and counts as reserved instead for as long as it holds
 * its place. Its expiry therefore charges it without a call.
 */
record Balance(Account account, UnitAmounts spent, OpenReservations open) {
    /** Reads all open reservations, which takes time in proportion to their number. */
    static Balance read(Keyspace call, StateView view, Account account) {
        return of(call, view, account, OpenReservations.read(call, view, account.at()));
    }

    /** Returns the balance with the open reservations of the same view. */
    static Balance of(Keyspace call, StateView view, Account account, OpenReservations open) {
        UnitAmounts spent =
                Counters.read(view, account.at().spent(call)).spent().less(open.prepaid());
        return new Balance(account, spent.isZero() ? UnitAmounts.NOTHING : spent, open);
    }

    /** Returns the reserved amounts that are not in the stored spending. */
    UnitAmounts unpaid() {
        return open.reserved().less(open.prepaid());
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
        return account.limits().less(spent).less(open.reserved());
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
                        + UnitAmounts.text(open.reserved().get(unit))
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
                open.reserved().toQuantities(),
                left().toQuantities(),
                open.size(),
                account.inheritedFrom());
    }
}
