package io.statehouse.node.agent.run;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.Defaults;
import io.statehouse.node.agent.method.Keys;
import io.statehouse.node.agent.method.MethodCall;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.HoldScopes;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.totals.Dimension;
import io.statehouse.node.agent.totals.Group;
import io.statehouse.node.agent.totals.ReviewKeys;
import io.statehouse.node.agent.totals.Sums;
import io.statehouse.proto.agent.EventContract.EventContent;
import io.statehouse.proto.agent.RawJson;
import io.statehouse.proto.agent.ReservedKeys;
import io.statehouse.proto.agent.RunContract.KeyedEvent;
import io.statehouse.proto.agent.RunContract.RecordEvents;
import io.statehouse.proto.agent.RunLifecycleContract.RecordingRun;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.command.KeyOperation;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies holds and stops to tools without a guard, in the commit that records the beginning of a call. */
final class UnguardedCalls {
    private UnguardedCalls() {}

    /** Throws if the call is held or stopped. A repetition with {@code held_by} instead notes that the run waits for that hold. */
    static void admit(SessionChange change, RecordingRun run) {
        StoredRun stored = StoredRun.find(change.view(), change.keys(), run.id());
        if (stored != null && stored.isStopped() && !Defaults.isTrue(run.isInGuardedCall())) {
            throw RunFences.lost(run.id(), stored);
        }
        if (run.heldBy() == null) {
            HoldScopes scopes = stored == null
                    ? HoldScopes.ofSession(change.call(), change.view(), change.sessionId())
                    : HoldScopes.of(stored);
            change.require(scopes.agent(run.agent()).tool(run.tool()).requireFree(change.call(), change.view()));
        } else if (stored != null && stored.isOwnedBy(run.invocation())) {
            RunFences.markHeld(change, stored, run.heldBy());
        }
    }

    /** Returns the write for {@link HoldWarnings} if a request begins a tool call without asking to be admitted. */
    static List<KeyOperation> noteIfUnchecked(MethodCall call, StateView view, @Nullable RecordEvents request) {
        if (request == null
                || request.run() != null
                || request.events() == null
                || request.events().size() != 1
                || !call.timeline().equals(TimelineId.MAIN)) {
            return List.of();
        }
        KeyedEvent event = request.events().getFirst();
        String tool = calledTool(event.content());
        if (tool == null
                || Keys.hasValue(view, EventKeys.of(call, request.sessionId()).marker(event.key()))) {
            return List.of();
        }
        Sums one = new Sums().add(Sums.Counter.TOOL_CALLS, 1);
        return List.of(Dimension.UNCHECKED
                .group(tool)
                .add(call.agent(ReservedKeys.RUN_REVIEW), ReviewKeys.day(call.nowMillis(view)), one));
    }

    private static @Nullable String calledTool(EventContent event) {
        RawJson name = event.type().equals("tool_called") && event.metadata() != null
                ? event.metadata().get("tool_name")
                : null;
        return name != null && ContractCodec.node(name) instanceof JsonNode.JsonString text
                ? Group.counted(text.value())
                : null;
    }
}
