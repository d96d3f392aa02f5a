package io.statehouse.node.grpc.training;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.proto.address.HostPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Makes unary gRPC calls on one connection. */
final class GrpcTransport implements Transport, AutoCloseable {
    /** Long, because the training of local mode runs at the lowest priority. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ManagedChannel channel;

    GrpcTransport(String address, String token) {
        var headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Calls.AUTHORIZATION, Calls.BEARER + token);
        }
        HostPort node = HostPort.parse(address);
        channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(node.host(), node.port()), InsecureChannelCredentials.create())
                .directExecutor()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    Channel channel() {
        return channel;
    }

    @Override
    public <Q extends Message> void call(MethodDescriptor<Q, ?> method, Q request) {
        Object _ = response(method, request);
    }

    <Q, R> R response(MethodDescriptor<Q, R> method, Q request) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        return ClientCalls.blockingUnaryCall(channel, method, options, request);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
