package io.statehouse.node.grpc.forward;

import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.statehouse.node.caller.CallContext;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.error.Refusals;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.StatusMapper;
import io.statehouse.node.grpc.call.WireFormat;
import io.statehouse.node.security.ApiTls;
import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.tls.TlsFault;
import io.statehouse.raft.Member;
import java.util.HexFormat;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Holds the connections to other nodes' APIs: one per address, opened lazily, and so bounded by the membership. */
public final class PeerConnections implements AutoCloseable {
    /** Keepalive interval and timeout. A dead peer is detected after twice this time, and in-flight calls then fail. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    /** Fits the largest value as a Struct, which can be five times the size of its JSON text. */
    private static final int VALUE_BYTES_MAX = 8 << 20;

    private final String self;
    private final NodeLimits limits;
    private final WireFormat wire;
    private final @Nullable ApiTls tls;
    private final Executor executor;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /**
     * Creates the pool.
     *
     * @param tls null for plaintext connections
     */
    PeerConnections(String self, NodeLimits limits, @Nullable ApiTls tls, Executor executor) {
        this.self = self;
        this.limits = limits;
        this.wire = new WireFormat(limits.core().jsonDepthMax());
        this.tls = tls;
        this.executor = executor;
    }

    /**
     * Signals that a peer did not respond. Whether it may have executed the call depends on whether the call was sent.
     */
    public static final class PeerLost extends RuntimeException {
        private static final TlsFault.Names NAMES = new TlsFault.Names("that node", "tls.ca", "tls.cert and tls.key");

        private final Member peer;
        private final boolean wasSent;

        private PeerLost(Member peer, boolean wasSent, StatusRuntimeException cause) {
            super(
                    (wasSent ? "lost the connection to node " : "cannot reach node ") + peer.id() + " at "
                            + peer.apiAddress() + ": " + cause.getStatus().getCode() + cause(cause),
                    cause);
            this.peer = peer;
            this.wasSent = wasSent;
        }

        /** Describes the underlying cause, such as a refused connection or an unknown host. */
        private static String cause(StatusRuntimeException failure) {
            Throwable cause = failure.getStatus().getCause();
            if (cause == null) {
                return "";
            }
            String description =
                    TlsFault.of(cause).map(fault -> fault.describe(NAMES)).orElseGet(() -> Refusals.line(cause));
            return " (" + description + ")";
        }

        Member peer() {
            return peer;
        }

        /** Returns whether the peer may have executed the call. */
        boolean wasSent() {
            return wasSent;
        }

        /** Returns whether the caller's deadline expired, as opposed to the peer being unreachable. */
        boolean isLate() {
            return getCause() instanceof StatusRuntimeException cause
                    && cause.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
        }

        /** Returns the error for the caller when the outcome cannot be determined any further. */
        ServiceException translate() {
            String reason = String.valueOf(getMessage());
            return wasSent ? Refusals.outcomeUnknown(reason) : Refusals.notReady(reason);
        }
    }

    /** The destination of a forwarded call, and the header that marks it as forwarded to prevent loops. */
    public record Destination(Member peer, Metadata.Key<String> reason, OptionalLong forwardingKey) {
        public Destination(Member peer, Metadata.Key<String> reason) {
            this(peer, reason, OptionalLong.empty());
        }

        /** Omits the key, which is a secret. */
        @Override
        public String toString() {
            return reason.name() + " " + peer.id();
        }
    }

    /** Forwards a call. Fails with the peer's {@link ServiceException} or with {@link PeerLost}. */
    public <Q, R> CompletableFuture<R> call(
            Destination destination, MethodDescriptor<Q, R> method, Q request, CallContext caller) {
        if (request instanceof MessageLite message && message.getSerializedSize() > limits.requestBytesMax()) {
            // The peer's transport would reject it, which would look like a connection lost after sending.
            return CompletableFuture.failedFuture(
                    Refusals.limitExceeded("requestBytesMax", limits.requestBytesMax(), message.getSerializedSize()));
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        SentFlag sent = new SentFlag();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(caller.timeLeft().toNanos(), TimeUnit.NANOSECONDS)
                .withExecutor(caller.threads())
                .withStreamTracerFactory(sent);
        // Use the root context, so that a client that disconnects does not cancel a commit that was already sent.
        Context.ROOT.run(() -> ClientCalls.asyncUnaryCall(
                channel(destination, caller).newCall(wire.deep(method), options), request, new StreamObserver<>() {
                    @Override
                    public void onNext(R response) {
                        result.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        var status = (StatusRuntimeException) failure;
                        ServiceException responded = StatusMapper.fromPeer(status);
                        result.completeExceptionally(
                                responded == null ? new PeerLost(destination.peer(), sent.isSet, status) : responded);
                    }

                    @Override
                    public void onCompleted() {}
                }));
        return result;
    }

    private Channel channel(Destination destination, CallContext caller) {
        ManagedChannel channel = channels.computeIfAbsent(destination.peer().apiAddress(), this::connect);
        if (channel.getState(false) != ConnectivityState.READY) {
            // Reconnect to a restarted peer immediately instead of waiting out the backoff.
            channel.resetConnectBackoff();
        }
        Metadata headers = new Metadata();
        headers.put(destination.reason(), self);
        destination
                .forwardingKey()
                .ifPresent(
                        key -> headers.put(Calls.FORWARDING_KEY, HexFormat.of().toHexDigits(key)));
        headers.put(Calls.TRACEPARENT, caller.authority().arrival().trace().traceparent());
        headers.put(Calls.ORIGIN, caller.authority().arrival().peer());
        String shown = caller.authority().shown();
        if (!shown.isEmpty()) {
            headers.put(Calls.AUTHORIZATION, Calls.BEARER + shown);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private ManagedChannel connect(String address) {
        HostPort peer = HostPort.parse(address);
        return NettyChannelBuilder.forAddress(peer.host(), peer.port(), credentials())
                .disableRetry()
                .executor(executor)
                .maxInboundMessageSize(
                        Math.max(VALUE_BYTES_MAX, Math.max(limits.requestBytesMax(), limits.responseBytesMax())))
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    private ChannelCredentials credentials() {
        if (tls == null) {
            return InsecureChannelCredentials.create();
        }
        return TlsChannelCredentials.newBuilder()
                .keyManager(tls.certificates().keyManager())
                .trustManager(tls.certificates().trustManager())
                .build();
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    /** Records whether any byte of a call may have left this node. */
    private static final class SentFlag extends ClientStreamTracer.Factory {
        private volatile boolean isSet;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata sentHeaders) {
                    isSet = true;
                }
            };
        }
    }
}
