package io.statehouse.springai;

import java.util.Map;
import java.util.Objects;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import reactor.core.publisher.Flux;

/** Records the calls that tools and advisors make directly to a chat model. */
record RecordedModel(ChatModel model) implements ChatModel {
    @Override
    public ChatResponse call(Prompt prompt) {
        var request = new ChatClientRequest(prompt, Map.of());
        Turn turn = Turn.inherit(request);
        return turn == null
                ? model.call(prompt)
                : Objects.requireNonNull(ModelStep.call(turn, withOptions(request), any -> wrap(model.call(prompt)))
                        .chatResponse());
    }

    @Override
    public Flux<ChatResponse> stream(Prompt prompt) {
        var request = new ChatClientRequest(prompt, Map.of());
        Turn turn = Turn.inherit(request);
        if (turn == null) {
            return model.stream(prompt);
        }
        // The context shows whether a chat client is recording this call already.
        return Flux.deferContextual(context -> context.hasKey(ModelStep.class)
                ? model.stream(prompt)
                : ModelStep.stream(
                                turn,
                                withOptions(request),
                                any -> model.stream(prompt).map(RecordedModel::wrap))
                        .map(chunk -> Objects.requireNonNull(chunk.chatResponse())));
    }

    @Override
    public ChatOptions getOptions() {
        return model.getOptions();
    }

    private ChatClientRequest withOptions(ChatClientRequest request) {
        return request.prompt().getOptions() != null
                ? request
                : new ChatClientRequest(new Prompt(request.prompt().getInstructions(), getOptions()), Map.of());
    }

    private static ChatClientResponse wrap(ChatResponse response) {
        return new ChatClientResponse(response, Map.of());
    }
}
