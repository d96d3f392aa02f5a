package io.statehouse.node.grpc;

import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.FairShareLimiter;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Accepts API connections, rejects those that exceed their host's fair share, and closes idle ones. */
final class ApiConnections implements AutoCloseable {
    /** A connection without calls is closed after this time; the client reconnects when it needs to. */
    static final Duration IDLE_MAX = Duration.ofMinutes(5);

    private static final long STOP_SECONDS_MAX = 2;

    /** On Linux, Netty's native epoll transport makes fewer system calls than Java NIO. */
    private static final boolean IS_NATIVE = Epoll.isAvailable();

    private final EventLoopGroup accepting = group("statehouse-api-accept", 1);

    /** A thread count of 0 selects Netty's default. */
    private final EventLoopGroup connected = group("statehouse-api", 0);

    private final FairShareLimiter shares;
    private final Duration idleMax;

    ApiConnections(FairShareLimiter shares, Duration idleMax) {
        this.shares = shares;
        this.idleMax = idleMax;
    }

    private static EventLoopGroup group(String name, int threads) {
        return new MultiThreadIoEventLoopGroup(
                threads,
                new DefaultThreadFactory(name, true),
                IS_NATIVE ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    /** Configures the server to accept its connections through this object. */
    NettyServerBuilder serve(NettyServerBuilder builder) {
        return builder.maxConnectionIdle(idleMax.toMillis(), TimeUnit.MILLISECONDS)
                .channelFactory(this::listening)
                .bossEventLoopGroup(accepting)
                .workerEventLoopGroup(connected);
    }

    private ServerChannel listening() {
        ServerChannel channel = IS_NATIVE ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        channel.pipeline().addFirst(new Admission(shares));
        return channel;
    }

    /** Stops the event loops. Call it after the server has terminated. */
    @Override
    public void close() {
        var unused = accepting.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS);
        unused = connected.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS);
    }

    /** Admits or rejects a new connection before gRPC sees it. */
    private static final class Admission extends ChannelDuplexHandler {
        private final FairShareLimiter shares;

        private Admission(FairShareLimiter shares) {
            this.shares = shares;
        }

        /**
         * Resolves the host name at bind time, because it may not have been resolvable when the server was built.
         * Reports I/O failures as a BindException, as Java NIO does, for either channel type.
         */
        @Override
        public void bind(ChannelHandlerContext context, SocketAddress address, ChannelPromise bound) {
            SocketAddress resolved = address instanceof InetSocketAddress own
                    ? new InetSocketAddress(own.getHostString(), own.getPort())
                    : address;
            ChannelPromise tried = context.newPromise();
            tried.addListener(done -> report(bound, done.cause()));
            var _ = context.bind(resolved, tried);
        }

        private static void report(ChannelPromise bound, @Nullable Throwable failure) {
            boolean _ = failure == null
                    ? bound.trySuccess()
                    : bound.tryFailure(
                            failure instanceof IOException ? new BindException(failure.getMessage()) : failure);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            if (admit((Channel) accepted)) {
                context.fireChannelRead(accepted);
            }
        }

        private boolean admit(Channel connection) {
            String host = FairShareLimiter.host(connection.remoteAddress());
            try {
                shares.take(host, 1);
            } catch (ServiceException refusal) {
                connection.unsafe().closeForcibly();
                return false;
            }
            connection.closeFuture().addListener(closed -> shares.release(host, 1));
            return true;
        }
    }
}
