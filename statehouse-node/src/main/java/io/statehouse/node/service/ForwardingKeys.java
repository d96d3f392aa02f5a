package io.statehouse.node.service;

import io.statehouse.node.error.ErrorKind;
import io.statehouse.node.failure.Failures;
import io.statehouse.raft.Member;
import io.statehouse.raft.ReplicatedLog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Caches the leader's {@link ReplicatedLog#readForwardingKey forwarding key}. */
final class ForwardingKeys {
    private final Function<Member, CompletableFuture<Long>> fetch;
    private final AtomicReference<@Nullable Cached> cached = new AtomicReference<>();

    private record Cached(Member leader, CompletableFuture<Long> key) {}

    ForwardingKeys(Function<Member, CompletableFuture<Long>> fetch) {
        this.fetch = fetch;
    }

    /** Sends a request with the leader's key. A leader that has restarted rejects its old key as NOT_READY, which drops it here. */
    <T> CompletableFuture<T> send(Member leader, Function<Long, CompletableFuture<T>> request) {
        Cached used = keyOf(leader);
        return used.key().thenCompose(request).whenComplete((response, failure) -> {
            if (failure != null && Failures.of(failure).kind() == ErrorKind.NOT_READY) {
                cached.compareAndSet(used, null);
            }
        });
    }

    private Cached keyOf(Member leader) {
        Cached known = cached.get();
        if (known != null && known.leader().equals(leader) && !known.key().isCompletedExceptionally()) {
            return known;
        }
        Cached fetched = new Cached(leader, fetch.apply(leader));
        cached.set(fetched);
        return fetched;
    }
}
