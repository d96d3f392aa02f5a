package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content of one commit: events, and optionally the agent method with which they are recorded. */
final class Write {
    final List<RunEvent> events;

    /** The other members of the {@code record} parameter: {@code reads}, {@code pause} and {@code unpause}. */
    final JsonObject options = new JsonObject();

    @Nullable
    String method;

    JsonObject params = new JsonObject();

    /** The size that this write takes in the outage buffer. */
    long bufferedBytes;

    Write(List<RunEvent> events) {
        this.events = List.copyOf(events);
    }

    Write calling(@Nullable String name, JsonObject parameters) {
        method = name;
        params = parameters;
        return this;
    }

    Write pausing(String callKey, Lane lane, String kind, String ref) {
        options.add("pause", Trees.object("id", callKey, "agent", lane.agent(), "kind", kind, "ref", ref));
        return this;
    }

    Write unpausing(List<String> callKeys) {
        if (!callKeys.isEmpty()) {
            options.add("unpause", Trees.of(callKeys));
        }
        return this;
    }
}
