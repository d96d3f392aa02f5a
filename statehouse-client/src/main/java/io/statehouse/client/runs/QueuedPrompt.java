package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stored prompt of a run that may be served before it has made a model request. */
final class QueuedPrompt {
    /** The server accepts 256 KiB of settings. */
    private static final int BYTES_MAX = 240 << 10;

    private static final String NAME = "prompt";

    private QueuedPrompt() {}

    /** Returns the members that describe the run. A prompt that is too large, or that the mask changes, is not stored. */
    static JsonObject describe(Ownership ownership, ModelRequest request) {
        JsonObject prompt = Trees.object(
                "system_instructions",
                request.instructions(),
                "messages",
                request.messages(),
                "settings",
                request.settings());
        List<JsonObject> masked = request.messages().stream()
                .map(ownership.settings.mask()::message)
                .toList();
        boolean isKept = prompt.toString().getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX
                && Trees.of(masked).equals(prompt.get("messages"))
                && ownership.settings.mask().members(prompt).equals(prompt);
        JsonObject settings = isKept
                ? Trees.object("values", Trees.object(NAME, prompt), "lost", List.of())
                : Trees.object("values", new JsonObject(), "lost", List.of(NAME));
        return Trees.object(
                "request",
                Digests.of(Trees.of(request.messages().get(request.messages().size() - 1))),
                "settings",
                settings);
    }

    /** Returns the prompt of an acquired run in the form of {@link Log#request}, or null. */
    static @Nullable JsonObject of(JsonObject run) {
        return run.get("settings") instanceof JsonObject settings
                        && settings.get("values") instanceof JsonObject values
                        && values.get(NAME) instanceof JsonObject prompt
                ? prompt
                : null;
    }
}
