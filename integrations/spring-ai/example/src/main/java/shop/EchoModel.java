package shop;

import java.util.List;
import java.util.stream.Collectors;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.UserMessage;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.model.Generation;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.stereotype.Component;

/** A scripted model that needs no API key. It repeats the user messages in its prompt, which come from the chat memory. */
@Component
class EchoModel implements ChatModel {
    @Override
    public ChatResponse call(Prompt prompt) {
        String said = prompt.getInstructions().stream()
                .filter(UserMessage.class::isInstance)
                .map(Message::getText)
                .collect(Collectors.joining(", "));
        return new ChatResponse(List.of(new Generation(new AssistantMessage("You said: " + said))));
    }
}
