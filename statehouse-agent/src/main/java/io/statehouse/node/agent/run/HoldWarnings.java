package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.totals.Dimension;
import io.statehouse.node.agent.totals.Group;
import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.statemachine.Agent;
import io.statehouse.statemachine.view.StateView;
import java.time.LocalDate;
import java.util.List;

/** Finds the reasons for which a hold may not stop what its operator expects. The daily totals are the evidence. */
final class HoldWarnings {
    /** An unchecked call is reported for this many days, including its own. */
    private static final int RECENT_DAYS = 7;

    private HoldWarnings() {}

    /** Returns the warnings about a valid scope. */
    static List<String> of(MethodCall call, StateView view, String scope, boolean hasCallsInFlight) {
        Agent review = new Agent(call.namespace(), ReservedKeys.RUN_REVIEW);
        Group group = groupOf(scope);
        boolean isTool = group.dimension().equals(Dimension.TOOL);
        if (isTool) {
            LocalDate end = ReviewKeys.day(call.nowMillis(view)).plusDays(1);
            var unchecked = Dimension.UNCHECKED
                    .group(group.name())
                    .read(
                            view,
                            review,
                            end.minusDays(RECENT_DAYS).datesUntil(end).toList());
            if (!unchecked.isEmpty()) {
                return List.of("the hold may not stop " + scope + ": on " + unchecked.lastKey()
                        + " it ran without a guard, on a client older than 0.4 or during an outage;"
                        + " upgrade those clients, guard the tool, or hold its agent");
            }
        }
        if (hasCallsInFlight
                || Group.counted(group.name()) == null
                || !ReviewKeys.of(view, call.namespace(), group).isEmpty()) {
            return List.of();
        }
        return List.of(scope + " matches no " + (isTool ? "finished call" : "run") + " recorded in namespace "
                + call.namespace() + "; check the name and the namespace"
                + (isTool ? ". A hold cannot stop a tool that is neither recorded nor guarded" : ""));
    }

    private static Group groupOf(String scope) {
        String name = scope.substring(scope.indexOf(':') + 1);
        if (scope.startsWith("label:")) {
            int equals = name.indexOf('=');
            return Dimension.label(name.substring(0, equals)).group(name.substring(equals + 1));
        }
        return (scope.startsWith("tool:") ? Dimension.TOOL : Dimension.AGENT).group(name);
    }
}
