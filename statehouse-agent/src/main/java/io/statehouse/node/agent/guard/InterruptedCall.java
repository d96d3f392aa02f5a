package io.statehouse.node.agent.guard;

import io.statehouse.node.agent.method.ContractCodec;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.run.RunFences;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.SessionChange;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.node.agent.tool.ToolRecord;
import io.statehouse.proto.agent.GuardContract;
import io.statehouse.proto.agent.RunLifecycleContract.RunStatus;
import io.statehouse.proto.agent.ToolContract.ToolStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides what a later turn's model is told about a tool call without a recorded result. */
final class InterruptedCall {
    private static final String WAITED =
            "Not executed: the user sent another message while this call waited for approval."
                    + " Call the tool again if it is still needed.";
    private static final String UNKNOWN = "The outcome of this call is unknown. It may have taken effect.";
    private static final String INTERRUPTED = "Not executed: the run was interrupted.";
    private static final String CANCELLED = "Not executed: its run was cancelled.";

    private InterruptedCall() {}

    static GuardContract.GuardResult resultOf(SessionChange state, String step) {
        GuardedCall call = GuardedCall.find(state, step);
        ToolRecord record = call == null ? null : call.effect();
        // Another session may have claimed the key since this call failed, and its result is not this call's.
        if (call != null
                && record != null
                && record.status() == ToolStatus.SUCCEEDED
                && (call.sameAs() != null || call.hasClaimed(record))
                && !isBeingRepeated(state, call, step)) {
            return new GuardContract.GuardResult(true, CallDecision.result(record));
        }
        return new GuardContract.GuardResult(
                false, ContractCodec.raw(DocumentBuilder.string(explanation(state, call, step))));
    }

    /** The run that has adopted the call gets its result there. With another history, it would plan a new call. */
    private static boolean isBeingRepeated(SessionChange state, GuardedCall call, String step) {
        StoredRun run = StoredRun.find(state.view(), state.keys(), call.run());
        return !call.step().equals(step) && run != null && (run.isUnfinished() || run.status() == RunStatus.FAILED);
    }

    /** Says that the tool did not run only if the records show that. */
    private static String explanation(SessionChange state, @Nullable GuardedCall call, String step) {
        if (!state.hasEvent(step + "/called")) {
            return INTERRUPTED;
        }
        if (call == null) {
            // The tool is unguarded, or a client without runs made the call.
            DocumentBuilder decided = RunEvents.payload(state.view(), state.keys(), step + "/decided");
            boolean isApproved = decided != null && decided.text("status").equals("approved");
            return state.hasEvent(step + "/requested") && !isApproved ? WAITED : byInnerCalls(state, step);
        }
        if (call.hasEffect()
                || isBeingRepeated(state, call, step)
                || (call.effectKey() == null && call.approval() == null)) {
            return UNKNOWN;
        }
        if (RunFences.isOfCancelledRun(state, step + "/called")) {
            return CANCELLED;
        }
        return call.effectKey() == null ? WAITED : INTERRUPTED;
    }

    /** Explains a tool that has only called guarded functions, none of which got past its approval. */
    private static String byInnerCalls(SessionChange state, String step) {
        DocumentBuilder called = RunEvents.payload(state.view(), state.keys(), step + "/called");
        StoredRun run = called == null ? null : StoredRun.find(state.view(), state.keys(), called.text("run"));
        if (run == null || run.status() == RunStatus.RUNNING) {
            return UNKNOWN;
        }
        List<String> texts = RunEvents.innerSteps(state, run, step).stream()
                .map(inner -> {
                    GuardedCall call = GuardedCall.find(state, inner);
                    boolean hasWaited = call != null && call.effectKey() == null && !state.hasEvent(inner + "/result");
                    return hasWaited ? explanation(state, call, inner) : UNKNOWN;
                })
                .distinct()
                .toList();
        return texts.size() == 1 ? texts.getFirst() : UNKNOWN;
    }
}
