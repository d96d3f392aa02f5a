package io.statehouse.springai;

import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisor;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisorChain;
import org.springframework.ai.chat.memory.ChatMemory;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;

/**
 * Gives each request its own {@code String} instance of the conversation ID, which the repository uses to identify the request.
 *
 * <p>Nothing else can identify a request: streamed responses arrive on any thread, and an application may reuse one
 * instance for all requests of a user.
 */
@SuppressWarnings("removal") // Spring AI 2.1 deprecates the chat memory API, which 2.0 requires.
public final class ConversationIdAdvisor implements CallAdvisor, StreamAdvisor {
    @Override
    public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
        return chain.nextCall(withOwnId(request));
    }

    @Override
    public Flux<ChatClientResponse> adviseStream(ChatClientRequest request, StreamAdvisorChain chain) {
        return chain.nextStream(withOwnId(request));
    }

    private static ChatClientRequest withOwnId(ChatClientRequest request) {
        Object id = request.context().get(ChatMemory.CONVERSATION_ID);
        if (id == null) {
            return request;
        }
        String own = String.valueOf(id.toString().toCharArray());
        return request.mutate().context(ChatMemory.CONVERSATION_ID, own).build();
    }

    @Override
    public String getName() {
        return "Statehouse conversation id";
    }

    /** Runs before the memory advisor. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }
}
