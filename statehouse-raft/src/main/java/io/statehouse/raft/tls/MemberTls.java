package io.statehouse.raft.tls;

import java.net.InetSocketAddress;
import javax.net.ssl.SSLException;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/**
 * The transport security of the Raft port: mutual TLS or plaintext.
 *
 * <p>Uses the JDK's TLS provider instead of Ratis's native one, because only the former can reload certificates while a
 * server runs.
 */
public final class MemberTls {
    /** Plaintext, for members that communicate over a network without TLS. */
    public static final MemberTls NONE = new MemberTls(null, false);

    /** Refuses every call: for the only member of a cluster, whose Raft port would otherwise bypass the API's tokens. */
    public static final MemberTls CLOSED = new MemberTls(null, true);

    private static final String PROTOCOL = "TLSv1.3";

    private final @Nullable LiveCertificates certificates;
    private final boolean isClosed;

    private MemberTls(@Nullable LiveCertificates certificates, boolean isClosed) {
        this.certificates = certificates;
        this.isClosed = isClosed;
    }

    /**
     * Returns mutual TLS with the certificates in these files, or plaintext if {@code files} is null.
     *
     * @throws io.statehouse.raft.StartRefusedException if the files are unusable
     */
    public static MemberTls of(@Nullable TlsFiles files) {
        return files == null ? NONE : new MemberTls(LiveCertificates.of(files), false);
    }

    /**
     * Returns a builder for a channel to another member, which resolves the host name on every connect.
     *
     * @param address host:port
     */
    public NettyChannelBuilder channel(String address) {
        // Ignore any HTTP proxy set in the environment, as Ratis's own connections do.
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(address).proxyDetector(target -> null);
        LiveCertificates shown = certificates;
        return shown == null
                ? builder.usePlaintext()
                : builder.sslContext(context(SslContextBuilder.forClient()
                        .keyManager(shown.keyManager())
                        .trustManager(shown.trustManager())));
    }

    /** Returns a builder for a peer-facing server outside Ratis. */
    public NettyServerBuilder server(InetSocketAddress address) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address);
        LiveCertificates shown = certificates;
        return shown == null
                ? guard(builder)
                : guard(builder.sslContext(context(SslContextBuilder.forServer(shown.keyManager())
                        .trustManager(shown.trustManager())
                        .clientAuth(ClientAuth.REQUIRE))));
    }

    private static SslContext context(SslContextBuilder builder) {
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK)
                    .protocols(PROTOCOL)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM does not support " + PROTOCOL, e);
        }
    }

    /** Adds the check of the caller's node certificate. Call it last, because the last interceptor runs first. */
    public NettyServerBuilder guard(NettyServerBuilder builder) {
        // Without TLS no caller has a certificate, so the check refuses all of them.
        return certificates == null && !isClosed ? builder : builder.intercept(new NodeCheck());
    }

    /** Applies this TLS configuration to Ratis's parameters. */
    public void report(Parameters parameters) {
        LiveCertificates shown = certificates;
        if (shown != null) {
            GrpcConfigKeys.TLS.setConf(
                    parameters,
                    GrpcTlsConfig.newBuilder()
                            .setMutualTls(true)
                            .setKeyManager(shown.keyManager())
                            .setTrustManager(shown.trustManager())
                            .setSslProvider(SslProvider.JDK)
                            .setProtocols(PROTOCOL)
                            .build());
        }
    }
}
