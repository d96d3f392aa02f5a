package io.statehouse.springai;

import io.statehouse.client.runs.GuardException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.Advisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisor;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisorChain;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;

/** Runs inside the tool loop, just before the model: records each model call, or returns its recorded response. */
final class RecordingAdvisor implements CallAdvisor, StreamAdvisor {
    private final boolean isInherited;

    /** @param isInherited whether to serve the turns of {@link StatehouseRuns#inheritGuards} instead of a recorder's own */
    RecordingAdvisor(boolean isInherited) {
        this.isInherited = isInherited;
    }

    @Override
    public ChatClientResponse adviseCall(ChatClientRequest given, CallAdvisorChain chain) {
        Turn turn = turn(given, chain.getCallAdvisors());
        return turn == null ? chain.nextCall(given) : ModelStep.call(turn, given, chain::nextCall);
    }

    @Override
    public Flux<ChatClientResponse> adviseStream(ChatClientRequest given, StreamAdvisorChain chain) {
        Turn turn = turn(given, chain.getStreamAdvisors());
        return turn == null ? chain.nextStream(given) : ModelStep.stream(turn, given, chain::nextStream);
    }

    private @Nullable Turn turn(ChatClientRequest request, List<? extends Advisor> advisors) {
        // A builder can get the inheriting advisors twice. Only the innermost one records.
        if (advisors.stream()
                .skip(advisors.indexOf(this) + 1L)
                .anyMatch(one -> one instanceof RecordingAdvisor other && other.isInherited == isInherited)) {
            return null;
        }
        if (request.context().get(Turn.CONTEXT_KEY) instanceof Turn turn) {
            return turn.isInherited == isInherited ? turn : null;
        }
        if (isInherited) {
            return null;
        }
        throw new GuardException(
                "an advisor removed " + Turn.CONTEXT_KEY + " from the request's context; it must pass the context on");
    }

    @Override
    public String getName() {
        return isInherited ? "Statehouse subagent recorder" : "Statehouse recorder";
    }

    @Override
    public int getOrder() {
        return Ordered.LOWEST_PRECEDENCE - 1;
    }
}
