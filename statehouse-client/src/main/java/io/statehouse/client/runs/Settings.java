package io.statehouse.client.runs;

import com.google.gson.JsonElement;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The validated options of a recorder.
 *
 * @param labels the labels of new sessions, including {@code agent}
 * @param isStrict whether a run fails if its events cannot be stored
 * @param onMessage what a new message does to an unfinished run, as the server names it
 */
record Settings(
        AgentCalls calls,
        String agent,
        Map<String, Guard> guards,
        Map<String, String> labels,
        @Nullable BigDecimal reserve,
        Recorder.Prices prices,
        Masker mask,
        boolean isStrict,
        Duration lease,
        String onMessage,
        @Nullable String version) {
    boolean isSameStore(Settings other) {
        var mine = calls.client().options();
        var theirs = other.calls.client().options();
        return mine.namespace().equals(theirs.namespace()) && mine.endpoints().equals(theirs.endpoints());
    }

    JsonElement masked(@Nullable Object value) {
        return mask.value(value);
    }

    String maskedText(String text) {
        return mask.text(text);
    }
}
