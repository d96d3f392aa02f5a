package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import io.statehouse.client.RunHooks;
import io.statehouse.client.StatehouseException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Supplies the results of tool calls that a pause or a crash left in a conversation without one. */
final class DanglingCalls {
    private static final String UNKNOWN = "The outcome of this call is unknown. It may have taken effect.";
    private static final String INTERRUPTED = "Not executed: the run was interrupted.";

    private DanglingCalls() {}

    static Json of(Journals journals, Settings settings, Journal journal, String callId, String tool) {
        Log log = journal.log();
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
        if (result != null || journals.isDown()) {
            return result == null ? Json.of(UNKNOWN) : result.result().content();
        }
        try {
            JsonObject known =
                    settings.calls().query("guard.result", Trees.object("session_id", journal.sessionId, "step", step));
            return RunHooks.wholeResult(settings.calls().client(), Trees.json(known.get("output")));
        } catch (StatehouseException.Unavailable outage) {
            return Json.of(UNKNOWN);
        }
    }

    /** Returns the result that a recorded request gave a call. If IDs are reused, an explanation marks it. */
    static @Nullable Json shownIn(Log log, RunEvent request, String callId) {
        return log.shownResults(request, callId)
                .reduce((one, later) ->
                        one.equals(Json.of(UNKNOWN)) || one.text().startsWith("\"Not executed: ") ? one : later)
                .orElse(null);
    }
}
