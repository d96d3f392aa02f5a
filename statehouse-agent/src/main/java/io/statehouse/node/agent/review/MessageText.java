package io.statehouse.node.agent.review;

import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.agent.session.EventKeys;
import io.statehouse.node.agent.session.RunEvents;
import io.statehouse.node.agent.session.StoredRun;
import io.statehouse.statemachine.json.JsonNode;
import io.statehouse.statemachine.json.JsonNode.JsonNull;
import io.statehouse.statemachine.json.JsonNode.JsonObject;
import io.statehouse.statemachine.json.JsonNode.JsonString;
import io.statehouse.statemachine.json.JsonWriter;
import io.statehouse.statemachine.view.StateView;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Extracts the text of recorded messages, without media, ids or member names of the message format. */
final class MessageText {
    static final int PREVIEW_CHARS = 200;

    private static final int CONTEXT_CHARS = 80;
    private static final String ELLIPSIS = "…";

    private MessageText() {}

    /** Returns the text of a stored event, or an empty string. Model requests only repeat other events. */
    static String ofEvent(DocumentBuilder event) {
        DocumentBuilder payload = event.object("payload");
        return switch (event.text("type")) {
            case "user_message", "llm_response", "tool_result" ->
                payload.has("message")
                        ? ofMessage(payload.node("message"))
                        : plain(payload.node(payload.has("result") ? "result" : "content"));
            case "tool_called" -> plain(payload.node("arguments"));
            case "error" -> plain(payload.node("error"));
            default -> "";
        };
    }

    /** Returns the last user message with which a run began, or null. */
    static @Nullable String input(StateView view, EventKeys keys, StoredRun run) {
        List<JsonNode> messages = RunEvents.input(view, keys, run);
        return messages.isEmpty() ? null : ofMessage(messages.getLast());
    }

    private static String ofMessage(JsonNode message) {
        if (!(message instanceof JsonObject)) {
            return plain(message);
        }
        return DocumentBuilder.of(message).items("parts").stream()
                .filter(JsonObject.class::isInstance)
                .map(DocumentBuilder::of)
                .map(part -> switch (part.text("type")) {
                    case "text" -> part.text("content");
                    case "tool_call_response" -> plain(part.node("response"));
                    default -> "";
                })
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("\n"));
    }

    static String plain(JsonNode value) {
        if (value instanceof JsonString text) {
            return text.value();
        }
        return value instanceof JsonNull ? "" : JsonWriter.text(value);
    }

    /** Returns the start of a text, with an ellipsis if it is longer. */
    static String start(String text, int charsMax) {
        return slice(text, 0, charsMax);
    }

    /** Returns a match with the text around it. */
    static String excerpt(String text, int start, int end) {
        return slice(text, start - CONTEXT_CHARS, end + CONTEXT_CHARS);
    }

    private static String slice(String text, int start, int end) {
        int from = boundary(text, start);
        int to = boundary(text, end);
        return (from > 0 ? ELLIPSIS : "") + text.substring(from, to) + (to < text.length() ? ELLIPSIS : "");
    }

    private static int boundary(String text, int index) {
        int at = Math.clamp(index, 0, text.length());
        return at > 0 && at < text.length() && Character.isLowSurrogate(text.charAt(at)) ? at - 1 : at;
    }
}
