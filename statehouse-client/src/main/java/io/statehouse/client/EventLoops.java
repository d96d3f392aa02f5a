package io.statehouse.client;

import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Network I/O threads that belong to one client and stop when it closes.
 *
 * <p>Intended for processes that exit with their client. On exit, the JVM waits 300 ms for threads that are blocked on
 * a socket (HotSpot, {@code VM_Exit::wait_for_threads_in_native_to_block}), and gRPC's shared threads stay blocked for
 * a second after the last channel has closed.
 */
final class EventLoops {
    /** Each connection uses one thread, and such processes have few connections. */
    private static final int THREADS_MAX = 2;

    private final boolean hasEpoll = Epoll.isAvailable();
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(
            THREADS_MAX,
            new DefaultThreadFactory("statehouse-client-io", true),
            hasEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());

    NettyChannelBuilder channel(NodeAddress endpoint, ChannelCredentials credentials) {
        return NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port(), credentials)
                .eventLoopGroup(group)
                .channelType(hasEpoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    /** Starts stopping the threads. Close their connections first. */
    void shutdown() {
        var _ = group.shutdownGracefully(0, 0, TimeUnit.NANOSECONDS);
    }

    void awaitTermination(long nanosMax) throws InterruptedException {
        boolean _ = group.awaitTermination(nanosMax, TimeUnit.NANOSECONDS);
    }
}
