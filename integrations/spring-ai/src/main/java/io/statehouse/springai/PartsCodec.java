package io.statehouse.springai;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.messages.AbstractMessage;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.messages.part.MediaPart;
import org.springframework.ai.chat.messages.part.MessagePart;
import org.springframework.ai.chat.messages.part.OpaquePayload;
import org.springframework.ai.chat.messages.part.ReasoningPart;
import org.springframework.ai.chat.messages.part.TextPart;
import org.springframework.ai.chat.messages.part.ToolCallPart;
import org.springframework.ai.chat.messages.part.ToolResultPart;
import org.springframework.ai.chat.messages.part.UnknownPart;

/**
 * Converts the ordered parts of a message, such as signed reasoning, to plain values and back.
 *
 * <p>Parts exist from Spring AI 2.1. Only this class refers to them, and it must not be loaded under 2.0.
 */
final class PartsCodec {
    private PartsCodec() {}

    static List<Map<String, Object>> encode(Message message) {
        return message instanceof AbstractMessage withParts ? encode(withParts.getParts()) : List.of();
    }

    /** Returns a message of the same type and metadata that consists of the stored parts. */
    static Message withParts(Message message, Map<?, ?> fields) {
        List<MessagePart> parts = MessageCodec.all(fields, "parts", PartsCodec::decode);
        Map<String, Object> metadata = message.getMetadata();
        return switch (message.getMessageType()) {
            case USER -> UserMessage.builder().parts(parts).metadata(metadata).build();
            case ASSISTANT ->
                AssistantMessage.builder().parts(parts).properties(metadata).build();
            case TOOL ->
                ToolResponseMessage.builder().parts(parts).metadata(metadata).build();
            case SYSTEM -> message;
        };
    }

    private static List<Map<String, Object>> encode(List<MessagePart> parts) {
        return parts.stream().map(PartsCodec::encode).toList();
    }

    private static Map<String, Object> encode(MessagePart part) {
        Map<String, Object> fields = content(part);
        OpaquePayload payload = part.payload();
        if (payload != null) {
            fields.put(
                    "payload", fields("provider", payload.provider(), "kind", payload.kind(), "data", payload.data()));
        }
        if (!part.attributes().isEmpty()) {
            // Sorted, because an unchanged message is recognized by its text.
            fields.put("attributes", new TreeMap<>(part.attributes()));
        }
        return fields;
    }

    private static Map<String, Object> content(MessagePart part) {
        if (part instanceof TextPart text) {
            return fields("type", "text", "text", text.text());
        }
        if (part instanceof ReasoningPart reasoning) {
            return fields("type", "reasoning", "text", reasoning.text(), "summary", reasoning.summary());
        }
        if (part instanceof MediaPart media) {
            return fields("type", "media", "media", MessageCodec.encode(media.media()));
        }
        if (part instanceof ToolCallPart call) {
            return fields("type", "toolCall", "call", MessageCodec.encode(call.toolCall()));
        }
        if (part instanceof ToolResultPart result) {
            Map<String, Object> fields = fields("type", "toolResult", "id", result.id(), "name", result.name());
            fields.put("content", encode(result.content()));
            fields.put("error", result.isError());
            return fields;
        }
        if (part instanceof UnknownPart other) {
            return fields(
                    "type", "unknown", "provider", other.provider(), "kind", other.kind(), "json", other.rawJson());
        }
        throw new IllegalArgumentException(
                "cannot store a message part of type " + part.getClass().getName() + "; upgrade statehouse-spring-ai");
    }

    /** Returns a mutable map of alternating names and values, without the null values. */
    private static Map<String, Object> fields(@Nullable Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int index = 0; index < namesAndValues.length; index += 2) {
            Object value = namesAndValues[index + 1];
            if (value != null) {
                fields.put(String.valueOf(namesAndValues[index]), value);
            }
        }
        return fields;
    }

    private static MessagePart decode(Map<?, ?> part) {
        OpaquePayload payload = part.get("payload") instanceof Map<?, ?> stored
                ? new OpaquePayload(text(stored, "provider"), text(stored, "kind"), text(stored, "data"))
                : null;
        Map<String, String> attributes = new LinkedHashMap<>();
        if (part.get("attributes") instanceof Map<?, ?> stored) {
            stored.forEach((name, value) -> attributes.put(String.valueOf(name), String.valueOf(value)));
        }
        return switch (text(part, "type")) {
            case "text" -> new TextPart(text(part, "text"), payload, attributes);
            case "reasoning" -> new ReasoningPart(text(part, "text"), text(part, "summary"), payload, attributes);
            case "media" -> new MediaPart(MessageCodec.medium(object(part, "media")), payload, attributes);
            case "toolCall" -> new ToolCallPart(MessageCodec.toolCall(object(part, "call")), payload, attributes);
            case "toolResult" ->
                new ToolResultPart(
                        text(part, "id"),
                        text(part, "name"),
                        MessageCodec.all(part, "content", PartsCodec::decode),
                        Boolean.TRUE.equals(part.get("error")),
                        payload,
                        attributes);
            case "unknown" ->
                new UnknownPart(text(part, "provider"), text(part, "kind"), text(part, "json"), payload, attributes);
            default ->
                throw new IllegalStateException(
                        "cannot read a message part of type " + part.get("type") + "; upgrade statehouse-spring-ai");
        };
    }

    private static String text(Map<?, ?> fields, String name) {
        return MessageCodec.text(fields, name);
    }

    private static Map<?, ?> object(Map<?, ?> fields, String name) {
        return (Map<?, ?>) Objects.requireNonNull(fields.get(name));
    }
}
