package io.statehouse.springai;

import io.statehouse.client.Json;
import io.statehouse.client.runs.ModelCall;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.client.ChatClientMessageAggregator;
import org.springframework.ai.chat.client.ChatClientRequest;
import org.springframework.ai.chat.client.ChatClientResponse;
import org.springframework.ai.chat.model.ChatResponse;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Makes one model call of a turn and records it, or returns its recorded response. */
final class ModelStep {
    /** The blocking call that this thread is making. */
    private static final ThreadLocal<@Nullable ModelCall> BLOCKING = new ThreadLocal<>();

    private final Turn turn;
    private final ChatClientRequest request;
    private final ModelCall call;
    private final UsageMeter meter;
    private final @Nullable Json recorded;

    /** Set by whichever comes first: sending a streamed request, or its cancellation. */
    private final AtomicBoolean isDecided = new AtomicBoolean();

    private volatile @Nullable ChatResponse whole;
    private final AtomicBoolean isOver = new AtomicBoolean();

    private ModelStep(Turn turn, ChatClientRequest given) {
        this.turn = turn;
        turn.requireNoPause();
        turn.answer.setLength(0);
        ChatClientRequest repaired = Histories.repaired(given, turn.run);
        this.request = turn.restored == null ? repaired : turn.restored.complete(repaired);
        this.meter = new UsageMeter(request.prompt());
        this.call = turn.run.modelCall(RunMessages.request(request));
        this.recorded = call.begin();
    }

    static ChatClientResponse call(
            Turn turn, ChatClientRequest request, Function<ChatClientRequest, ChatClientResponse> model) {
        return new ModelStep(turn, request).send(model);
    }

    static Flux<ChatClientResponse> stream(
            Turn turn, ChatClientRequest request, Function<ChatClientRequest, Flux<ChatClientResponse>> model) {
        return Flux.defer(() -> {
            turn.isPrepared = true;
            // A cancellation must not interrupt this: a reservation whose ID is lost would be charged.
            var begun = CompletableFuture.supplyAsync(() -> new ModelStep(turn, request), BlockingWork.EXECUTOR);
            return Mono.fromFuture(begun, true)
                    .flatMapMany(step -> step.sendStreamed(model))
                    .doOnCancel(() -> {
                        var _ = begun.thenAcceptAsync(ModelStep::cancel, BlockingWork.EXECUTOR);
                    });
        });
    }

    /** Runs an action if the blocking call of this thread is stopped. */
    static void onStop(Runnable action) {
        ModelCall call = BLOCKING.get();
        if (call != null) {
            var _ = call.stopped().thenRun(action);
        }
    }

    private ChatClientResponse send(Function<ChatClientRequest, ChatClientResponse> model) {
        if (recorded != null) {
            return restored(recorded);
        }
        ChatClientResponse response;
        BLOCKING.set(call);
        try {
            response = CurrentRequest.within(null, () -> call.unlessStopped(() -> model.apply(request)));
        } catch (Throwable failure) {
            call.fail(failure);
            throw failure;
        } finally {
            BLOCKING.remove();
        }
        observe(response.chatResponse());
        Json concurrent = finish(response.chatResponse());
        return concurrent == null ? response : restored(concurrent);
    }

    /** Passes the chunks on, and records the whole response before the stream completes and its tools run. */
    private Flux<ChatClientResponse> sendStreamed(Function<ChatClientRequest, Flux<ChatClientResponse>> model) {
        if (recorded != null) {
            return Flux.just(restored(recorded));
        }
        if (isDecided.getAndSet(true)) {
            return Flux.empty();
        }
        Flux<ChatClientResponse> chunks = Flux.defer(() -> model.apply(request))
                .takeUntilOther(Mono.fromFuture(call::stopped).flatMap(Mono::error))
                .contextWrite(context -> context.put(ModelStep.class, true))
                .doOnNext(chunk -> observe(chunk.chatResponse()));
        return new ChatClientMessageAggregator()
                .aggregateChatClientResponse(chunks, response -> whole = response.chatResponse())
                .onErrorResume(failure -> ending(() -> fail(failure)).then(Mono.error(failure)))
                .concatWith(ending(() -> {
                    if (finish(whole) != null) {
                        throw new IllegalStateException(
                                "a concurrent request recorded its response to this prompt first;"
                                        + " retry to continue with that response");
                    }
                }));
    }

    /** Takes a whole response or a chunk. A stream's aggregate may lack the finish reason, if a chunk follows it. */
    private void observe(@Nullable ChatResponse response) {
        meter.add(response);
        if (RunMessages.isTruncated(response)) {
            call.markTruncated();
        }
    }

    private Mono<ChatClientResponse> ending(Runnable action) {
        return Mono.defer(() -> isOver.getAndSet(true) ? Mono.empty() : BlockingWork.run(action));
    }

    private @Nullable Json finish(@Nullable ChatResponse response) {
        Json concurrent = call.finish(RunMessages.reply(response, meter.usage()), meter.accuracy());
        if (concurrent == null) {
            turn.plan(request, response);
        }
        return concurrent;
    }

    private void fail(Throwable failure) {
        if (meter.hasResponse()) {
            call.abort(failure, meter.usage());
        } else {
            call.fail(failure);
        }
    }

    private void cancel() {
        if (recorded != null || isOver.getAndSet(true)) {
            return;
        }
        var cause = new CancellationException("the stream was canceled");
        if (isDecided.getAndSet(true)) {
            call.abort(cause, meter.usage());
        } else {
            call.withdraw(cause);
        }
    }

    private ChatClientResponse restored(Json nativeForm) {
        ChatResponse response = RunMessages.restore(nativeForm);
        turn.plan(request, response);
        return ChatClientResponse.builder()
                .chatResponse(response)
                .context(request.context())
                .build();
    }
}
