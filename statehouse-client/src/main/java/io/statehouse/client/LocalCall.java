package io.statehouse.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer.StreamInfo;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import io.statehouse.proto.local.LocalServices;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A direct call to a node in this JVM, without a transport. The handler receives the request immediately on the
 * caller's thread, and the response is delivered when the handler closes the call.
 */
final class LocalCall<Q, R> extends ClientCall<Q, R> {
    private static final Attributes HERE = Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InProcessSocketAddress("this JVM"))
            .build();

    private final LocalCalls calls;
    private final LocalServices services;
    private final ServerMethodDefinition<Q, R> method;
    private final CallOptions options;
    private final Context callersContext = Context.current();
    private final Context.CancellableContext context;
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private Listener<R> caller = new Listener<>() {};
    private ServerCall.Listener<Q> handler = new ServerCall.Listener<>() {};

    /** The options must specify an executor, which delivers the response to the caller. */
    LocalCall(LocalCalls calls, LocalServices services, ServerMethodDefinition<Q, R> method, CallOptions options) {
        this.calls = calls;
        this.services = services;
        this.method = method;
        this.options = options;
        Deadline deadline = options.getDeadline();
        this.context =
                deadline == null ? Context.ROOT.withCancellation() : Context.ROOT.withDeadline(deadline, calls.timer());
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        caller = listener;
        if (!services.began(context)) {
            hasEnded.set(true);
            context.cancel(null);
            deliver(Status.UNAVAILABLE.withDescription("the node is stopping"), new Metadata(), null);
            return;
        }
        StreamInfo info = StreamInfo.newBuilder().setCallOptions(options).build();
        options.getStreamTracerFactories()
                .forEach(tracers -> tracers.newClientStreamTracer(info, headers).streamCreated(HERE, headers));
        handle(() -> handler = method.getServerCallHandler().startCall(new ResponseCall(), headers));
    }

    @Override
    public void sendMessage(Q message) {
        handle(() -> handler.onMessage(message));
    }

    @Override
    public void halfClose() {
        handle(() -> handler.onHalfClose());
        if (!hasEnded.get()) {
            calls.waits(this);
            // The listener runs immediately if the context is already canceled, and otherwise when the call ends.
            context.addListener(this::cancelled, Runnable::run);
        }
    }

    private void handle(Runnable step) {
        Context before = context.attach();
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            abort(Status.UNKNOWN.withDescription("the handler failed: " + e));
        } finally {
            context.detach(before);
        }
    }

    private void cancelled(Context ended) {
        calls.ended(this);
        Throwable cause = ended.cancellationCause();
        if (cause instanceof TimeoutException) {
            abort(Status.DEADLINE_EXCEEDED.withDescription("timed out waiting for a response"));
        } else if (cause != null) {
            abort(Status.UNAVAILABLE.withDescription(cause.getMessage()));
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        abort(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    private void abort(Status status) {
        if (end(status, new Metadata(), null)) {
            handle(() -> handler.onCancel());
        }
    }

    private boolean end(Status status, Metadata trailers, @Nullable R response) {
        if (!hasEnded.compareAndSet(false, true)) {
            return false;
        }
        context.cancel(null);
        services.ended(context);
        deliver(status, trailers, response);
        return true;
    }

    private void deliver(Status status, Metadata trailers, @Nullable R response) {
        Objects.requireNonNull(options.getExecutor()).execute(callersContext.wrap(() -> {
            if (response != null) {
                caller.onMessage(response);
            }
            caller.onClose(status, trailers);
        }));
    }

    /** Does nothing: a unary call needs no flow control. */
    @Override
    public void request(int messages) {}

    /** The server side of the call, which is passed to the handler. */
    private final class ResponseCall extends ServerCall<Q, R> {
        private @Nullable R response;

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R message) {
            response = message;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            // Drop the cause, as a remote call would.
            end(status.withCause(null), trailers, status.isOk() ? response : null);
        }

        @Override
        public boolean isCancelled() {
            return hasEnded.get();
        }

        @Override
        public Attributes getAttributes() {
            return HERE;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method.getMethodDescriptor();
        }
    }
}
