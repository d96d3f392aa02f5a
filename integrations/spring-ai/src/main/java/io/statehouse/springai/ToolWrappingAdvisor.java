package io.statehouse.springai;

import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.Recorder;
import java.util.List;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.Advisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisor;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisorChain;
import org.springframework.ai.chat.client.advisor.api.ToolAdvisor;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;

/** Runs outside the tool loop: starts a request's {@link Turn} and replaces its tools with {@link RecordedTool}s. */
final class ToolWrappingAdvisor implements CallAdvisor, StreamAdvisor {
    private final Recorder recorder;

    ToolWrappingAdvisor(Recorder recorder) {
        this.recorder = recorder;
    }

    @Override
    public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
        return requireNoGuardedCall(chain.nextCall(wrap(request, chain.getCallAdvisors())));
    }

    @Override
    public Flux<ChatClientResponse> adviseStream(ChatClientRequest request, StreamAdvisorChain chain) {
        return Flux.defer(() -> chain.nextStream(wrap(request, chain.getStreamAdvisors())))
                .map(this::requireNoGuardedCall);
    }

    private ChatClientRequest wrap(ChatClientRequest request, List<? extends Advisor> advisors) {
        if (request.context().containsKey(Turn.CONTEXT_KEY)) {
            throw new GuardException("StatehouseRuns.install was applied twice to this chat client; apply it once");
        }
        Turn turn = Turn.start(recorder, request);
        ChatClientRequest.Builder wrapped = request.mutate().context(Turn.CONTEXT_KEY, turn);
        List<ToolCallback> tools = Turn.tools(request);
        boolean hasLoop = advisors.stream()
                .anyMatch(advisor -> advisor instanceof ToolAdvisor && advisor.getOrder() > getOrder());
        if (!hasLoop && tools.stream().map(RecordedTool::name).anyMatch(recorder.guardedTools()::contains)) {
            throw new GuardException(
                    "guarded tools must run in the chat client's own tool loop; enable its ToolCallingAdvisor"
                            + " with an order above " + getOrder());
        }
        if (!tools.isEmpty() && request.prompt().getOptions() instanceof ToolCallingChatOptions options) {
            List<ToolCallback> wrappers = tools.stream()
                    .<ToolCallback>map(tool -> new RecordedTool(turn, tool))
                    .toList();
            wrapped.prompt(new Prompt(
                    request.prompt().getInstructions(),
                    options.mutate().toolCallbacks(wrappers).build()));
        }
        return wrapped.build();
    }

    /** A call that leaves the loop, as under a confirmation policy, would be run by the application without its guard. */
    private ChatClientResponse requireNoGuardedCall(ChatClientResponse response) {
        for (AssistantMessage.ToolCall call : Turn.calls(response.chatResponse())) {
            if (recorder.guardedTools().contains(call.name())) {
                throw new GuardException(
                        "the tool loop returned a call to " + call.name()
                                + " without running it, so its guard cannot apply; use Guard.approval instead of a confirmation policy");
            }
        }
        return response;
    }

    @Override
    public String getName() {
        return "Statehouse tools";
    }

    /** Runs before advisors that switch threads, because the calling thread identifies an enclosing tool call. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }
}
