package io.statehouse.springai;

import io.statehouse.client.Json;
import io.statehouse.client.runs.GuardException;
import io.statehouse.client.runs.ModelCall;
import io.statehouse.client.runs.ModelReply;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClientMessageAggregator;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.client.advisor.api.CallAdvisor;
import org.springframework.ai.chat.client.advisor.api.CallAdvisorChain;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisor;
import org.springframework.ai.chat.client.advisor.api.StreamAdvisorChain;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Runs inside the tool loop, just before the model: records each model call, or returns its recorded response. */
final class RecordingAdvisor implements CallAdvisor, StreamAdvisor {
    private final boolean isInherited;

    /** @param isInherited whether to serve the turns of {@link StatehouseRuns#inheritGuards} instead of a recorder's own */
    RecordingAdvisor(boolean isInherited) {
        this.isInherited = isInherited;
    }

    @Override
    public ChatClientResponse adviseCall(ChatClientRequest given, CallAdvisorChain chain) {
        Turn turn = turn(given);
        if (turn == null) {
            return chain.nextCall(given);
        }
        ChatClientRequest request = Histories.repaired(given, turn.run);
        ModelCall call = turn.run.modelCall(RunMessages.request(request));
        Json recorded = call.begin();
        if (recorded != null) {
            return restored(turn, request, recorded);
        }
        ChatClientResponse response;
        ModelReply reply;
        try {
            response = chain.nextCall(request);
            reply = RunMessages.reply(response.chatResponse());
        } catch (RuntimeException failure) {
            call.fail(failure);
            throw failure;
        }
        Json concurrent = call.finish(reply);
        if (concurrent != null) {
            return restored(turn, request, concurrent);
        }
        turn.plan(request, response.chatResponse());
        return response;
    }

    @Override
    public Flux<ChatClientResponse> adviseStream(ChatClientRequest given, StreamAdvisorChain chain) {
        Turn turn = turn(given);
        if (turn == null) {
            return chain.nextStream(given);
        }
        return Flux.defer(() -> {
                    ChatClientRequest request = Histories.repaired(given, turn.run);
                    ModelCall call = turn.run.modelCall(RunMessages.request(request));
                    Json recorded = call.begin();
                    return recorded == null
                            ? stream(turn, request, call, chain)
                            : Flux.just(restored(turn, request, recorded));
                })
                .subscribeOn(Schedulers.boundedElastic());
    }

    private @Nullable Turn turn(ChatClientRequest request) {
        if (request.context().get(Turn.CONTEXT_KEY) instanceof Turn turn) {
            return turn.isInherited == isInherited ? turn : null;
        }
        if (isInherited) {
            return null;
        }
        throw new GuardException(
                "an advisor removed " + Turn.CONTEXT_KEY + " from the request's context; it must pass the context on");
    }

    /** Passes the chunks on, and records the whole response before the stream completes and its tools run. */
    private static Flux<ChatClientResponse> stream(
            Turn turn, ChatClientRequest request, ModelCall call, StreamAdvisorChain chain) {
        var whole = new AtomicReference<@Nullable ChatResponse>();
        return new ChatClientMessageAggregator()
                .aggregateChatClientResponse(chain.nextStream(request), response -> whole.set(response.chatResponse()))
                .doOnCancel(() -> blocking(() -> call.fail(new CancellationException("the stream was canceled")))
                        .subscribe())
                .onErrorResume(failure -> blocking(() -> call.fail(failure)).then(Mono.error(failure)))
                .concatWith(blocking(() -> {
                    if (call.finish(RunMessages.reply(whole.get())) != null) {
                        throw new IllegalStateException(
                                "a concurrent request recorded its response to this prompt first;"
                                        + " retry to continue with that response");
                    }
                    turn.plan(request, whole.get());
                }));
    }

    static Mono<ChatClientResponse> blocking(Runnable action) {
        return Mono.<ChatClientResponse>fromRunnable(action).subscribeOn(Schedulers.boundedElastic());
    }

    private static ChatClientResponse restored(Turn turn, ChatClientRequest request, Json recorded) {
        ChatResponse response = RunMessages.restore(recorded);
        turn.plan(request, response);
        return ChatClientResponse.builder()
                .chatResponse(response)
                .context(request.context())
                .build();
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
