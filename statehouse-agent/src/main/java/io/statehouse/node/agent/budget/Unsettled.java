package io.statehouse.node.agent.budget;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.totals.Group;
import io.statehouse.node.agent.totals.Sums;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.KeyOperation;
import java.time.LocalDate;
import java.util.List;

/** Keeps the daily sum of the recorded calls that budgets have charged in advance, and whose end has not been reported. */
final class Unsettled {
    private static final String COUNTED = "counted";

    private Unsettled() {}

    /** Counts a new reservation, and marks its document if it did. */
    static List<KeyOperation> open(MethodCall call, DocumentBuilder reservation) {
        boolean isCounted = reservation.flag(Reservation.PREPAID)
                && reservation.has("session")
                && call.timeline().equals(TimelineId.MAIN);
        return isCounted ? add(call, reservation.with(COUNTED, true), amounts(reservation)) : List.of();
    }

    static List<KeyOperation> close(MethodCall call, DocumentBuilder reservation) {
        return reservation.flag(COUNTED)
                ? add(call, reservation, new Sums().subtract(amounts(reservation)))
                : List.of();
    }

    private static Sums amounts(DocumentBuilder reservation) {
        return new Sums()
                .add(Sums.Counter.MODEL_CALLS, 1)
                .add(Sums.Counter.COST, Reservation.prepaid(reservation).get(Unit.MONEY));
    }

    private static List<KeyOperation> add(MethodCall call, DocumentBuilder reservation, Sums amounts) {
        Agent review = new Agent(call.namespace(), ReservedKeys.RUN_REVIEW);
        return List.of(Group.UNSETTLED.add(review, LocalDate.parse(reservation.text("day")), amounts));
    }
}
