package io.statehouse.raft.read;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One round at a time for all waiting callers; one that comes during a round waits for the next.
 *
 * <p>So the answer of a round is never older than the request of any caller that gets it.
 */
final class SharedRounds {
    private final Supplier<CompletableFuture<Long>> round;

    /** Guarded by this, as is the next: the next exists only while one runs. */
    private @Nullable CompletableFuture<Long> running;

    private @Nullable CompletableFuture<Long> next;

    /** The round must end, with an answer or a failure, in bounded time. */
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

    /** Runs rounds until one takes its time. Not by recursion: rounds that end at once may be many, one after another. */
    private void start(CompletableFuture<Long> first) {
        CompletableFuture<Long> waiting = first;
        while (waiting != null) {
            CompletableFuture<Long> present = waiting;
            CompletableFuture<Long> response = send();
            if (!response.isDone()) {
                var unused = response.whenComplete((index, failure) -> {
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

    /** A round that cannot start counts as failed; otherwise its callers would wait for ever. */
    private CompletableFuture<Long> send() {
        try {
            return round.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ends a round, makes the next one the one that runs, and returns it; null when no caller waits for one. */
    private @Nullable CompletableFuture<Long> finish(
            CompletableFuture<Long> waiting, CompletableFuture<Long> response) {
        CompletableFuture<Long> successor;
        synchronized (this) {
            successor = next;
            running = successor;
            next = null;
        }
        var unused = response.whenComplete((index, failure) -> {
            if (failure != null) {
                waiting.completeExceptionally(failure);
            } else {
                waiting.complete(index);
            }
        });
        return successor;
    }
}
