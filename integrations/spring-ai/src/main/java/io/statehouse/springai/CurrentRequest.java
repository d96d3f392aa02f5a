package io.statehouse.springai;

import io.statehouse.client.runs.CallInfo;
import io.statehouse.client.runs.Run;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Tells a model call outside the main loop which recorded request its thread is working for. */
final class CurrentRequest {
    private static final ThreadLocal<@Nullable CurrentRequest> ON_THREAD = new ThreadLocal<>();

    static {
        // The advisors of a stream prepare its prompt on other threads.
        Schedulers.onScheduleHook(CurrentRequest.class.getName(), task -> {
            CurrentRequest current = ON_THREAD.get();
            if (current == null || !current.followsTasks || current.run() == null) {
                return task;
            }
            return () -> new CurrentRequest(current.turn, true).enter(task);
        });
    }

    /** Null inside a model call that is being recorded already. */
    private final @Nullable Turn turn;

    private final boolean followsTasks;

    /** The tool in which the request was made. Any other tool on this thread was called by the request. */
    private final Optional<CallInfo> caller = CallInfo.current();

    private CurrentRequest(@Nullable Turn turn, boolean followsTasks) {
        this.turn = turn;
        this.followsTasks = followsTasks;
    }

    /** Returns the run for a model call that has no recorder of its own; empty outside recorded requests. */
    static Optional<Run> nestedRun() {
        CurrentRequest current = ON_THREAD.get();
        return current == null || !current.caller.equals(CallInfo.current())
                ? Run.ofEnclosingRecorder()
                : Optional.ofNullable(current.run()).map(Run::aside);
    }

    static <T> T within(@Nullable Turn turn, Supplier<T> body) {
        return new CurrentRequest(turn, false).call(body);
    }

    /** Covers the work of a stream until its first model request. After that, its threads also run the subscriber's code. */
    static <T> Flux<T> preparing(Turn turn, Flux<T> stream) {
        Flux<T> watched = stream.doOnEach(signal -> turn.isPrepared = true);
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super T> subscriber) {
                new CurrentRequest(turn, true).enter(() -> watched.subscribe(subscriber));
            }
        };
    }

    private @Nullable Run run() {
        return turn == null || (followsTasks && turn.isPrepared) ? null : turn.run;
    }

    private void enter(Runnable task) {
        var _ = call(() -> {
            task.run();
            return task;
        });
    }

    private <T> T call(Supplier<T> body) {
        CurrentRequest outer = ON_THREAD.get();
        ON_THREAD.set(this);
        try {
            return body.get();
        } finally {
            ON_THREAD.set(outer);
        }
    }
}
