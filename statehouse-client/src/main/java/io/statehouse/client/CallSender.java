package io.statehouse.client;

import io.grpc.MethodDescriptor;
import io.statehouse.proto.v1.CommitBulkRequest;
import io.statehouse.proto.v1.CommitRequest;
import io.statehouse.proto.v1.CommitResponse;
import io.statehouse.proto.v1.GetStateRequest;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests with the timeouts of the client's options, and waits for responses.
 *
 * @param timeline the number of the timeline that requests address; 0 for main
 * @param isAwaited whether the futures of commits and gets are only passed to {@link #await}, so that no callback
 *     thread has to be woken to complete them
 */
record CallSender(Failover failover, ClientOptions options, int timeline, boolean isAwaited) {
    CallSender(Failover failover, ClientOptions options) {
        this(failover, options, 0, false);
    }

    /** Returns a copy with other options, on the same timeline. */
    CallSender with(ClientOptions changed) {
        if (timeline != 0 && !changed.namespace().equals(options.namespace())) {
            throw new IllegalStateException("a timeline belongs to one namespace; use a client on the main timeline");
        }
        return new CallSender(failover, changed, timeline, isAwaited);
    }

    /** Returns a copy for another timeline; 0 is main. */
    CallSender onTimeline(int number) {
        return new CallSender(failover, options, number, isAwaited);
    }

    CallSender awaited() {
        return new CallSender(failover, options, timeline, true);
    }

    /** Sets the timeline in a request, or throws if the request supports only main. */
    <Q> Q placed(Q request) {
        return TimelineField.put(request, RunHooks.timeline(this));
    }

    /** Sends a read: to the likely leader if it is linearizable, which saves a hop, and to any node otherwise. */
    <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request, Read how) {
        return start(UnaryCall.of(method, placed(request), UnaryCall.Repeating.READ, routeOf(how)));
    }

    /** Sends a read-only request to the endpoint {@code only}, or to the likely leader if that is null. */
    <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, @Nullable NodeAddress only) {
        return start(UnaryCall.of(method, placed(request), UnaryCall.Repeating.READ, UnaryCall.Route.LIKELY_LEADER)
                .onlyTo(only));
    }

    /** Commits under a transaction id, on a multiplexed stream if commits are frequent or concurrent. */
    CompletableFuture<CommitResponse> commit(CommitRequest request, String transactionId) {
        return start(keyed(StatehouseServiceGrpc.getCommitMethod(), request, transactionId)
                .by(failover.commits(), isAwaited));
    }

    /** Reads one key. A linearizable read uses a multiplexed stream if reads are frequent or concurrent. */
    CompletableFuture<GetStateResponse> get(GetStateRequest request, Read how) {
        var call = UnaryCall.of(
                StatehouseServiceGrpc.getGetStateMethod(), placed(request), UnaryCall.Repeating.READ, routeOf(how));
        boolean mayGoTogether = how.equals(Read.linearizable());
        return start(mayGoTogether ? call.by(failover.reads(), isAwaited) : call);
    }

    /** Sends a write that the server deduplicates by its transaction id. */
    <Q, R> CompletableFuture<R> write(MethodDescriptor<Q, R> method, Q request, String transactionId) {
        return start(keyed(method, request, transactionId));
    }

    /** Sends a {@link #write} that the server may block for up to {@code wait} until a resource is free. */
    <Q, R> CompletableFuture<R> writeWaiting(
            MethodDescriptor<Q, R> method, Q request, String transactionId, Duration wait) {
        return startWaiting(keyed(method, request, transactionId), wait);
    }

    /** Sends a {@link #write} that refers to parts, and uploads them if the server reports them missing. */
    <Q, R> CompletableFuture<R> writeWithParts(
            MethodDescriptor<Q, R> method, Q request, String transactionId, UnaryCall.MissingPartsUpload upload) {
        return startWaiting(keyed(method, request, transactionId).withUpload(upload), LargeValues.CHECKED_WITHIN);
    }

    /** Commits a transaction that is uploaded as parts when the server reports them missing. */
    CompletableFuture<CommitResponse> commitBulk(CommitBulkRequest request, UnaryCall.MissingPartsUpload upload) {
        var call = keyed(LargeValueServiceGrpc.getCommitBulkMethod(), request, request.getTxnId());
        // It may wait for other bulk commits, so a single attempt gets the whole call timeout.
        return startWaiting(call.withUpload(upload), options.callTimeout());
    }

    private <Q, R> UnaryCall<Q, R> keyed(MethodDescriptor<Q, R> method, Q request, String transactionId) {
        return UnaryCall.of(method, placed(request), UnaryCall.Repeating.KEYED, UnaryCall.Route.LEADER)
                .named(transactionId);
    }

    private <Q, R> CompletableFuture<R> startWaiting(UnaryCall<Q, R> call, Duration wait) {
        Duration attemptTimeout = options.tryTimeout().plus(wait);
        Duration tryTimeout =
                attemptTimeout.compareTo(options.callTimeout()) < 0 ? attemptTimeout : options.callTimeout();
        return failover.start(call, options.callTimeout(), tryTimeout);
    }

    /** Sends an idempotent request to the leader, which may hold it for the whole call timeout. */
    <Q, R> CompletableFuture<R> longPoll(MethodDescriptor<Q, R> method, Q request) {
        var call = UnaryCall.of(method, placed(request), UnaryCall.Repeating.READ, UnaryCall.Route.LEADER);
        return startWaiting(call, options.callTimeout());
    }

    /** Sends a write that has no transaction id. */
    <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request, boolean atMostOnce) {
        var repeating = atMostOnce ? UnaryCall.Repeating.ONCE : UnaryCall.Repeating.READ;
        return start(UnaryCall.of(method, placed(request), repeating, UnaryCall.Route.LEADER));
    }

    private <Q, R> CompletableFuture<R> start(UnaryCall<Q, R> call) {
        return failover.start(call, options.callTimeout(), options.tryTimeout());
    }

    /**
     * Maps a response. Unlike with {@code thenApply}, canceling the result cancels the call, and failures are not
     * wrapped.
     */
    static <A, B> CompletableFuture<B> map(CompletableFuture<A> response, Function<A, B> form) {
        var mapped = new Mapped<B>(response);
        var unusedForm = response.whenComplete((value, failure) -> {
            if (failure != null) {
                mapped.completeExceptionally(failure);
                return;
            }
            try {
                mapped.complete(form.apply(value));
            } catch (RuntimeException e) {
                mapped.completeExceptionally(e);
            }
        });
        return mapped;
    }

    /** Maps a response like {@link #map}, with a conversion that makes further calls. */
    static <A, B> CompletableFuture<B> compose(CompletableFuture<A> response, Function<A, CompletableFuture<B>> next) {
        var composed = new Mapped<B>(response);
        var _ = response.thenCompose(next).whenComplete((value, failure) -> {
            if (failure == null) {
                composed.complete(value);
            } else {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
                composed.completeExceptionally(cause == null ? failure : cause);
            }
        });
        return composed;
    }

    /** Propagates cancellation to the source future. A callback would allocate one more future per call. */
    private static final class Mapped<B> extends CompletableFuture<B> {
        private final CompletableFuture<?> origin;

        private Mapped(CompletableFuture<?> origin) {
            this.origin = origin;
        }

        @Override
        public boolean cancel(boolean mayInterrupt) {
            boolean isCancelled = super.cancel(mayInterrupt);
            if (isCancelled) {
                origin.cancel(mayInterrupt);
            }
            return isCancelled;
        }
    }

    static UnaryCall.Route routeOf(Read how) {
        return how.freshness() == Read.Freshness.LINEARIZABLE ? UnaryCall.Route.LIKELY_LEADER : UnaryCall.Route.ANYONE;
    }

    /** Waits for the response to a read-only call. */
    <T> T await(CompletableFuture<T> response) {
        return await(response, null);
    }

    /** Waits for a response. An interrupt leaves the outcome of a write unknown. */
    <T> T await(CompletableFuture<T> response, @Nullable String transactionId) {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw rethrown(e.getCause());
        } catch (InterruptedException e) {
            response.cancel(true);
            Thread.currentThread().interrupt();
            if (transactionId == null) {
                throw new StatehouseException.Unavailable("interrupted while waiting for a response", e);
            }
            throw new StatehouseException.OutcomeUnknown(transactionId, "interrupted while waiting for a response", e);
        }
    }

    // The exception was created on another thread, so attach the caller's stack trace, which is more useful.
    private static RuntimeException rethrown(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof StatehouseException known) {
            known.addSuppressed(new CallSite());
            return known;
        }
        return new IllegalStateException("a call failed with an unexpected exception", cause);
    }

    private static final class CallSite extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CallSite() {
            super("awaited here");
        }
    }
}
