package io.statehouse.springai;

import java.util.List;
import java.util.stream.Collectors;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.MessageType;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.Prompt;
import reactor.core.publisher.Flux;

/** Answers with all that the person has said, which it knows of the memory alone. */
final class RecallingModel implements ChatModel {
    @Override
    public ChatResponse call(Prompt prompt) {
        String said = prompt.getInstructions().stream()
                .filter(message -> message.getMessageType() == MessageType.USER)
                .map(message -> message.getText())
                .collect(Collectors.joining(", "));
        return new ChatResponse(List.of(new Generation(new AssistantMessage("You said: " + said))));
    }

    @Override
    public Flux<ChatResponse> stream(Prompt prompt) {
        return Flux.just(call(prompt));
    }
}
