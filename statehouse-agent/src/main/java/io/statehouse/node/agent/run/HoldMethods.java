package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.Keyspace;
import io.statehouse.node.agent.method.Method;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.agent.tool.CallsInFlight;
import io.statehouse.node.decision.Decisions;
import io.statehouse.node.error.Refusals;
import io.statehouse.proto.agent.HoldContract;
import io.statehouse.proto.agent.HoldContract.CallInFlight;
import io.statehouse.proto.agent.HoldContract.HoldInfo;
import io.statehouse.proto.agent.HoldContract.HoldList;
import io.statehouse.proto.agent.HoldContract.LiftHold;
import io.statehouse.proto.agent.HoldContract.LiftedHold;
import io.statehouse.proto.agent.HoldContract.PlacedHold;
import io.statehouse.proto.agent.HoldContract.SetHold;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunControlContract;
import io.statehouse.statemachine.Key;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.view.NamedEntry;
import io.statehouse.statemachine.view.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Sets, lifts and lists holds. {@link HoldScopes} enforces them. */
public final class HoldMethods {
    /** All holds of a namespace fit into one response. */
    private static final int HOLDS_MAX = 256;

    private static final Pattern SCOPE = Pattern.compile("(agent|tool):.+|label:[^=]+=.*", Pattern.DOTALL);

    /** Budgets accept {@code label:NAME=*}. As a hold, it would report success and stop nothing. */
    private static final Pattern WILDCARD = Pattern.compile("(agent:|tool:|label:[^=]+=)\\*");

    private HoldMethods() {}

    public static Map<String, Method> all() {
        return Map.ofEntries(
                Method.of(HoldContract.SET, HoldMethods::set),
                Method.of(HoldContract.LIFT, HoldMethods::lift),
                Method.of(HoldContract.LIST, (call, request) -> new HoldList(call.read(view -> list(call, view)))));
    }

    static List<HoldInfo> list(Keyspace call, StateView view) {
        return Keys.entries(view, call.agent(ReservedKeys.HOLDS), HoldScopes.KEY_PREFIX, HOLDS_MAX).stream()
                .map(NamedEntry::entry)
                .map(entry -> HoldScopes.describe(Objects.requireNonNull(Keys.document(entry)), entry.wallMillis()))
                .sorted(Comparator.comparing(HoldInfo::scope))
                .toList();
    }

    private static PlacedHold set(MethodCall call, SetHold request) {
        Key key = key(call, request.scope());
        if (WILDCARD.matcher(request.scope()).matches()) {
            throw Refusals.invalid(
                    "scope",
                    "* is not a wildcard in a hold; name one value, or hold agent:NAME to stop all of its users");
        }
        DocumentBuilder hold =
                StopNotes.of(call, request.by(), request.reason()).with("scope", request.scope());
        Decisions.Done done = call.commit(
                view -> {
                    if (!Keys.hasValue(view, key) && list(call, view).size() == HOLDS_MAX) {
                        throw Refusals.limitExceeded("holdsMax", HOLDS_MAX, HOLDS_MAX + 1L);
                    }
                    return throughGate(call, view, new KeyOperation.Put(key, hold.toJson()));
                },
                Function.identity());
        List<CallInFlight> inFlight = CallsInFlight.ofScope(call, done.commitTs(), request.scope());
        List<String> warnings = call.read(view -> HoldWarnings.of(call, view, request.scope(), !inFlight.isEmpty()));
        return new PlacedHold(
                HoldScopes.describe(hold, done.wallMillis()),
                done.commitTs().value(),
                inFlight,
                warnings.isEmpty() ? null : warnings);
    }

    private static LiftedHold lift(MethodCall call, LiftHold request) {
        Key key = key(call, request.scope());
        return call.commit(
                view -> Keys.hasValue(view, key)
                        ? throughGate(call, view, new KeyOperation.Delete(key))
                        : MethodCall.answer(new LiftedHold(false)),
                done -> new LiftedHold(true));
    }

    private static <T> Decisions.Step<T> throughGate(MethodCall call, StateView view, KeyOperation operation) {
        Key gate = HoldScopes.gate(call);
        return MethodCall.propose(
                List.of(
                        operation,
                        new KeyOperation.Put(gate, DocumentBuilder.empty().toJson())),
                List.of(Keys.unchanged(gate, view.find(gate))));
    }

    private static Key key(MethodCall call, String scope) {
        StopNotes.requireShort("scope", scope);
        if (scope.equals(RunControlContract.RESTORE_SCOPE)) {
            throw Refusals.invalid("scope", "only a restore sets this hold; end it with statehousectl runs release");
        }
        if (!SCOPE.matcher(scope).matches()) {
            throw Refusals.invalid("scope", "not agent:NAME, tool:NAME or label:NAME=VALUE");
        }
        return HoldScopes.key(call, EventKeys.hash(scope));
    }
}
