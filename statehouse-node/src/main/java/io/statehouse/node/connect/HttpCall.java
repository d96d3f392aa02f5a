package io.statehouse.node.connect;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.StatusMapper;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Adapts an HTTP request to the ServerCall that gRPC services and interceptors expect. */
final class HttpCall<Q, R> extends ServerCall<Q, R> implements HttpResponder.Listener {
    private static final String LATE = "the call did not finish within its Connect-Timeout-Ms";

    private final ServerMethodDefinition<Q, R> served;
    private final HttpResponder responder;
    private final ServerStreamTracer bytes;
    private final Context.CancellableContext context;
    private final Executor executor;

    /** Serializes the listener's callbacks. */
    private final ReentrantLock turn = new ReentrantLock();

    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile boolean isCancelled;
    private volatile boolean hasRequest;
    private Attributes attributes = Attributes.EMPTY;
    private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};

    /**
     * Creates the call.
     *
     * @param executor runs the listener's callbacks, and must allow blocking
     */
    HttpCall(
            ServerMethodDefinition<Q, R> served,
            HttpResponder responder,
            ServerStreamTracer bytes,
            Context.CancellableContext context,
            Executor executor) {
        this.served = served;
        this.responder = responder;
        this.bytes = bytes;
        this.context = context;
        this.executor = executor;
        responder.notifyListener(this);
    }

    /** Runs the interceptors, before any of the request body is read. */
    void begin(SocketAddress from, Metadata headers) {
        attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, from)
                .build();
        inTurn(() -> listener = served.getServerCallHandler().startCall(this, headers));
    }

    /** Returns the prototype of the request message, the same one that gRPC parses with. */
    Message prototype() {
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Q>)
                served.getMethodDescriptor().getRequestMarshaller();
        return (Message) Objects.requireNonNull(marshaller.getMessagePrototype());
    }

    @SuppressWarnings("unchecked") // the request was parsed with the method's prototype
    void take(Message request) {
        hasRequest = true;
        inTurn(() -> {
            listener.onMessage((Q) request);
            listener.onHalfClose();
            listener.onReady();
        });
    }

    private void inTurn(Runnable event) {
        turn.lock();
        try {
            context.run(event);
        } catch (RuntimeException | Error e) {
            refuse(e);
        } finally {
            turn.unlock();
        }
    }

    /** Closes the call with an error, bypassing its handler. */
    void refuse(Throwable failure) {
        StatusRuntimeException refusal =
                failure instanceof StatusRuntimeException status ? status : StatusMapper.toStatus(failure);
        close(refusal.getStatus(), trailers(refusal));
    }

    private static Metadata trailers(StatusRuntimeException failure) {
        Metadata trailers = failure.getTrailers();
        return trailers == null ? new Metadata() : trailers;
    }

    /** Ends the call at its deadline, unless it was answered before. */
    void endLate() {
        isCancelled = !isClosed.get();
        if (mayBeApplied()) {
            ServiceException unknownOutcome = Refusals.outcomeUnknown(LATE);
            close(
                    Status.DEADLINE_EXCEEDED.withDescription(unknownOutcome.text()),
                    trailers(StatusMapper.toStatus(unknownOutcome)));
        } else {
            close(Status.DEADLINE_EXCEEDED.withDescription(LATE), new Metadata());
        }
    }

    private boolean mayBeApplied() {
        MethodDescriptor<Q, R> method = served.getMethodDescriptor();
        return hasRequest && method.getType() == MethodType.UNARY && !ConnectCalls.hasNoSideEffects(method);
    }

    /** Handles a lost connection. Returns false if a response is already being written; that write detects the loss. */
    boolean lose(Throwable loss) {
        boolean isFirst = isClosed.compareAndSet(false, true);
        if (isFirst) {
            over(loss);
        }
        return isFirst;
    }

    boolean isClosed() {
        return isClosed.get();
    }

    @Override
    public void ready() {
        executor.execute(() -> inTurn(() -> listener.onReady()));
    }

    @Override
    public void over(@Nullable Throwable loss) {
        executor.execute(() -> {
            if (loss != null) {
                isCancelled = true;
            }
            isClosed.set(true);
            context.cancel(loss);
            inTurn(() -> {
                if (isCancelled) {
                    listener.onCancel();
                } else {
                    listener.onComplete();
                }
            });
            bytes.streamClosed(isCancelled ? Status.CANCELLED : Status.OK);
        });
    }

    @Override
    public void request(int count) {
        // There is only one request, and it is delivered when it arrives.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        if (!isClosed.get()) {
            responder.head(headers);
        }
    }

    @Override
    public void sendMessage(R message) {
        if (isClosed.get()) {
            return;
        }
        try {
            responder.message((Message) message);
        } catch (RuntimeException e) {
            // The sender may be an unobserved future.
            refuse(e);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (isClosed.compareAndSet(false, true)) {
            responder.end(status, trailers);
        }
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public boolean isReady() {
        return responder.isReady();
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return served.getMethodDescriptor();
    }
}
