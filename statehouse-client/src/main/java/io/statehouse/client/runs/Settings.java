package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import io.statehouse.client.Json;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The validated options of a recorder.
 *
 * @param labels the labels of new sessions, including {@code agent}
 * @param isStrict whether a run fails if its events cannot be stored
 * @param onMessage what a new message does to a paused run, as the server names it
 */
record Settings(
        AgentCalls calls,
        String agent,
        Map<String, Guard> guards,
        Map<String, String> labels,
        @Nullable BigDecimal reserve,
        Recorder.Prices prices,
        UnaryOperator<Json> mask,
        boolean isStrict,
        Duration lease,
        String onMessage,
        @Nullable String version) {
    JsonElement masked(@Nullable Object value) {
        return Trees.of(mask.apply(value instanceof Json json ? json : Trees.json(Trees.of(value))));
    }

    String maskedText(String text) {
        return masked(text).getAsString();
    }
}
