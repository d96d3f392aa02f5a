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
 * How members reach each other on the Raft port: by TLS in which both sides show a certificate, or openly.
 *
 * <p>Java's own TLS and not the native one that Ratis brings: only there certificates can change while a server runs.
 */
public final class MemberTls {
    /** Without TLS: for members in a private network. */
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
     * With the certificates of these files; null = openly.
     *
     * @throws io.statehouse.raft.StartRefusedException when they cannot be used
     */
    public static MemberTls of(@Nullable TlsFiles files) {
        return files == null ? NONE : new MemberTls(LiveCertificates.of(files), false);
    }

    /**
     * A connection to another member, which resolves the host name whenever it connects.
     *
     * @param address host:port
     */
    public NettyChannelBuilder channel(String address) {
        // An HTTP proxy that the environment names is not for members, as it is not for Ratis's own connections.
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(address).proxyDetector(target -> null);
        LiveCertificates shown = certificates;
        return shown == null
                ? builder.usePlaintext()
                : builder.sslContext(context(SslContextBuilder.forClient()
                        .keyManager(shown.keyManager())
                        .trustManager(shown.trustManager())));
    }

    /** A server for other members that is not Ratis's. */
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

    /** Has a server ask every caller which node it is; to be called last, since what is added last is asked first. */
    public NettyServerBuilder guard(NettyServerBuilder builder) {
        // Without TLS no caller has a certificate, so the check refuses all of them.
        return certificates == null && !isClosed ? builder : builder.intercept(new NodeCheck());
    }

    /** Has Ratis do the same. */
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
