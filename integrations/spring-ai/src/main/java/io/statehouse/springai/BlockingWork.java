package io.statehouse.springai;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Runs the blocking steps of a stream, each on a virtual thread. Reactor's own pool is bounded and queues a task behind a
 * blocked one, so the messages that wait for a turn would stall the turn that they wait for.
 */
final class BlockingWork {
    /** Applies Reactor's hooks, which carry thread-local context to the task. */
    static final Executor EXECUTOR =
            task -> Thread.ofVirtual().name("statehouse-stream").start(Schedulers.onSchedule(task));

    private BlockingWork() {}

    /** Runs an action on subscription. It finishes even if the subscriber cancels. */
    static <T> Mono<T> run(Runnable action) {
        return Mono.fromFuture(() -> CompletableFuture.runAsync(action, EXECUTOR), true)
                .then(Mono.empty());
    }
}
