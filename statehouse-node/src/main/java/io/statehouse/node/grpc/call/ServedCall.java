package io.statehouse.node.grpc.call;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.node.caller.Trace;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.FairShareLimiter;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A call from its arrival to its end. It takes a place from its caller's share when its request has come, and gives it back
 * when it is answered, fails or is cancelled, whichever is first.
 */
final class ServedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private static final Metadata.Key<String> TRACE =
            Metadata.Key.of("statehouse-trace", Metadata.ASCII_STRING_MARSHALLER);

    private final Count count;
    private final MethodType type;
    private final Trace trace;
    private final long arrivedNanos = System.nanoTime();
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.AWAITING_REQUEST);
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    /**
     * Guards what is sent: this node may end a call while its handler answers, and a call is for one thread at a time. A thread
     * that holds it must not wait for the monitor of {@link CallBytes}, which ends calls from within.
     */
    private final Object sending = new Object();
    /** Ended by this node after its handler had begun, who hears of it as of a call that was cancelled. */
    private volatile boolean isCutOff;

    private final @Nullable CallBytes bytes = CallBytes.current();

    /** Set before the call is handed on, as the number is. */
    private @Nullable Charge charge;

    private long awaitedNumber;

    // Only for the timer.
    private long movedNanos = arrivedNanos;
    private long movedBytes;

    private enum Phase {
        AWAITING_REQUEST,
        SERVED,
        /** Ended by this node before its handler heard of a request. */
        TURNED_AWAY
    }

    /** Counts what becomes of a call. */
    interface Count {
        /** An answer is sent. */
        default void onResponse() {}

        /** The call has ended; heard once. */
        default void ended(Status.Code code, long arrivedNanos) {}
    }

    /**
     * Who is charged, and for what.
     *
     * @param account of the caller
     * @param places where the call takes one
     * @param mayRefuseResponses whether nothing is lost when an answer is refused
     * @param awaited where the call waits for its request; null = the request comes with it
     */
    record Charge(
            String account,
            FairShareLimiter places,
            boolean mayRefuseResponses,
            @Nullable PendingRequests awaited) {}

    /** @param trace what the call is called in the logs; told to a caller whose call failed, but for {@link Trace#NONE} */
    ServedCall(ServerCall<Q, R> call, Trace trace, Count count) {
        super(call);
        this.type = call.getMethodDescriptor().getType();
        this.trace = trace;
        this.count = count;
    }

    /** The caller is known: what the call takes is charged to it. */
    void charge(Charge to) {
        charge = to;
        PendingRequests awaited = to.awaited();
        if (awaited != null) {
            awaitedNumber = awaited.nextNumber();
            awaited.add(awaitedNumber, this);
        }
        if (bytes != null) {
            bytes.chargeTo(to.account(), type == MethodType.BIDI_STREAMING, this::endForBytes);
        }
    }

    /** The listener of this call, which hands on what it hears while the call is served. */
    ServerCall.Listener<Q> listening(ServerCall.Listener<Q> handler) {
        return new ServedListener(handler);
    }

    /** Takes a place for the call, whose request has come; false when it was turned away, or its caller has gone. */
    boolean begin() {
        if (phase.get() != Phase.AWAITING_REQUEST) {
            return phase.get() == Phase.SERVED;
        }
        if (Context.current().isCancelled()) {
            return false;
        }
        Charge to = Objects.requireNonNull(charge);
        try {
            to.places().take(to.account(), 1);
        } catch (ServiceException refusal) {
            endUnlessBegun(refusal);
            return false;
        }
        if (!phase.compareAndSet(Phase.AWAITING_REQUEST, Phase.SERVED)) {
            to.places().release(to.account(), 1);
            return false;
        }
        leaveAwaited();
        return true;
    }

    /** Ends a call that waits for its request; any thread may ask for it. */
    void endUnlessBegun(ServiceException refusal) {
        if (phase.compareAndSet(Phase.AWAITING_REQUEST, Phase.TURNED_AWAY)) {
            close(refusal);
        }
    }

    /** Of a stream some requests may have been done, so its caller must not hear that nothing was. */
    private void endForBytes(ServiceException refusal) {
        endUnlessBegun(refusal);
        if (type == MethodType.BIDI_STREAMING && phase.get() == Phase.SERVED) {
            isCutOff = true;
            close(Status.UNAVAILABLE.withDescription(refusal.text()), new Metadata());
        }
    }

    String account() {
        return Objects.requireNonNull(charge).account();
    }

    boolean isTurnedAway() {
        return phase.get() == Phase.TURNED_AWAY;
    }

    /** Whether a whole request has come; it may still wait for its turn. */
    boolean hasRequest() {
        return bytes != null && bytes.hasRequest();
    }

    long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - arrivedNanos);
    }

    /** Whether too little of the request came in the time; a timer asks. */
    boolean isStalled(Duration time) {
        long now = System.nanoTime();
        if (now - movedNanos < time.toNanos()) {
            return false;
        }
        long received = bytes == null ? 0 : bytes.received();
        boolean isStalled = received - movedBytes < PendingRequests.PROGRESS_BYTES;
        movedNanos = now;
        movedBytes = received;
        return isStalled;
    }

    @Override
    public void sendMessage(R message) {
        if (isClosed.get()) {
            return;
        }
        if (bytes != null && message instanceof MessageLite response) {
            if (type != MethodType.UNARY && isReady()) {
                bytes.taken();
            }
            Charge to = charge;
            bytes.onResponding(response.getSerializedSize(), to != null && to.mayRefuseResponses());
        }
        count.onResponse();
        synchronized (sending) {
            if (!isClosed.get()) {
                super.sendMessage(message);
            }
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        synchronized (sending) {
            if (!isClosed.get()) {
                super.sendHeaders(headers);
            }
        }
    }

    void close(Throwable failure) {
        StatusRuntimeException refusal = StatusMapper.toStatus(failure);
        Metadata trailers = refusal.getTrailers();
        close(refusal.getStatus(), trailers == null ? new Metadata() : trailers);
    }

    /** The first end counts: the node may end a call at the same time as its handler. */
    @Override
    public void close(Status status, Metadata trailers) {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        end(status.getCode());
        if (!status.isOk() && !trace.equals(Trace.NONE)) {
            // A call that was sent on has come back with the other node's word for it, which is the same.
            trailers.discardAll(TRACE);
            trailers.put(TRACE, trace.id());
        }
        synchronized (sending) {
            super.close(status, trailers);
        }
    }

    private void end(Status.Code code) {
        if (!hasEnded.compareAndSet(false, true)) {
            return;
        }
        leaveAwaited();
        Charge to = charge;
        // A request that comes now finds the call over.
        if (!phase.compareAndSet(Phase.AWAITING_REQUEST, Phase.TURNED_AWAY) && !isTurnedAway() && to != null) {
            to.places().release(to.account(), 1);
        }
        if (bytes != null) {
            bytes.onResponse();
        }
        count.ended(code, arrivedNanos);
    }

    private void leaveAwaited() {
        PendingRequests awaited = charge == null ? null : charge.awaited();
        if (awaited != null) {
            awaited.remove(awaitedNumber);
        }
    }

    private final class ServedListener extends SimpleForwardingServerCallListener<Q> {
        private ServedListener(ServerCall.Listener<Q> handler) {
            super(handler);
        }

        /** Of a stream this begins the work; a single request has come only when its caller says that no other follows. */
        @Override
        public void onMessage(Q request) {
            boolean isOfMany = type == MethodType.BIDI_STREAMING;
            if (bytes != null && isOfMany) {
                bytes.handedOver();
            }
            if (isOfMany ? begin() : !isTurnedAway()) {
                super.onMessage(request);
            }
        }

        @Override
        public void onHalfClose() {
            if (begin()) {
                super.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            if (bytes != null && type != MethodType.UNARY) {
                bytes.taken();
            }
            if (!isTurnedAway()) {
                super.onReady();
            }
        }

        @Override
        public void onCancel() {
            end(Status.Code.CANCELLED);
            super.onCancel();
        }

        /** A call whose request could not be read ends without its handler. */
        @Override
        public void onComplete() {
            end(Status.Code.INVALID_ARGUMENT);
            if (isTurnedAway() || isCutOff) {
                // What the handler keeps for the call is not needed any more.
                super.onCancel();
            } else {
                super.onComplete();
            }
        }
    }
}
