package io.statehouse.client;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream to one endpoint that carries many requests of one kind.
 *
 * <p>Invariants: the listener of each accepted request is notified exactly once, and a request that is in flight when
 * the stream ends has an unknown outcome.
 */
final class MultiplexedStream<Q extends MessageLite, R, S, A> implements ClientResponseObserver<S, A> {
    /** The server's limit on outstanding requests per stream. Further requests use unary calls. */
    static final int IN_FLIGHT_MAX = 4_096;

    /** Larger requests use unary calls, because writing one would block all other requests. */
    static final int REQUEST_BYTES_MAX = 64 << 10;

    /** Time to avoid streaming to a node that does not implement it. The node may be upgraded meanwhile. */
    static final Duration UNKNOWN_FOR = Duration.ofMinutes(1);

    /** Time to use unary calls after an oversized message broke the stream, so that only its request is refused. */
    static final Duration TOO_LARGE_FOR = Duration.ofSeconds(1);

    /** Responses are requested in batches of this size, because each request wakes the connection's thread. */
    private static final int RESPONSES_PER_REQUEST = IN_FLIGHT_MAX / 4;

    /** A stream that is idle for this long is closed. */
    static final Duration IDLE_MAX = Duration.ofSeconds(10);

    private final StreamKind<Q, R, S, A> kind;
    private final Executor callbacks;
    private final Consumer<Duration> onUnsupported;
    private final SendTracker sending = new SendTracker();
    private final StreamObserver<S> requests;
    private @Nullable ClientCallStreamObserver<S> call;

    /** Responses received since more were last requested. Needs no lock, because responses arrive serially. */
    private int responsesTaken;

    // Guarded by this.
    private final Map<Long, Waiting<R>> waiting = new LinkedHashMap<>();
    private long lastNumber;
    private long usedNanos = System.nanoTime();

    /** Lower bound on the deadlines of the waiting requests; guarded by this. */
    private long dueNanos = usedNanos;

    /** Written only while holding the lock on this. */
    private volatile boolean isBroken;

    /** Whether any response has arrived, which shows that the node accepted the stream. */
    private volatile boolean isResponding;

    /** An accepted request that has no response yet. */
    private record Waiting<R>(UnaryCall.ResponseListener<R> listener, long deadlineNanos, Duration time) {}

    /**
     * Opens the stream.
     *
     * @param callbacks runs the listeners, so that one that blocks does not delay other responses; must not reject
     *     tasks
     * @param onUnsupported receives the time for which requests to this endpoint should use unary calls instead
     */
    MultiplexedStream(
            StreamKind<Q, R, S, A> kind, Channel channel, Executor callbacks, Consumer<Duration> onUnsupported) {
        this.kind = kind;
        this.callbacks = callbacks;
        this.onUnsupported = onUnsupported;
        // Other callers share the stream, so it must not be canceled with the context of its first user.
        Context users = Context.ROOT.attach();
        try {
            this.requests = ClientCalls.asyncBidiStreamingCall(
                    // A direct executor is safe: response handling is either short or passed to the callback threads.
                    channel.newCall(
                            kind.method(),
                            CallOptions.DEFAULT.withStreamTracerFactory(sending).withExecutor(Runnable::run)),
                    this);
        } finally {
            Context.ROOT.detach(users);
        }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<S> call) {
        call.disableAutoRequestWithInitial(IN_FLIGHT_MAX);
        this.call = call;
    }

    /**
     * Sends a request. Returns false, without notifying the listener, if the request is too large or the stream is full
     * or broken.
     */
    synchronized boolean take(Q request, Duration time, UnaryCall.ResponseListener<R> listener) {
        if (isBroken || waiting.size() >= IN_FLIGHT_MAX || request.getSerializedSize() > REQUEST_BYTES_MAX) {
            return false;
        }
        lastNumber++;
        usedNanos = System.nanoTime();
        long deadlineNanos = usedNanos + time.toNanos();
        if (waiting.isEmpty() || deadlineNanos - dueNanos < 0) {
            dueNanos = deadlineNanos;
        }
        waiting.put(lastNumber, new Waiting<>(listener, deadlineNanos, time));
        try {
            int timeoutMillis = (int) Math.min(Integer.MAX_VALUE, Math.max(1, time.toMillis()));
            requests.onNext(kind.request().encode(lastNumber, request, timeoutMillis));
            return true;
        } catch (IllegalStateException e) {
            // The stream had already ended, so the request was not sent.
            isBroken = true;
            boolean hasReceived = waiting.remove(lastNumber) == null;
            return hasReceived;
        }
    }

    @Override
    public void onNext(A result) {
        isResponding = true;
        responsesTaken++;
        if (responsesTaken == RESPONSES_PER_REQUEST) {
            responsesTaken = 0;
            Objects.requireNonNull(call).request(RESPONSES_PER_REQUEST);
        }
        Waiting<R> received;
        synchronized (this) {
            received = waiting.remove(kind.number().applyAsLong(result));
        }
        if (received == null) {
            return;
        }
        R response = kind.response().decode(result);
        if (response == null) {
            callbacks.execute(() ->
                    received.listener().failed(AttemptFailure.of(kind.error().apply(result))));
        } else if (received.listener().isAwaited()) {
            received.listener().onResponse(response);
        } else {
            callbacks.execute(() -> received.listener().onResponse(response));
        }
    }

    @Override
    public void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        AttemptFailure refusal = AttemptFailure.ofRejectedCall(status, Status.trailersFromThrowable(failure));
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            onUnsupported.accept(UNKNOWN_FOR);
            // The node has not processed any of the requests.
            breakWith(AttemptFailure.of(
                    Status.UNAVAILABLE.withDescription("this node does not support streaming " + kind.name()),
                    null,
                    false));
        } else if (refusal != null && !isResponding) {
            breakWith(refusal);
        } else {
            if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                onUnsupported.accept(TOO_LARGE_FOR);
            }
            breakWith(AttemptFailure.of(unavailable(status), null, sending.isSent()));
        }
    }

    /** Maps any status to UNAVAILABLE, so that the requests of a failed stream are retried. */
    private static Status unavailable(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE
                ? status
                : Status.UNAVAILABLE
                        .withDescription(AttemptFailure.describe(status))
                        .withCause(status.getCause());
    }

    @Override
    public void onCompleted() {
        breakWith(AttemptFailure.of(
                Status.UNAVAILABLE.withDescription("the node closed its stream of " + kind.name()), null, true));
    }

    private void breakWith(AttemptFailure verdict) {
        List<Waiting<R>> lost;
        synchronized (this) {
            isBroken = true;
            lost = new ArrayList<>(waiting.values());
            waiting.clear();
        }
        lost.forEach(request -> callbacks.execute(() -> request.listener().failed(verdict)));
    }

    /** Fails the requests whose deadline has passed. */
    void expire(long nowNanos) {
        List<Waiting<R>> late = new ArrayList<>();
        synchronized (this) {
            if (nowNanos - dueNanos < 0) {
                return;
            }
            long nanosLeft = Long.MAX_VALUE;
            for (Iterator<Waiting<R>> each = waiting.values().iterator(); each.hasNext(); ) {
                Waiting<R> request = each.next();
                if (nowNanos - request.deadlineNanos() >= 0) {
                    each.remove();
                    late.add(request);
                } else {
                    nanosLeft = Math.min(nanosLeft, request.deadlineNanos() - nowNanos);
                }
            }
            dueNanos = nowNanos + nanosLeft;
        }
        late.forEach(request ->
                callbacks.execute(() -> request.listener().failed(AttemptFailure.unanswered(request.time()))));
    }

    /** Closes the stream if it has been idle for too long, and returns whether it has ended. */
    synchronized boolean endIfIdle(long nowNanos) {
        if (!isBroken && waiting.isEmpty() && nowNanos - usedNanos > IDLE_MAX.toNanos()) {
            isBroken = true;
            requests.onCompleted();
        }
        return isBroken;
    }

    boolean isBroken() {
        return isBroken;
    }
}
