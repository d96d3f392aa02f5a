package io.statehouse.springai;

import io.statehouse.client.Erasure;
import io.statehouse.client.LabelErasure;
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
 * Stores conversations in Statehouse. Each message is written once, with its media, tool calls and metadata.
 *
 * <p>Concurrent requests in one conversation never interleave: the earlier request fails with
 * {@link io.statehouse.memory.ConversationTakenOverException}. A request is identified by its {@code String} instance
 * of the conversation ID if that is unique, as {@link ConversationIdAdvisor} ensures, and otherwise by its thread.
 */
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
public final class StatehouseChatMemoryRepository implements ChatMemoryRepository {
    private final Conversations conversations;

    /**
     * Creates a repository in the client's namespace. Each conversation is stored in the agent named by its ID.
     *
     * @param client the client, which the caller remains responsible for closing
     */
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

    /**
     * Erases a conversation from all history: the whole agent that stores it, and the event session of the same ID. This needs the operator role, and cannot be undone.
     *
     * @param conversationId the ID
     * @param reason the reason, which is kept in the receipt and the audit log and so must not identify the person
     *     whose data is erased
     * @return the receipt
     */
    public Erasure forget(String conversationId, String reason) {
        requireText(conversationId);
        return conversations.forget(conversationId, reason);
    }

    /**
     * Erases a user from all history: the sessions and runs with the label {@code user}, the conversations with the same IDs,
     * and the user's budgets and totals. This needs the operator role, and cannot be undone. Repeat it after any failure.
     *
     * @param user the value of the label
     * @param reason the reason, which is kept in the receipts and the audit log and so must not identify the person
     * @param shared the treatment of sessions that other users share
     * @return the sessions and the receipts
     */
    public LabelErasure forgetUser(String user, String reason, LabelErasure.Shared shared) {
        return conversations.forgetUser(user, reason, shared);
    }
}
