package io.statehouse.springai;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.ai.chat.metadata.ChatResponseMetadata;
import org.springframework.ai.chat.metadata.DefaultUsage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import reactor.core.publisher.Flux;

/**
 * A scripted model. "pay A 5" refunds, "price A" looks up a price, and anything else gets "hello". Like a real model, it
 * makes new call IDs each time.
 */
final class RefundModel implements ChatModel {
    final AtomicInteger calls = new AtomicInteger();
    Consumer<Prompt> onCall = prompt -> {};

    @Override
    public ChatOptions getOptions() {
        return ToolCallingChatOptions.builder().model("scripted").build();
    }

    @Override
    public ChatResponse call(Prompt prompt) {
        calls.incrementAndGet();
        onCall.accept(prompt);
        return response(
                reply(prompt.getInstructions().get(prompt.getInstructions().size() - 1)), true);
    }

    @Override
    public Flux<ChatResponse> stream(Prompt prompt) {
        return Flux.defer(() -> {
            ChatResponse whole = call(prompt);
            String text = Objects.toString(
                    Objects.requireNonNull(whole.getResult()).getOutput().getText(), "");
            return whole.hasToolCalls()
                    ? Flux.just(whole)
                    : Flux.just(
                            response(new AssistantMessage(text.substring(0, 2)), false),
                            response(new AssistantMessage(text.substring(2)), true));
        });
    }

    private static AssistantMessage reply(Message last) {
        if (last instanceof ToolResponseMessage results) {
            return new AssistantMessage(
                    "result: " + results.getResponses().get(0).responseData());
        }
        String[] words = Objects.toString(last.getText(), "").split(" ", -1);
        return switch (words[0]) {
            case "pay" -> plan("refund", "{\"order\":\"" + words[1] + "\",\"amount\":" + words[2] + "}");
            case "price" -> plan("price", "{\"order\":\"" + words[1] + "\"}");
            default -> new AssistantMessage("hello");
        };
    }

    private static AssistantMessage plan(String tool, String arguments) {
        var call = new AssistantMessage.ToolCall(UUID.randomUUID().toString(), "function", tool, arguments);
        return AssistantMessage.builder().content("").toolCalls(List.of(call)).build();
    }

    private static ChatResponse response(AssistantMessage message, boolean hasUsage) {
        var metadata = ChatResponseMetadata.builder().model("scripted");
        return new ChatResponse(
                List.of(new Generation(message)),
                (hasUsage ? metadata.usage(new DefaultUsage(100, 10)) : metadata).build());
    }
}
