package io.statehouse.springai;

import io.statehouse.client.StatehouseClient;
import io.statehouse.memory.Conversations;
import io.statehouse.memory.Conversations.Step;
import java.util.List;
import org.springframework.ai.chat.memory.ChatMemoryRepository;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.messages.Message;
import org.springframework.ai.chat.messages.SystemMessage;
import org.springframework.ai.chat.messages.ToolResponseMessage;
import org.springframework.util.Assert;

/**
 * Keeps the messages of conversations, each message once and with all that belongs to it.
 *
 * <p>Two requests that go on with one conversation at once do not mix: the one that is late ends with {@link
 * io.statehouse.memory.ConversationTakenOverException}. Which request a message belongs to tell the String that is the conversation's id,
 * if each request has one of its own, as with {@link ConversationIdAdvisor}, and otherwise the thread.
 */
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
public final class StatehouseChatMemoryRepository implements ChatMemoryRepository {
    private final Conversations conversations;

    /** Keeps them in the namespace of a client, which stays the caller's to close. A conversation is the agent that its id names. */
    public StatehouseChatMemoryRepository(StatehouseClient client) {
        this.conversations = new Conversations(client);
    }

    @Override
    public List<String> findConversationIds() {
        return conversations.ids();
    }

    @Override
    public List<Message> findByConversationId(String conversationId) {
        requireText(conversationId);
        return conversations.read(conversationId).stream()
                .map(MessageCodec::decode)
                .toList();
    }

    private static void requireText(String conversationId) {
        Assert.hasText(conversationId, "conversationId cannot be null or empty");
    }

    @Override
    public void saveAll(String conversationId, List<Message> messages) {
        requireText(conversationId);
        Assert.notNull(messages, "messages cannot be null");
        Assert.noNullElements(messages, "messages cannot contain null elements");
        conversations.save(
                conversationId,
                conversationId,
                messages.stream().map(MessageCodec::encode).toList(),
                step(messages));
    }

    private static Step step(List<Message> messages) {
        Message last = messages.isEmpty() ? null : messages.get(messages.size() - 1);
        if (last instanceof AssistantMessage answer) {
            return answer.hasToolCalls() ? Step.GOES_ON : Step.ANSWERS;
        }
        if (last instanceof SystemMessage) {
            return Step.INSTRUCTS;
        }
        return last instanceof ToolResponseMessage ? Step.GOES_ON : Step.ASKS;
    }

    @Override
    public void deleteByConversationId(String conversationId) {
        requireText(conversationId);
        conversations.delete(conversationId, conversationId);
    }
}
