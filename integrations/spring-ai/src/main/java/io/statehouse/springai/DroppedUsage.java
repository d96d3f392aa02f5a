package io.statehouse.springai;

import static io.statehouse.springai.Accessors.count;
import static io.statehouse.springai.Accessors.read;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.prompt.Prompt;

/** Estimates the billed units that Spring AI drops, from the request. */
final class DroppedUsage {
    private DroppedUsage() {}

    /** Returns the units to assume, given a native usage. An unknown share counts at the higher rate. */
    static Map<String, Long> assumed(Prompt prompt, Map<String, Long> counts, @Nullable Object nativeUsage) {
        Map<String, Long> units = new HashMap<>();
        // Anthropic reports the lifetimes of a stream's cache writes only in its first event.
        if (read(nativeUsage, "cacheCreation") == null
                && read(prompt.getOptions(), "getCacheOptions.getMessageTypeTtl") instanceof Map<?, ?> lifetimes
                && lifetimes.values().stream().map(String::valueOf).anyMatch("ONE_HOUR"::equals)) {
            units.put("cache_write_1h_tokens", count(counts, "cache_write"));
        }
        // Only Gemini's extended usage has the modalities.
        String model = String.valueOf(read(prompt.getOptions(), "getModel"));
        if (model.contains("gemini") && read(nativeUsage, "promptTokenCount") == null) {
            units.put("output_image_tokens", model.contains("image") ? count(counts, "output") : 0);
            units.put("input_audio_tokens", hasSound(prompt) ? count(counts, "input") : 0);
        }
        units.entrySet().removeIf(unit -> unit.getValue() == 0 || counts.containsKey(unit.getKey()));
        return units;
    }

    /** Returns whether Gemini may have searched, which Spring AI's response does not show. */
    static boolean mayLackSearches(Prompt prompt) {
        return Boolean.TRUE.equals(read(prompt.getOptions(), "getGoogleSearchRetrieval"));
    }

    private static boolean hasSound(Prompt prompt) {
        return prompt.getUserMessages().stream()
                .flatMap(message -> message.getMedia().stream())
                .anyMatch(media ->
                        Set.of("audio", "video").contains(media.getMimeType().getType()));
    }
}
