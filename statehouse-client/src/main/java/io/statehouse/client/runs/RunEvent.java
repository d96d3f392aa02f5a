package io.statehouse.client.runs;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An event of a run. */
final class RunEvent {
    static final String USER_MESSAGE = "user_message";
    static final String REQUEST = "llm_request";
    static final String RESPONSE = "llm_response";
    static final String TOOL_CALLED = "tool_called";
    static final String APPROVAL_REQUESTED = "approval_requested";
    static final String OUTCOME_UNKNOWN = "tool_outcome_unknown";
    static final String TOOL_RESULT = "tool_result";

    final String type;
    final JsonObject payload;
    final JsonObject metadata = new JsonObject();

    /** The keys of the events that caused this one. */
    final List<String> causes = new ArrayList<>();

    /** 0 until the event is stored. */
    long sequence;

    private RunEvent(String type, JsonObject payload) {
        this.type = type;
        this.payload = payload;
    }

    static RunEvent of(String type, String key, Lane lane, @Nullable String run, JsonObject fields) {
        JsonObject payload = Trees.object("v", 1, "key", key, "agent", lane.agent());
        if (lane.parent() != null) {
            payload.addProperty("parent", lane.parent());
        }
        if (run != null) {
            payload.addProperty("run", run);
        }
        return new RunEvent(type, Trees.merge(payload, fields));
    }

    static RunEvent stored(String type, JsonObject payload, long sequence) {
        var event = new RunEvent(type, payload);
        event.sequence = sequence;
        return event;
    }

    static boolean isRunPayload(JsonObject payload) {
        return new JsonPrimitive(1).equals(payload.get("v")) && payload.has("key") && payload.has("agent");
    }

    /** Returns an exception in the form in which it is recorded. */
    static String errorText(Throwable error) {
        return error.getClass().getSimpleName() + ": " + Objects.toString(error.getMessage(), "");
    }

    RunEvent describedBy(JsonObject more) {
        Trees.merge(metadata, more);
        return this;
    }

    RunEvent after(@Nullable String cause) {
        if (cause != null) {
            causes.add(cause);
        }
        return this;
    }

    String key() {
        return text("key");
    }

    /** Returns the key of the model call or tool call to which this event belongs: its first three segments. */
    String step() {
        return key().replaceFirst("^((?:[^/]*/){2}[^/]*)/.*", "$1");
    }

    String text(String name) {
        return Trees.text(payload, name);
    }

    /** Returns the ID of the event's run; null if a client without runs recorded it. */
    @Nullable
    String run() {
        return Trees.textOrNull(payload, "run");
    }

    /** Returns the branch of a request or a response; empty at the root. */
    String branch() {
        return text("branch");
    }

    Lane lane() {
        return new Lane(text("agent"), Trees.has(payload, "parent") ? text("parent") : null);
    }

    boolean isMasked() {
        return Trees.isTrue(payload, "masked");
    }

    /** Identifies the tool calls of a response. */
    List<String> callDigests() {
        return parts().stream()
                .filter(part -> Trees.text(part, "type").equals("tool_call"))
                .map(part -> Digests.ofList(part.get("id"), part.get("name"), part.get("arguments")))
                .toList();
    }

    List<JsonObject> parts() {
        return Trees.objects(payload.getAsJsonObject("message"), "parts");
    }

    /** Returns the text that the user sent in a {@code user_message}. */
    String input() {
        return payload.has("prompt") ? text("prompt") : textOf(payload.getAsJsonObject("message"));
    }

    static String textOf(JsonObject message) {
        return Trees.objects(message, "parts").stream()
                .filter(part -> Trees.text(part, "type").equals("text"))
                .map(part -> Trees.text(part, "content"))
                .collect(Collectors.joining());
    }

    /** Returns the framework's own form of a response. */
    Json nativeForm() {
        return Trees.json(payload.get("native"));
    }

    /** Returns the content of a {@code tool_result}. */
    ToolResult result() {
        var status = ToolResult.Status.valueOf(text("status").toUpperCase(Locale.ROOT));
        return new ToolResult(Trees.json(parts().get(0).get("response")), status);
    }
}
