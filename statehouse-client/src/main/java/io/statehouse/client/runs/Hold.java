package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A hold, which pauses the runs in its scope at their next model request or guarded call.
 *
 * @param scope {@code agent:NAME}, {@code tool:NAME} or {@code label:NAME=VALUE}
 * @param reason the reason, if one was given
 * @param by the person or token that set it, if known
 * @param setAt the time at which it was set
 */
public record Hold(
        String scope, @Nullable String reason, @Nullable String by, Instant setAt) {
    static Hold of(JsonObject stored) {
        return new Hold(
                Trees.text(stored, "scope"),
                Trees.textOrNull(stored, "reason"),
                Trees.textOrNull(stored, "by"),
                Instant.parse(Trees.text(stored, "set_at")));
    }
}
