package io.statehouse.node.grpc.forward;

import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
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

/** Connections to the other nodes' APIs, one per address, made when first needed and bounded by the members there are. */
public final class PeerConnections implements AutoCloseable {
    /** A dead peer is noticed after this and the same again; calls under way then end as lost. */
    private static final long KEEP_ALIVE_SECONDS = 10;

    /** The largest value as a Struct, which may be five times its text, fits. */
    private static final int VALUE_BYTES_MAX = 8 << 20;

    private final String self;
    private final NodeLimits limits;
    private final WireFormat wire;
    private final @Nullable ApiTls tls;
    private final Executor executor;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /** @param tls null = without TLS */
    PeerConnections(String self, NodeLimits limits, @Nullable ApiTls tls, Executor executor) {
        this.self = self;
        this.limits = limits;
        this.wire = new WireFormat(limits.core().jsonDepthMax());
        this.tls = tls;
        this.executor = executor;
    }

    /** The peer did not answer; what it may have done depends on whether the call was sent. */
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

        /** Such as that the connection was refused, or that the peer's name is not known. */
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

        /** Whether the peer may have done what it was asked for. */
        boolean wasSent() {
            return wasSent;
        }

        /** Whether the caller's time was over, and not the peer gone. */
        boolean isLate() {
            return getCause() instanceof StatusRuntimeException cause
                    && cause.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
        }

        /** What the caller is told if nothing better can be found out. */
        ServiceException translate() {
            String reason = String.valueOf(getMessage());
            return wasSent ? Refusals.outcomeUnknown(reason) : Refusals.notReady(reason);
        }
    }

    /** Where a call is sent on to, and the header that says why it must not go round in circles. */
    public record Way(Member peer, Metadata.Key<String> reason, OptionalLong forwardingKey) {
        public Way(Member peer, Metadata.Key<String> reason) {
            this(peer, reason, OptionalLong.empty());
        }

        /** Omits the key, which is a secret. */
        @Override
        public String toString() {
            return reason.name() + " " + peer.id();
        }
    }

    /** Sends a call on. Fails with the peer's {@link ServiceException} or with {@link PeerLost}. */
    public <Q, R> CompletableFuture<R> call(Way way, MethodDescriptor<Q, R> method, Q request, CallContext caller) {
        if (request instanceof MessageLite message && message.getSerializedSize() > limits.requestBytesMax()) {
            // The transport of the peer would refuse it, which looks like a connection that was lost after sending.
            return CompletableFuture.failedFuture(
                    Refusals.limitExceeded("requestBytesMax", limits.requestBytesMax(), message.getSerializedSize()));
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        SentFlag sent = new SentFlag();
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(caller.timeLeft().toNanos(), TimeUnit.NANOSECONDS)
                .withExecutor(caller.threads())
                .withStreamTracerFactory(sent);
        // Not in the context of the call it serves: a client that hangs up must not take a sent commit with it.
        Context.ROOT.run(() -> ClientCalls.asyncUnaryCall(
                channel(way, caller).newCall(wire.deep(method), options), request, new StreamObserver<>() {
                    @Override
                    public void onNext(R response) {
                        result.complete(response);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        var status = (StatusRuntimeException) failure;
                        ServiceException responded = StatusMapper.fromPeer(status);
                        result.completeExceptionally(
                                responded == null ? new PeerLost(way.peer(), sent.isSet, status) : responded);
                    }

                    @Override
                    public void onCompleted() {}
                }));
        return result;
    }

    private Channel channel(Way way, CallContext caller) {
        ManagedChannel channel = channels.computeIfAbsent(way.peer().apiAddress(), this::connect);
        // A peer that was restarted must not wait for the back-off of the connection to its former life.
        channel.resetConnectBackoff();
        Metadata headers = new Metadata();
        headers.put(way.reason(), self);
        way.forwardingKey()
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

    /** Knows whether any byte of a call may have left this node. */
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
