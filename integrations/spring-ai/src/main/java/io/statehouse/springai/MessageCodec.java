package io.statehouse.springai;

import io.statehouse.client.Json;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.AssistantMessage.ToolCall;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.MessageType;
import org.springframework.ai.chat.messages.SystemMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage.ToolResponse;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.content.Media;
import org.springframework.ai.content.MediaContent;
import org.springframework.util.ClassUtils;
import org.springframework.util.MimeType;

/** Converts messages to JSON and back, with their text, media, tool calls, tool results, parts and metadata. */
final class MessageCodec {
    /** Not stored, because every message constructor adds it to the metadata. */
    private static final String TYPE_IN_METADATA = "messageType";

    private static final boolean HAS_PARTS = ClassUtils.isPresent(
            "org.springframework.ai.chat.messages.part.MessagePart", Message.class.getClassLoader());

    private MessageCodec() {}

    static Json encode(Message message) {
        return encode(message, message.getMetadata());
    }

    static Json encode(Message message, Map<String, ?> givenMetadata) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", message.getMessageType().getValue());
        putIfAny(fields, "text", message.getText());
        if (message instanceof MediaContent content) {
            putIfAny(
                    fields,
                    "media",
                    content.getMedia().stream().map(MessageCodec::encode).toList());
        }
        if (message instanceof AssistantMessage answer) {
            putIfAny(
                    fields,
                    "toolCalls",
                    answer.getToolCalls().stream().map(MessageCodec::encode).toList());
        }
        if (message instanceof ToolResponseMessage results) {
            putIfAny(
                    fields,
                    "responses",
                    results.getResponses().stream().map(MessageCodec::encode).toList());
        }
        Map<String, Object> metadata = new LinkedHashMap<>(givenMetadata);
        metadata.remove(TYPE_IN_METADATA);
        putIfAny(fields, "metadata", PlainValues.of(metadata));
        // Parts are stored only if the other fields lose something, so most messages keep the format of Spring AI 2.0.
        if (HAS_PARTS && !PartsCodec.encode(message).equals(PartsCodec.encode(withoutParts(fields)))) {
            fields.put("parts", PartsCodec.encode(message));
        }
        return Json.of(fields);
    }

    private static void putIfAny(Map<String, Object> fields, String name, @Nullable Object value) {
        if (value != null && !List.of().equals(value) && !Map.of().equals(value)) {
            fields.put(name, value);
        }
    }

    static Map<String, Object> encode(ToolCall call) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", call.id());
        fields.put("type", call.type());
        fields.put("name", call.name());
        fields.put("arguments", call.arguments());
        return fields;
    }

    private static Map<String, Object> encode(ToolResponse response) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", response.id());
        fields.put("name", response.name());
        fields.put("data", response.responseData());
        return fields;
    }

    static Map<String, Object> encode(Media media) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", media.getMimeType().toString());
        putIfAny(fields, "id", media.getId());
        putIfAny(fields, "name", media.getName());
        if (media.getData() instanceof byte[] bytes) {
            fields.put("bytes", Base64.getEncoder().encodeToString(bytes));
        } else {
            fields.put("uri", media.getData().toString());
        }
        return fields;
    }

    static Message decode(Json json) {
        Map<String, @Nullable Object> fields = json.toMap();
        Message message = withoutParts(fields);
        return HAS_PARTS && fields.containsKey("parts") ? PartsCodec.withParts(message, fields) : message;
    }

    private static Message withoutParts(Map<?, ?> fields) {
        String text = (String) fields.get("text");
        Map<String, Object> metadata = PlainValues.read(fields.get("metadata"));
        return switch (MessageType.valueOf(text(fields, "type").toUpperCase(Locale.ROOT))) {
            case USER ->
                UserMessage.builder()
                        .text(text == null ? "" : text)
                        .media(media(fields))
                        .metadata(metadata)
                        .build();
            case SYSTEM ->
                SystemMessage.builder()
                        .text(text(fields, "text"))
                        .metadata(metadata)
                        .build();
            case ASSISTANT ->
                AssistantMessage.builder()
                        .content(text)
                        .media(media(fields))
                        .toolCalls(all(fields, "toolCalls", MessageCodec::toolCall))
                        .properties(metadata)
                        .build();
            case TOOL ->
                ToolResponseMessage.builder()
                        .responses(all(fields, "responses", MessageCodec::toolResponse))
                        .metadata(metadata)
                        .build();
        };
    }

    // Some models return tool calls without IDs, although the framework's types declare them non-null.
    @SuppressWarnings("NullAway")
    static String text(Map<?, ?> fields, String name) {
        return (String) fields.get(name);
    }

    static <T> List<T> all(Map<?, ?> fields, String name, Function<Map<?, ?>, T> decoder) {
        List<T> decoded = new ArrayList<>();
        if (fields.get(name) instanceof List<?> elements) {
            elements.forEach(element -> decoded.add(decoder.apply((Map<?, ?>) element)));
        }
        return decoded;
    }

    static ToolCall toolCall(Map<?, ?> fields) {
        return new ToolCall(text(fields, "id"), text(fields, "type"), text(fields, "name"), text(fields, "arguments"));
    }

    private static ToolResponse toolResponse(Map<?, ?> fields) {
        return new ToolResponse(text(fields, "id"), text(fields, "name"), text(fields, "data"));
    }

    private static List<Media> media(Map<?, ?> fields) {
        return all(fields, "media", MessageCodec::medium);
    }

    static Media medium(Map<?, ?> fields) {
        Media.Builder medium = Media.builder().mimeType(MimeType.valueOf(text(fields, "type")));
        if (fields.get("id") instanceof String id) {
            medium.id(id);
        }
        if (fields.get("name") instanceof String name) {
            medium.name(name);
        }
        return fields.get("bytes") instanceof String bytes
                ? medium.data(Base64.getDecoder().decode(bytes)).build()
                : medium.data(text(fields, "uri")).build();
    }
}
