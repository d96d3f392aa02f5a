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
 * <p>What must hold: each request taken is heard of once; one that was sent when the call ends is in doubt.
 */
final class MultiplexedStream<Q extends MessageLite, R, S, A> implements ClientResponseObserver<S, A> {
    /** As many as the server takes ahead of its answers; those beyond go by calls of their own. */
    static final int IN_FLIGHT_MAX = 4_096;

    /** Larger requests go by calls of their own: writing one would block all other requests. */
    static final int REQUEST_BYTES_MAX = 64 << 10;

    /** A node that does not know the call may be another release by then. */
    static final Duration UNKNOWN_FOR = Duration.ofMinutes(1);

    /** Time for a request or an answer that is too large to be refused by itself. */
    static final Duration TOO_LARGE_FOR = Duration.ofSeconds(1);

    /** Answers are asked for ahead, so many at once: to ask for each wakes the thread of the connection. */
    private static final int RESPONSES_PER_REQUEST = IN_FLIGHT_MAX / 4;

    /** A call over which nothing went for so long is ended. */
    static final Duration IDLE_MAX = Duration.ofSeconds(10);

    private final StreamKind<Q, R, S, A> kind;
    private final Executor callbacks;
    private final Consumer<Duration> onUnfit;
    private final SendTracker sending = new SendTracker();
    private final StreamObserver<S> requests;
    private @Nullable ClientCallStreamObserver<S> call;

    /** Answers since more were asked for; answers come one after another. */
    private int responsesTaken;

    // Guarded by this.
    private final Map<Long, Waiting<R>> waiting = new LinkedHashMap<>();
    private long lastNumber;
    private long usedNanos = System.nanoTime();

    /** No request that waits is to be ended before; guarded by this. */
    private long dueNanos = usedNanos;

    /** Changed under the lock of this. */
    private volatile boolean isBroken;

    /** Something was answered, so the call was not refused. */
    private volatile boolean isResponding;

    /** A request that was taken and not heard of. */
    private record Waiting<R>(UnaryCall.ResponseListener<R> listener, long deadlineNanos, Duration time) {}

    /**
     * @param callbacks runs what follows an answer, so that a callback which blocks does not keep the others from theirs; it
     *     must refuse nothing
     * @param onUnfit for so long requests had better go to the endpoint by calls of their own
     */
    MultiplexedStream(StreamKind<Q, R, S, A> kind, Channel channel, Executor callbacks, Consumer<Duration> onUnfit) {
        this.kind = kind;
        this.callbacks = callbacks;
        this.onUnfit = onUnfit;
        // Others will share the call, so it must not end with whatever call its first user is in.
        Context users = Context.ROOT.attach();
        try {
            this.requests = ClientCalls.asyncBidiStreamingCall(
                    // What follows an answer is short, or has threads of its own.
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

    /** Sends a request; false = it is too large, or this is full or broken, and the hearer hears nothing. */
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
            // The call has ended and says so only now: this one was not sent.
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
            onUnfit.accept(UNKNOWN_FOR);
            // The node has not processed any of the requests.
            breakWith(AttemptFailure.of(
                    Status.UNAVAILABLE.withDescription("this node does not support streaming " + kind.name()),
                    null,
                    false));
        } else if (refusal != null && !isResponding) {
            breakWith(refusal);
        } else {
            if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                onUnfit.accept(TOO_LARGE_FOR);
            }
            breakWith(AttemptFailure.of(unavailable(status), null, sending.isSent()));
        }
    }

    /** Whatever has ended the call, each request in it may be tried again. */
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

    /** Ends the wait of requests whose time is over. */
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

    /** Ends the call if nothing went over it for long; whether it has ended. */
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
