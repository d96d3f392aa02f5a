package io.statehouse.springai;

import io.statehouse.client.Json;
import io.statehouse.client.runs.ModelReply;
import io.statehouse.client.runs.ModelRequest;
import io.statehouse.client.runs.Placeholders;
import io.statehouse.client.runs.Usage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClientAttributes;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.SystemMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.metadata.ChatGenerationMetadata;
import org.springframework.ai.chat.metadata.ChatResponseMetadata;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.ai.tool.definition.ToolDefinition;

/** Converts Spring AI's prompts and responses to the framework-neutral form of recorded runs. */
final class RunMessages {
    /** The levels that a message and its event add around a tool call's arguments. */
    private static final int ENCLOSING_LEVELS = 16;

    /** The finish reasons with which providers report the token limit. */
    private static final Set<String> TRUNCATED =
            Set.of("length", "model_length", "max_tokens", "max_output_tokens", "model_context_window_exceeded");

    private RunMessages() {}

    static ModelRequest request(ChatClientRequest request) {
        List<String> instructions = new ArrayList<>();
        List<Json> messages = new ArrayList<>();
        for (Message message : request.prompt().getInstructions()) {
            if (message instanceof SystemMessage && messages.isEmpty()) {
                instructions.add(Objects.toString(message.getText(), ""));
            } else if (message instanceof ToolResponseMessage results) {
                results.getResponses().forEach(result -> messages.add(toolMessage(result)));
            } else {
                messages.add(message(message.getMessageType().getValue(), parts(message)));
            }
        }
        List<Json> tools = Turn.tools(request).stream()
                .map(ToolCallback::getToolDefinition)
                // Reflection returns the @Tool methods of a class in no fixed order.
                .sorted(Comparator.comparing(ToolDefinition::name))
                .map(tool -> object(
                        "name",
                        tool.name(),
                        "description",
                        tool.description(),
                        "parameters",
                        arguments(tool.inputSchema())))
                .toList();
        ChatOptions options = Objects.requireNonNullElseGet(
                request.prompt().getOptions(), () -> ChatOptions.builder().build());
        Json settings = object(
                "temperature", options.getTemperature(),
                "max_tokens", options.getMaxTokens(),
                "top_p", options.getTopP(),
                "top_k", options.getTopK(),
                "stop", options.getStopSequences(),
                "frequency_penalty", options.getFrequencyPenalty(),
                "presence_penalty", options.getPresencePenalty(),
                "output_format", request.context().get(ChatClientAttributes.OUTPUT_FORMAT.getKey()));
        String system = instructions.isEmpty() ? null : String.join("\n\n", instructions);
        return new ModelRequest(Objects.toString(options.getModel(), ""), system, messages, tools, settings);
    }

    static ModelReply reply(@Nullable ChatResponse given, Usage usage) {
        ChatResponse response = given == null ? new ChatResponse(List.of()) : given;
        List<Json> parts = new ArrayList<>();
        List<Json> generations = new ArrayList<>();
        for (Generation generation : response.getResults()) {
            parts.addAll(parts(generation.getOutput()));
            generations.add(object(
                    "message",
                    stored(generation.getOutput(), true),
                    "finish_reason",
                    generation.getMetadata().getFinishReason()));
        }
        String model = Objects.toString(response.getMetadata().getModel(), "");

        return new ModelReply(
                message("assistant", parts), object("model", model, "generations", generations), model, usage);
    }

    static boolean isTruncated(@Nullable ChatResponse response) {
        return response != null
                && response.getResults().stream()
                        .map(generation ->
                                Objects.toString(generation.getMetadata().getFinishReason(), ""))
                        .anyMatch(reason -> TRUNCATED.contains(reason.toLowerCase(Locale.ROOT)));
    }

    /** Rebuilds a response from the native form of {@link #reply}. It has no usage, because no tokens were spent. */
    static ChatResponse restore(Json nativeForm) {
        if (nativeForm.toJava() instanceof String placeholder) {
            throw new IllegalStateException("the response cannot be rerun: " + placeholder);
        }
        Map<String, @Nullable Object> fields = nativeForm.toMap();
        if (!fields.containsKey("generations")) {
            throw new IllegalStateException(
                    "the response was recorded by another framework, so Spring AI cannot reuse it");
        }
        List<Generation> generations = MessageCodec.all(
                fields,
                "generations",
                generation -> new Generation(
                        (AssistantMessage) MessageCodec.decode(Json.of(generation.get("message"))),
                        ChatGenerationMetadata.builder()
                                .finishReason(MessageCodec.text(generation, "finish_reason"))
                                .build()));
        return new ChatResponse(
                generations,
                ChatResponseMetadata.builder()
                        .model(MessageCodec.text(fields, "model"))
                        .build());
    }

    /** Returns a tool's result as Spring AI passes it to the model. */
    static String resultText(Json content) {
        return content.toJava() instanceof String text ? text : content.text();
    }

    /** Parses the arguments of a tool call. Text that is not JSON, or is nested too deeply, stays a string. */
    static Json arguments(@Nullable String text) {
        if (text == null || text.isBlank()) {
            return Json.EMPTY_OBJECT;
        }
        try {
            var _ = Json.parse("[".repeat(ENCLOSING_LEVELS) + text + "]".repeat(ENCLOSING_LEVELS));
            return Json.parse(text);
        } catch (IllegalArgumentException invalid) {
            return Json.of(text);
        }
    }

    /** Works on the stored form, which has reasoning parts under Spring AI 2.1 without linking to their classes. */
    static List<Json> parts(Message message) {
        Map<String, @Nullable Object> stored = stored(message, false).toMap();
        List<Json> parts = new ArrayList<>();
        for (Map<?, ?> part : MessageCodec.<Map<?, ?>>all(stored, "parts", part -> part)) {
            if ("reasoning".equals(part.get("type"))) {
                parts.add(object("type", "reasoning", "content", Objects.toString(part.get("text"), "")));
            }
        }
        if (stored.get("text") instanceof String text && !text.isEmpty()) {
            parts.add(object("type", "text", "content", text));
        }
        parts.addAll(MessageCodec.all(stored, "media", RunMessages::mediaPart));
        parts.addAll(MessageCodec.all(
                stored,
                "toolCalls",
                call -> object(
                        "type", "tool_call",
                        "id", Objects.toString(call.get("id"), ""),
                        "name", call.get("name"),
                        "arguments", arguments(MessageCodec.text(call, "arguments")))));
        return parts;
    }

    private static Json mediaPart(Map<?, ?> media) {
        String type = MessageCodec.text(media, "type");
        String modality = type.matches("(image|audio|video)/.*") ? type.substring(0, type.indexOf('/')) : "file";
        return media.containsKey("bytes")
                ? object("type", "blob", "modality", modality, "mime_type", type, "content", media.get("bytes"))
                : object("type", "uri", "modality", modality, "uri", media.get("uri"));
    }

    private static Json toolMessage(ToolResponseMessage.ToolResponse result) {
        String response = Objects.toString(result.responseData(), "");
        return message(
                "tool",
                List.of(object(
                        "type", "tool_call_response", "id", Objects.toString(result.id(), ""), "response", response)));
    }

    private static Json message(String role, List<Json> parts) {
        return object("role", role, "parts", parts);
    }

    /** Returns an object of alternating names and values, without the null values. */
    private static Json object(@Nullable Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int index = 0; index < namesAndValues.length; index += 2) {
            Object value = namesAndValues[index + 1];
            if (value != null) {
                fields.put(String.valueOf(namesAndValues[index]), value);
            }
        }
        return Json.of(fields);
    }

    private static Json stored(Message message, boolean hasMetadata) {
        try {
            return MessageCodec.encode(message, hasMetadata ? RecordedMetadata.of(message) : Map.of());
        } catch (RuntimeException failure) {
            // The tool calls remain, because guarded calls are identified by their plan.
            return object(
                    "type",
                    message.getMessageType().getValue(),
                    "text",
                    Placeholders.of(
                            "converting the message threw " + failure.getClass().getSimpleName()),
                    "toolCalls",
                    message instanceof AssistantMessage answer
                            ? answer.getToolCalls().stream()
                                    .map(MessageCodec::encode)
                                    .toList()
                            : null);
        }
    }
}
