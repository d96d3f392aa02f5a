package io.statehouse.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Sends the token with every call, and reloads it when its file changes. */
final class BearerToken implements ClientInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Set<Status.Code> DENIED = Set.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);
    private static final String RENEWED = "the token was renewed";

    private final @Nullable Path file;
    private volatile Loaded loaded;

    private record Loaded(String token, @Nullable FileStamp stamp) {}

    BearerToken(String token, @Nullable Path file) {
        this.file = file;
        this.loaded = new Loaded(token, null);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        String token = current();
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                headers.put(AUTHORIZATION, "Bearer " + token);
                super.start(method.getType() == MethodType.UNARY ? listener : resuming(listener, token), headers);
            }

            @Override
            public void sendMessage(Q message) {
                // A multiplexed stream would keep the old token for ever. Its requests are retried on a new stream.
                if (method.getType() == MethodType.BIDI_STREAMING && !token.equals(current())) {
                    cancel(RENEWED, null);
                } else {
                    super.sendMessage(message);
                }
            }
        };
    }

    /** Makes a stream reconnect instead of fail when the node ends it because the previous token was revoked or expired. */
    private <R> ClientCall.Listener<R> resuming(ClientCall.Listener<R> listener, String token) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (DENIED.contains(status.getCode()) && !token.equals(current())) {
                    super.onClose(Status.UNAVAILABLE.withDescription(RENEWED), new Metadata());
                } else {
                    super.onClose(status, trailers);
                }
            }
        };
    }

    /** Returns the last valid token: during a renewal the file may be missing or empty. */
    private String current() {
        Loaded last = loaded;
        FileStamp stamp = FileStamp.of(file);
        if (file == null || stamp == null || stamp.equals(last.stamp())) {
            return last.token();
        }
        try {
            String token = Objects.requireNonNull(Access.OPEN.tokenOf(file).token());
            loaded = new Loaded(token, stamp);
            return token;
        } catch (IllegalArgumentException e) {
            return last.token();
        }
    }
}
