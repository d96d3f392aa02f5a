package io.statehouse.raft.read;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces concurrent callers into one round at a time. A caller that arrives during a round waits for the next.
 *
 * <p>A round's result is therefore never older than the request of any caller that receives it.
 */
final class SharedRounds {
    private final Supplier<CompletableFuture<Long>> round;

    /** This field and {@code next} are guarded by this. A next round exists only while one is running. */
    private @Nullable CompletableFuture<Long> running;

    private @Nullable CompletableFuture<Long> next;

    /** Creates the coalescer. Each round must complete or fail in bounded time. */
    SharedRounds(Supplier<CompletableFuture<Long>> round) {
        this.round = round;
    }

    CompletableFuture<Long> join() {
        CompletableFuture<Long> mine;
        synchronized (this) {
            if (running != null) {
                if (next == null) {
                    next = new CompletableFuture<>();
                }
                return next.copy();
            }
            mine = new CompletableFuture<>();
            running = mine;
        }
        var copy = mine.copy();
        start(mine);
        return copy;
    }

    /** Runs rounds until one is asynchronous. Uses a loop, because many rounds in a row may complete immediately. */
    private void start(CompletableFuture<Long> first) {
        CompletableFuture<Long> waiting = first;
        while (waiting != null) {
            CompletableFuture<Long> present = waiting;
            CompletableFuture<Long> response = send();
            if (!response.isDone()) {
                var _ = response.whenComplete((index, failure) -> {
                    CompletableFuture<Long> successor = finish(present, response);
                    if (successor != null) {
                        start(successor);
                    }
                });
                return;
            }
            waiting = finish(present, response);
        }
    }

    /** Treats an exception at the start as a failed round; otherwise its callers would wait forever. */
    private CompletableFuture<Long> send() {
        try {
            return round.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Completes a round and promotes the next one. Returns it, or null if no caller is waiting. */
    private @Nullable CompletableFuture<Long> finish(
            CompletableFuture<Long> waiting, CompletableFuture<Long> response) {
        CompletableFuture<Long> successor;
        synchronized (this) {
            successor = next;
            running = successor;
            next = null;
        }
        var _ = response.whenComplete((index, failure) -> {
            if (failure != null) {
                waiting.completeExceptionally(failure);
            } else {
                waiting.complete(index);
            }
        });
        return successor;
    }
}
