package io.statehouse.client.runs;

import io.statehouse.client.Json;
import java.util.List;

/** Supplies the results of tool calls that a pause or a crash left in a conversation without one. */
final class DanglingCalls {
    private static final String WAITED =
            "Not executed: the user sent another message while this call waited for approval."
                    + " Call the tool again if it is still needed.";
    private static final String UNKNOWN = "The outcome of this call is unknown. It may have taken effect.";
    private static final String INTERRUPTED = "Not executed: the run was interrupted.";
    private static final String CANCELLED = "Not executed: its run was cancelled.";

    /** The reason with which the server withdraws the approvals of a cancelled run. */
    private static final String CANCEL_REASON = "its run was cancelled";

    private DanglingCalls() {}

    static Json of(Log log, String callId, String tool) {
        List<String> steps = log.ofType(RunEvent.TOOL_CALLED).stream()
                .filter(called -> called.text("call_id").equals(callId)
                        && called.text("name").equals(tool))
                .map(RunEvent::step)
                .toList();
        if (steps.isEmpty()) {
            // Only a recorded plan shows that the call was never started.
            boolean isPlanned = log.ofType(RunEvent.RESPONSE).stream()
                    .flatMap(response -> response.parts().stream())
                    .anyMatch(part -> Trees.text(part, "id").equals(callId));
            return Json.of(isPlanned ? INTERRUPTED : UNKNOWN);
        }
        // Some providers reuse call IDs. The call without a result is then the one that was left behind.
        String step = steps.stream()
                .filter(one -> !log.has(one + "/result"))
                .findFirst()
                .orElse(steps.get(0));
        RunEvent result = log.get(step + "/result");
        return result == null
                ? Json.of(explanation(log, step))
                : result.result().content();
    }

    /** Says that a call was not executed only if it has requested an approval and was never claimed. */
    private static String explanation(Log log, String step) {
        List<RunEvent> events =
                log.ofType(RunEvent.APPROVAL_REQUESTED, RunEvent.APPROVAL_DECIDED, RunEvent.OUTCOME_UNKNOWN).stream()
                        .filter(event -> event.step().equals(step))
                        .toList();
        if (events.isEmpty() || events.stream().anyMatch(event -> event.type.equals(RunEvent.OUTCOME_UNKNOWN))) {
            return UNKNOWN;
        }
        if (events.stream().anyMatch(DanglingCalls::isCancellation)) {
            return CANCELLED;
        }
        return events.stream().anyMatch(event -> event.text("status").equals("approved")) ? UNKNOWN : WAITED;
    }

    private static boolean isCancellation(RunEvent event) {
        return event.text("status").equals("withdrawn") && event.text("reason").equals(CANCEL_REASON);
    }
}
