package io.statehouse.node.grpc.call;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.statehouse.node.error.Refusals;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses messages to the nesting depth that values allow, and responds to unparsable requests with a proper error.
 *
 * <p>Protobuf's default recursion limit of 100 allows a JSON depth of only 33. When gRPC cannot parse a request, it
 * fails the call with an unknown error before any of our code runs. The marshaller therefore returns either the message
 * or the parse failure, and the failure is reported where the handler would have started.
 */
public final class WireFormat {
    /** A level of JSON is at most three messages deep: Struct, its map entry, Value. */
    private static final int MESSAGES_PER_LEVEL = 3;

    /** Messages around a value: request, transaction, operation. */
    private static final int MESSAGES_AROUND = 8;

    private final int recursionMax;

    public WireFormat(int jsonDepthMax) {
        this.recursionMax = messagesDeepMax(jsonDepthMax);
    }

    public static int messagesDeepMax(int jsonDepthMax) {
        return jsonDepthMax * MESSAGES_PER_LEVEL + MESSAGES_AROUND;
    }

    /** A parsed request, or the reason why parsing failed. */
    private record Incoming<Q>(
            @Nullable Q message, @Nullable Throwable failure) {}

    /** Returns a copy of the service whose requests are parsed by this class. */
    public ServerServiceDefinition reading(ServerServiceDefinition service) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods().forEach(method -> methods.add(reading(method)));
        ServiceDescriptor plain = service.getServiceDescriptor();
        // Without the schema, server reflection does not list the service.
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(plain.getName()).setSchemaDescriptor(plain.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder reading = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(reading::addMethod);
        return reading.build();
    }

    private <Q, R> ServerMethodDefinition<Incoming<Q>, R> reading(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> plain = method.getMethodDescriptor();
        Marshaller<Incoming<Q>> requests = new IncomingMarshaller<>(deep(plain.getRequestMarshaller()));
        MethodDescriptor<Incoming<Q>, R> descriptor =
                plain.toBuilder(requests, plain.getResponseMarshaller()).build();
        return ServerMethodDefinition.create(descriptor, handler(plain, method.getServerCallHandler()));
    }

    /** Returns a copy of a client method that parses responses to the nesting depth that values allow. */
    public <Q, R> MethodDescriptor<Q, R> deep(MethodDescriptor<Q, R> method) {
        return method.toBuilder(method.getRequestMarshaller(), deep(method.getResponseMarshaller()))
                .build();
    }

    @SuppressWarnings("unchecked") // the prototype of a Marshaller<T> is a T
    private <T> Marshaller<T> deep(Marshaller<T> marshaller) {
        if (marshaller instanceof PrototypeMarshaller<T> typed
                && typed.getMessagePrototype() instanceof Message message) {
            return (Marshaller<T>) ProtoUtils.marshallerWithRecursionLimit(message, recursionMax);
        }
        return marshaller;
    }

    private record IncomingMarshaller<Q>(Marshaller<Q> marshaller) implements Marshaller<Incoming<Q>> {
        @Override
        public InputStream stream(Incoming<Q> incoming) {
            throw new UnsupportedOperationException("a server does not send requests");
        }

        @Override
        public Incoming<Q> parse(InputStream stream) {
            try {
                return new Incoming<>(marshaller.parse(stream), null);
            } catch (StatusRuntimeException e) {
                return new Incoming<>(null, e.getCause() == null ? e : e.getCause());
            }
        }
    }

    private static <Q, R> ServerCallHandler<Incoming<Q>, R> handler(
            MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> next) {
        return (call, headers) -> {
            PlainCall<Q, R> plainCall = new PlainCall<>(method, call);
            return new IncomingListener<>(plainCall, next.startCall(plainCall, headers));
        };
    }

    private static final class IncomingListener<Q> extends ServerCall.Listener<Incoming<Q>> {
        private final ServerCall<Q, ?> call;
        private final ServerCall.Listener<Q> next;
        private boolean isRefused;

        private IncomingListener(ServerCall<Q, ?> call, ServerCall.Listener<Q> next) {
            this.call = call;
            this.next = next;
        }

        @Override
        public void onMessage(Incoming<Q> incoming) {
            Q message = incoming.message();
            if (message != null) {
                next.onMessage(message);
                return;
            }
            isRefused = true;
            Throwable failure = incoming.failure();
            StatusRuntimeException response = StatusMapper.toStatus(Refusals.invalid(
                    "request", "not a readable message: " + (failure == null ? "" : failure.getMessage())));
            Metadata trailers = response.getTrailers();
            call.close(response.getStatus(), trailers == null ? new Metadata() : trailers);
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                next.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            next.onCancel();
        }

        @Override
        public void onComplete() {
            next.onComplete();
        }

        @Override
        public void onReady() {
            next.onReady();
        }
    }

    /** Presents the call to its handler with the original request type. */
    private static final class PlainCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final MethodDescriptor<Q, R> method;

        @SuppressWarnings("unchecked") // a call never handles requests, and its method is overridden here
        private PlainCall(MethodDescriptor<Q, R> method, ServerCall<?, R> call) {
            super((ServerCall<Q, R>) call);
            this.method = method;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }
    }
}
