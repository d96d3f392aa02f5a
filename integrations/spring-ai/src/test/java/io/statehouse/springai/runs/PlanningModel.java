package io.statehouse.springai.runs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import reactor.core.publisher.Flux;

/** Follows the {@code plans} in {@code clients/run-cases.json}, and rejects the histories that a provider would reject. */
final class PlanningModel implements ChatModel {
    static final JsonObject CASES = load();

    final List<Prompt> prompts = new CopyOnWriteArrayList<>();

    /** Makes the next request that follows a tool result throw. */
    final AtomicBoolean fails = new AtomicBoolean();

    static final class Outage extends RuntimeException {
        Outage() {
            super("the provider is down");
        }
    }

    @Override
    public ChatOptions getOptions() {
        return ToolCallingChatOptions.builder().model("scripted").build();
    }

    @Override
    public ChatResponse call(Prompt prompt) {
        prompts.add(prompt);
        List<Message> messages = prompt.getInstructions();
        requireOneResultPerCall(messages);
        if (messages.get(messages.size() - 1) instanceof ToolResponseMessage && fails.getAndSet(false)) {
            throw new Outage();
        }
        String question = "";
        int round = 0;
        List<String> results = new ArrayList<>();
        for (Message message : messages) {
            if (message instanceof UserMessage) {
                question = String.valueOf(message.getText());
                round = 0;
                if (!"recap".equals(question)) {
                    results.clear();
                }
            } else if (message instanceof ToolResponseMessage tool) {
                tool.getResponses().forEach(result -> results.add(result.responseData()));
            } else if (message instanceof AssistantMessage) {
                round++;
            }
        }
        JsonArray plan = CASES.getAsJsonObject("plans").getAsJsonArray(question);
        AssistantMessage reply = plan == null || round >= plan.size()
                ? new AssistantMessage("answer: " + String.join("; ", results).replace("\"", ""))
                : calling(plan.get(round).getAsJsonArray());
        return new ChatResponse(List.of(new Generation(reply)));
    }

    @Override
    public Flux<ChatResponse> stream(Prompt prompt) {
        return Flux.defer(() -> Flux.just(call(prompt)));
    }

    private static AssistantMessage calling(JsonArray calls) {
        return AssistantMessage.builder()
                .content("")
                .toolCalls(calls.asList().stream()
                        .map(call -> new AssistantMessage.ToolCall(
                                UUID.randomUUID().toString(),
                                "function",
                                call.getAsJsonObject().get("name").getAsString(),
                                call.getAsJsonObject().get("arguments").toString()))
                        .toList())
                .build();
    }

    private static void requireOneResultPerCall(List<Message> messages) {
        Set<String> seen = new HashSet<>();
        Set<String> open = new HashSet<>();
        for (Message message : messages) {
            if (message instanceof ToolResponseMessage results) {
                results.getResponses().forEach(result -> require(open.remove(result.id()), messages));
                continue;
            }
            require(open.isEmpty(), messages);
            if (message instanceof AssistantMessage assistant) {
                assistant.getToolCalls().forEach(call -> require(seen.add(call.id()) && open.add(call.id()), messages));
            }
        }
        require(open.isEmpty(), messages);
    }

    private static void require(boolean isValid, List<Message> messages) {
        if (!isValid) {
            throw new AssertionError("each tool call needs one result: " + messages);
        }
    }

    private static JsonObject load() {
        try {
            return JsonParser.parseString(Files.readString(Path.of("../../clients/run-cases.json")))
                    .getAsJsonObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
