package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the event from which followers take a run's answer if the last model response is not that answer. */
final class RunResults {
    private RunResults() {}

    /** Returns the {@code run_result} for a text, or nothing if the log already has it. */
    static List<RunEvent> events(Ownership ownership, @Nullable String text) {
        if (text == null) {
            return List.of();
        }
        RunInfo run = ownership.info();
        Log log = ownership.journal.log();
        String recorded = log.ofType(RunEvent.RESPONSE, "run_result").stream()
                .filter(event -> run.id().equals(event.run()) && event.lane().parent() == null)
                .filter(event -> !log.isReplaced(event.key()) && !Trees.isTrue(event.payload, "duplicate"))
                .reduce((earlier, later) -> later)
                .map(event -> RunEvent.textOf(event.payload.getAsJsonObject("message")))
                .orElse("");
        if (text.equals(recorded)) {
            return List.of();
        }
        JsonObject part = Trees.object("type", "text", "content", text);
        JsonObject message =
                ownership.settings.mask().message(Trees.object("role", "assistant", "parts", List.of(part)));
        if (RunEvent.textOf(message).equals(recorded)) {
            return List.of();
        }
        String key = "result/" + Digests.of(Trees.of(run.id())) + "/" + run.attempt();
        JsonObject fields = Trees.object("attempt", run.attempt(), "message", message);
        return List.of(RunEvent.of("run_result", key, new Lane(run.agent(), null), run.id(), fields));
    }
}
