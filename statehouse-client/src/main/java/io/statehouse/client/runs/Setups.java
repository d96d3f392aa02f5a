package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import io.statehouse.client.Json;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Masks and hashes the model, instructions, tools and settings of a request once, although every request repeats them. */
final class Setups {
    private static final int CACHED_MAX = 32;

    /** The setups by their mask and unmasked text, the most recently used last. */
    private final Map<List<?>, Setup> cached = new LinkedHashMap<>();

    /** A request without its messages, in masked form. It is shared among requests, and must not be changed. */
    record Setup(JsonObject masked, String digest) {}

    Setup of(ModelRequest request, Masker mask) {
        List<String> tools = request.tools().stream().map(Json::text).toList();
        List<?> key = Arrays.asList(
                mask,
                request.model(),
                request.instructions(),
                tools,
                request.settings().text());
        Setup setup = take(key);
        if (setup == null) {
            setup = masked(request, mask);
            // A mask that has thrown may work next time.
            if (Placeholders.occurIn(setup.masked())) {
                return setup;
            }
        }
        keep(key, setup);
        return setup;
    }

    private synchronized @Nullable Setup take(List<?> key) {
        return cached.remove(key);
    }

    private static Setup masked(ModelRequest request, Masker mask) {
        JsonObject masked = mask.members(Trees.object(
                "model",
                request.model(),
                "system_instructions",
                request.instructions(),
                "tool_definitions",
                request.tools(),
                "settings",
                request.settings()));
        return new Setup(masked, Digests.of(masked));
    }

    private synchronized void keep(List<?> key, Setup setup) {
        cached.put(key, setup);
        if (cached.size() > CACHED_MAX) {
            cached.remove(cached.keySet().iterator().next());
        }
    }
}
