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
 * Sends requests with the timeouts of the client's options, and waits for answers.
 *
 * @param timeline the number of the timeline that all requests are about; 0 = main
 * @param isAwaited whether only {@link #await} sees the futures of commits and gets, which spares waking a thread for callbacks
 */
record CallSender(Failover failover, ClientOptions options, int timeline, boolean isAwaited) {
    CallSender(Failover failover, ClientOptions options) {
        this(failover, options, 0, false);
    }

    /** The same with other options, on the same timeline. */
    CallSender with(ClientOptions changed) {
        if (timeline != 0 && !changed.namespace().equals(options.namespace())) {
            throw new IllegalStateException("a timeline belongs to one namespace; use a client on the main timeline");
        }
        return new CallSender(failover, changed, timeline, isAwaited);
    }

    /** The same on another timeline; 0 = main. */
    CallSender onTimeline(int number) {
        return new CallSender(failover, options, number, isAwaited);
    }

    CallSender awaited() {
        return new CallSender(failover, options, timeline, true);
    }

    /** A request as one about the timeline; refused where it cannot be. */
    <Q> Q placed(Q request) {
        return TimelineField.put(request, RunHooks.timeline(this));
    }

    /** Asks something as fresh as {@code how} says: the leader where that saves a hop, anyone otherwise. */
    <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request, Read how) {
        return start(UnaryCall.of(method, placed(request), UnaryCall.Repeating.READ, routeOf(how)));
    }

    /** Asks something of one endpoint, or of the likely leader. */
    <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, @Nullable NodeAddress only) {
        return start(UnaryCall.of(method, placed(request), UnaryCall.Repeating.READ, UnaryCall.Route.LIKELY_LEADER)
                .onlyTo(only));
    }

    /** Commits under a transaction id, with others that are under way where there are some. */
    CompletableFuture<CommitResponse> commit(CommitRequest request, String transactionId) {
        return start(keyed(StatehouseServiceGrpc.getCommitMethod(), request, transactionId)
                .by(failover.commits(), isAwaited));
    }

    /** Reads one key, with others that are under way where there are some. */
    CompletableFuture<GetStateResponse> get(GetStateRequest request, Read how) {
        var call = UnaryCall.of(
                StatehouseServiceGrpc.getGetStateMethod(), placed(request), UnaryCall.Repeating.READ, routeOf(how));
        boolean mayGoTogether = how.equals(Read.linearizable());
        return start(mayGoTogether ? call.by(failover.reads(), isAwaited) : call);
    }

    /** Changes something under a transaction id. */
    <Q, R> CompletableFuture<R> write(MethodDescriptor<Q, R> method, Q request, String transactionId) {
        return start(keyed(method, request, transactionId));
    }

    /** As {@link #write}, of a call that the server holds back for so long while what it asks for is taken. */
    <Q, R> CompletableFuture<R> writeWaiting(
            MethodDescriptor<Q, R> method, Q request, String transactionId, Duration wait) {
        return startWaiting(keyed(method, request, transactionId), wait);
    }

    /** As {@link #write}, for a request that names parts, which the server checks first and may lack. */
    <Q, R> CompletableFuture<R> writeMending(
            MethodDescriptor<Q, R> method, Q request, String transactionId, UnaryCall.Mending upload) {
        return startWaiting(keyed(method, request, transactionId).withUpload(upload), LargeValues.CHECKED_WITHIN);
    }

    /** Commits a transaction that is uploaded as parts when the server reports them missing. */
    CompletableFuture<CommitResponse> commitBulk(CommitBulkRequest request, UnaryCall.Mending upload) {
        var call = keyed(LargeValueServiceGrpc.getCommitBulkMethod(), request, request.getTxnId());
        // It may wait for other bulk commits, so one attempt gets all the time of the call.
        return startWaiting(call.withUpload(upload), options.callTimeout());
    }

    private <Q, R> UnaryCall<Q, R> keyed(MethodDescriptor<Q, R> method, Q request, String transactionId) {
        return UnaryCall.of(method, placed(request), UnaryCall.Repeating.KEYED, UnaryCall.Route.LEADER)
                .named(transactionId);
    }

    private <Q, R> CompletableFuture<R> startWaiting(UnaryCall<Q, R> call, Duration wait) {
        Duration patient = options.tryTimeout().plus(wait);
        Duration tryTimeout = patient.compareTo(options.callTimeout()) < 0 ? patient : options.callTimeout();
        return failover.start(call, options.callTimeout(), tryTimeout);
    }

    /** Changes something that has no transaction id. */
    <Q, R> CompletableFuture<R> change(MethodDescriptor<Q, R> method, Q request, boolean atMostOnce) {
        var repeating = atMostOnce ? UnaryCall.Repeating.ONCE : UnaryCall.Repeating.READ;
        return start(UnaryCall.of(method, placed(request), repeating, UnaryCall.Route.LEADER));
    }

    private <Q, R> CompletableFuture<R> start(UnaryCall<Q, R> call) {
        return failover.start(call, options.callTimeout(), options.tryTimeout());
    }

    /** The answer in another form. Unlike {@code thenApply}: cancelling it ends the call, and failures stay unwrapped. */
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

    /** As {@link #map}, for a conversion that makes further calls. */
    static <A, B> CompletableFuture<B> compose(CompletableFuture<A> response, Function<A, CompletableFuture<B>> next) {
        var composed = new Mapped<B>(response);
        var unused = response.thenCompose(next).whenComplete((value, failure) -> {
            if (failure == null) {
                composed.complete(value);
            } else {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
                composed.completeExceptionally(cause == null ? failure : cause);
            }
        });
        return composed;
    }

    /** Hands its own cancellation on. A callback would do so too, and cost every call a future. */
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

    /** Waits for an answer that changes nothing. */
    <T> T await(CompletableFuture<T> response) {
        return await(response, null);
    }

    /** Waits for an answer; an interrupted wait leaves a write in doubt. */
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

    // The stack of the caller is worth more than that of the thread which heard the answer; both are kept.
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
