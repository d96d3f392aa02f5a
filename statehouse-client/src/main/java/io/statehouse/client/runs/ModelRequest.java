package io.statehouse.client.runs;

import io.statehouse.client.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that determines a model's response.
 *
 * @param model the model's name; empty if unknown
 * @param instructions the leading system messages, or null
 * @param messages the other messages, each {@code {"role": ..., "parts": [...]}} as in OpenTelemetry's conventions for
 *     generative AI
 * @param tools the {@code name}, {@code description} and {@code parameters} of each tool
 * @param settings an object with the sampling parameters
 */
public record ModelRequest(
        String model, @Nullable String instructions, List<Json> messages, List<Json> tools, Json settings) {
    /** Copies the lists. */
    public ModelRequest {
        messages = List.copyOf(messages);
        tools = List.copyOf(tools);
    }
}
