package io.statehouse.springai;

import io.statehouse.client.StatehouseException;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.RunLostException;
import io.statehouse.client.runs.RunNotRestorableException;
import io.statehouse.client.runs.RunPausedException;
import io.statehouse.client.runs.SessionBusyException;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.Advisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisor;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisorChain;
import org.springframework.ai.chat.client.advisor.api.ToolAdvisor;
import org.springframework.ai.chat.messages.AssistantMessage;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.ai.tool.ToolCallback;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs outside the tool loop: starts and ends a request's {@link Turn}, and replaces its tools with {@link RecordedTool}s. */
final class ToolWrappingAdvisor implements CallAdvisor, StreamAdvisor {
    final @Nullable Installation installation;

    /** @param installation null to use the recorder of the enclosing run, if there is one */
    ToolWrappingAdvisor(@Nullable Installation installation) {
        this.installation = installation;
    }

    @Override
    public ChatClientResponse adviseCall(ChatClientRequest request, CallAdvisorChain chain) {
        Turn turn = start(request, chain.getCallAdvisors());
        if (turn == null) {
            return chain.nextCall(request);
        }
        ChatClientResponse response;
        try {
            awaitTurn(turn, request);
            response = unwrap(
                    turn,
                    CurrentRequest.within(turn, () -> chain.nextCall(wrap(turn, request, chain.getCallAdvisors()))));
        } catch (Throwable failure) {
            turn.run.fail(failure);
            throw failure;
        }
        noteAnswer(turn, response);
        complete(turn);
        return response;
    }

    /** Ends the run before the subscriber learns of the stream's end, so that it can retry or send the next message. */
    @Override
    public Flux<ChatClientResponse> adviseStream(ChatClientRequest request, StreamAdvisorChain chain) {
        return Flux.defer(() -> {
            Turn turn = start(request, chain.getStreamAdvisors());
            if (turn == null) {
                return chain.nextStream(request);
            }
            return Flux.usingWhen(
                            Mono.just(turn.run),
                            run -> admission(turn, request)
                                    .thenMany(Flux.defer(() -> CurrentRequest.preparing(
                                            turn, chain.nextStream(wrap(turn, request, chain.getStreamAdvisors())))))
                                    .map(response -> unwrap(turn, response))
                                    .doOnNext(response -> noteAnswer(turn, response))
                                    .onErrorMap(ToolWrappingAdvisor::ownCause),
                            run -> BlockingWork.run(() -> complete(turn)),
                            (run, failure) -> BlockingWork.run(() -> run.fail(failure)),
                            run -> BlockingWork.run(
                                    () -> run.fail(new CancellationException("the stream was canceled"))))
                    // Reactor wraps an exception of the completion.
                    .onErrorMap(failure ->
                            failure.getCause() instanceof RunNotRestorableException skipped ? skipped : failure);
        });
    }

    /** Precedes the memory advisors, so that they load the earlier turn. */
    private static void awaitTurn(Turn turn, ChatClientRequest request) {
        if (turn.run.takesTurns()) {
            turn.run.awaitTurn(RunMessages.request(request));
        }
    }

    /** Passes a failure as a value, because Reactor logs an error whose subscriber has left the queue. */
    private static Mono<Void> admission(Turn turn, ChatClientRequest request) {
        if (!turn.run.takesTurns()) {
            return Mono.empty();
        }
        CompletableFuture<Optional<Throwable>> failure = CompletableFuture.runAsync(
                        () -> awaitTurn(turn, request), BlockingWork.EXECUTOR)
                .handle((done, thrown) -> Optional.ofNullable(thrown).map(Throwable::getCause));
        return Mono.fromFuture(failure, true)
                .flatMap(cause -> cause.isEmpty() ? Mono.empty() : Mono.error(cause.get()));
    }

    private static void noteAnswer(Turn turn, ChatClientResponse response) {
        Optional.ofNullable(response.chatResponse())
                .map(ChatResponse::getResult)
                .map(generation -> generation.getOutput().getText())
                .ifPresent(turn.answer::append);
    }

    private static void complete(Turn turn) {
        turn.run.noteResult(turn.answer.toString());
        turn.run.complete();
    }

    private @Nullable Turn start(ChatClientRequest request, List<? extends Advisor> advisors) {
        if (installation == null) {
            // A builder can get these advisors twice, and an advisor can pass its own request's context on to a
            // summarizer.
            List<ToolWrappingAdvisor> all = advisors.stream()
                    .filter(ToolWrappingAdvisor.class::isInstance)
                    .map(ToolWrappingAdvisor.class::cast)
                    .toList();
            boolean hasRecorder = all.stream().anyMatch(one -> one.installation != null);
            return hasRecorder || all.indexOf(this) > 0 ? null : Turn.inherit(request);
        }
        if (request.context().containsKey(Turn.CONTEXT_KEY)) {
            throw new GuardException("StatehouseRuns.install was applied twice to this chat client; apply it once");
        }
        return Turn.start(installation, request, advisors);
    }

    private ChatClientRequest wrap(Turn turn, ChatClientRequest given, List<? extends Advisor> advisors) {
        ChatClientRequest request = turn.restored == null ? given : turn.restored.settings.complete(given, advisors);
        ChatClientRequest.Builder wrapped = request.mutate().context(Turn.CONTEXT_KEY, turn);
        List<ToolCallback> tools = Turn.tools(request);
        boolean hasLoop = advisors.stream()
                .anyMatch(advisor -> advisor instanceof ToolAdvisor && advisor.getOrder() > getOrder());
        if (!hasLoop && tools.stream().map(RecordedTool::name).anyMatch(turn.run.guardedTools()::contains)) {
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

    /** Each {@code BaseAdvisor} wraps a stream's errors, but the application must be able to catch a pause or a refusal. */
    private static Throwable ownCause(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof IllegalStateException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof RunPausedException
                        || cause instanceof RunLostException
                        || cause instanceof SessionBusyException
                        || cause instanceof StatehouseException
                        || cause instanceof GuardException
                ? cause
                : failure;
    }

    private static ChatClientResponse unwrap(Turn turn, ChatClientResponse response) {
        requireNoGuardedCall(turn, response);
        var context = new HashMap<>(response.context());
        context.remove(Turn.CONTEXT_KEY);
        context.remove(Turn.SERVED);
        return new ChatClientResponse(response.chatResponse(), context);
    }

    /** A call that leaves the loop, as under a confirmation policy, would be run by the application without its guard. */
    private static void requireNoGuardedCall(Turn turn, ChatClientResponse response) {
        for (AssistantMessage.ToolCall call : Turn.calls(response.chatResponse())) {
            if (turn.run.guardedTools().contains(call.name())) {
                throw new GuardException(
                        "the tool loop returned a call to " + call.name()
                                + " without running it, so its guard cannot apply; use Guard.approval instead of a confirmation policy");
            }
        }
    }

    @Override
    public String getName() {
        return installation == null ? "Statehouse subagent tools" : "Statehouse tools";
    }

    /** Runs before advisors that switch threads, because the calling thread identifies an enclosing tool call. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }
}
