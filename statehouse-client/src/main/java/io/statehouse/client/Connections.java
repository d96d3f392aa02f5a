package io.statehouse.client;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.statehouse.proto.tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Caches one connection per endpoint, opened on first use. */
final class Connections implements AutoCloseable {
    private static final long CLOSE_SECONDS_MAX = 5;

    /**
     * Keepalive interval and timeout while a call is in flight. Nodes of all releases close a connection that is pinged
     * more often than every 5 seconds.
     */
    private static final long PING_SECONDS = 20;

    private final ConcurrentHashMap<NodeAddress, Opened> channels = new ConcurrentHashMap<>();
    private final @Nullable BearerToken bearer;
    private final Access access;
    private final int responseBytesMax;
    private final @Nullable Executor callbacks;
    private final Transport transport;
    private final @Nullable EventLoops loops;
    private final @Nullable LocalCalls local;
    private volatile boolean hasOpened;
    private volatile boolean closed;

    /** A channel, and the state of the TLS files when it was built. */
    private record Opened(ManagedChannel channel, List<@Nullable FileStamp> tlsFiles) {}

    /** Runs callbacks on {@code callbacks}, or on gRPC's cached thread pool if that is null. */
    Connections(ClientOptions options, @Nullable Executor callbacks) {
        this.access = options.access();
        String token = access.token();
        this.bearer = token == null ? null : new BearerToken(token, access.tokenFile());
        this.responseBytesMax = options.answerBytesMax();
        this.transport = options.transport();
        this.loops = transport == Transport.OWN_THREADS ? new EventLoops() : null;
        this.local = transport == Transport.IN_PROCESS ? new LocalCalls() : null;
        this.callbacks = callbacks;
    }

    /**
     * Returns the channel to an endpoint, ready for an immediate attempt.
     *
     * <p>After a failed connect, gRPC backs off for about a second and fails calls meanwhile, so a node that restarted
     * in that time would appear to be down. A failed channel is therefore reset on each attempt, and only the retry
     * policy controls how often the client reconnects.
     *
     * @throws IllegalStateException if the channel cannot be opened now, for example during a certificate renewal
     * @throws IllegalArgumentException if opening fails and no channel was ever opened, which means that the options
     *     are wrong and retrying does not help
     */
    ManagedChannel to(NodeAddress endpoint) {
        Opened opened = channels.computeIfAbsent(endpoint, this::open);
        if (opened.channel().getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
            return opened.channel();
        }
        opened.channel().enterIdle();
        return channels.compute(endpoint, (at, failed) -> failed == null ? open(at) : renewed(at, failed))
                .channel();
    }

    /** Replaces a channel whose TLS files have changed, unless they are unusable, as in the middle of a renewal. */
    private Opened renewed(NodeAddress endpoint, Opened failed) {
        if (failed.tlsFiles().equals(tlsFiles())) {
            return failed;
        }
        try {
            Opened renewed = open(endpoint);
            failed.channel().shutdown();
            return renewed;
        } catch (IllegalStateException e) {
            return failed;
        }
    }

    private List<@Nullable FileStamp> tlsFiles() {
        Tls tls = access.tls();
        return tls == null
                ? List.of()
                : Arrays.asList(
                        FileStamp.of(tls.authorities()), FileStamp.of(tls.certificate()), FileStamp.of(tls.key()));
    }

    /** Closes the connection to a discovered endpoint once its running calls have ended. */
    void drop(NodeAddress endpoint) {
        Opened opened = channels.remove(endpoint);
        if (opened != null) {
            opened.channel().shutdown();
        }
    }

    private Opened open(NodeAddress endpoint) {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
        try {
            // Taken before the files are read, so that a change in between is noticed.
            List<@Nullable FileStamp> stamps = tlsFiles();
            var opened = new Opened(build(endpoint), stamps);
            hasOpened = true;
            return opened;
        } catch (RuntimeException e) {
            throw hasOpened ? new IllegalStateException(e.getMessage(), e) : e;
        }
    }

    private ManagedChannel build(NodeAddress endpoint) {
        ManagedChannelBuilder<?> channel = channel(endpoint)
                .maxInboundMessageSize(responseBytesMax)
                // The client retries by itself, so that each attempt is counted, reported, and keeps the transaction
                // id.
                .disableRetry()
                // Detects a host that disappears without closing the connection; a call could otherwise wait forever.
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS)
                // Null selects gRPC's default executor.
                .executor(callbacks);
        if (bearer != null) {
            channel.intercept(bearer);
        }
        return channel.build();
    }

    private ManagedChannelBuilder<?> channel(NodeAddress endpoint) {
        return switch (transport) {
            case SHARED_THREADS ->
                Grpc.newChannelBuilderForAddress(endpoint.host(), endpoint.port(), credentials(access.tls()));
            case OWN_THREADS -> Objects.requireNonNull(loops).channel(endpoint, credentials(access.tls()));
            case IN_PROCESS -> Objects.requireNonNull(local).channel(endpoint);
        };
    }

    /** Returns an interceptor that adds a header to every call. */
    static ClientInterceptor sending(Metadata.Key<String> name, String value) {
        Metadata headers = new Metadata();
        headers.put(name, value);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    private static ChannelCredentials credentials(@Nullable Tls tls) {
        if (tls == null) {
            return InsecureChannelCredentials.create();
        }
        var credentials = TlsChannelCredentials.newBuilder();
        try {
            Path authorities = tls.authorities();
            if (authorities != null) {
                credentials.trustManager(stream(Pem.text(Pem.certificates(authorities))));
            }
            Path certificate = tls.certificate();
            Path key = tls.key();
            if (certificate != null && key != null) {
                Pem.Identity own = Pem.identity(certificate, key);
                credentials.keyManager(stream(Pem.text(own.chain())), stream(own.keyText()));
            }
            return credentials.build();
        } catch (IOException e) {
            throw new IllegalArgumentException("no TLS: " + e.getMessage(), e);
        }
    }

    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Cancels running calls and waits for the connections to terminate. */
    @Override
    public void close() {
        closed = true;
        var open = channels.values().stream().map(Opened::channel).toList();
        open.forEach(ManagedChannel::shutdownNow);
        try {
            awaitEnd(open, System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (loops != null) {
                loops.shutdown();
            }
            if (local != null) {
                local.close();
            }
        }
    }

    private void awaitEnd(List<ManagedChannel> open, long deadlineNanos) throws InterruptedException {
        for (ManagedChannel channel : open) {
            if (!channel.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return;
            }
        }
        if (loops != null) {
            loops.shutdown();
            loops.awaitTermination(deadlineNanos - System.nanoTime());
        }
    }
}
