package io.statehouse.node.grpc;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.grpc.call.CallBytes;
import io.statehouse.node.grpc.call.CallDependencies;
import io.statehouse.node.grpc.call.Calls;
import io.statehouse.node.grpc.call.HealthCalls;
import io.statehouse.node.grpc.call.WireFormat;
import io.statehouse.node.grpc.endpoint.Endpoints;
import io.statehouse.node.grpc.endpoint.Services;
import io.statehouse.node.grpc.endpoint.WatchEndpoint;
import io.statehouse.node.grpc.forward.LeaderForwarding;
import io.statehouse.node.grpc.stream.OpenStreams;
import io.statehouse.node.limit.FairExecutor;
import io.statehouse.node.limit.NodeLimiters;
import io.statehouse.node.oidc.OidcProvider;
import io.statehouse.node.security.ApiTls;
import io.statehouse.node.security.ProtoAccessRules;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.VersionResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The gRPC server of a node: its services, their common rules, and the limits of its connections. */
public final class GrpcServer implements AutoCloseable {
    private static final int METADATA_BYTES_MAX = 16 << 10;
    private static final int WINDOW_BYTES = 1 << 20;
    private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(10);

    private static final Duration KEEP_ALIVE_INTERVAL_MIN = Duration.ofSeconds(5);
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(60);
    private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofSeconds(20);

    private final Calls calls;
    private final ServedMethods served;
    private final FairExecutor threads;
    private final HealthReporter health;
    private final WatchEndpoint watches;
    private final OpenStreams streams;
    private final ApiConnections connections;
    private final Server server;
    private @Nullable InProcessServer inProcess;

    /** Once set, each tick ends the streams that were opened since the previous tick. */
    private volatile boolean isDraining;

    /** The server's configuration. */
    public record Setup(
            HostPort address,
            @Nullable ApiTls tls,
            NodeLimits limits,
            boolean hasReflection,
            String version,
            String gitSha) {}

    public GrpcServer(Setup setup, Services services, LeaderForwarding forwarding, CallDependencies dependencies) {
        NodeLimits limits = setup.limits();
        NodeLimiters shares = dependencies.shares();
        int depthMax = limits.core().jsonDepthMax();
        calls = new Calls(limits, dependencies);
        threads = dependencies.threads();
        health = new HealthReporter(services.health());
        var starts = new ValueStarts(dependencies.log());
        watches = new WatchEndpoint(calls, services.history(), limits, starts, ConcurrentHashMap.newKeySet());
        streams = new OpenStreams(limits, shares.requestBytes(), dependencies.metrics());
        connections = new ApiConnections(shares.apiConnections(), ApiConnections.IDLE_MAX);
        var endpoints = new Endpoints(services, forwarding, dependencies, limits, version(setup));
        List<ServerServiceDefinition> all = endpoints.bind(calls, watches, streams).stream()
                .map(endpoint -> ServerInterceptors.intercept(requireAccessRules(endpoint), calls))
                .toList();
        served = new ServedMethods(
                all, calls.turns()::account, CallBytes.factory(shares), limits.requestBytesMax(), depthMax);
        var builder = connections.serve(listening(setup, dependencies).callExecutor(calls.turns()));
        WireFormat wire = new WireFormat(depthMax);
        all.forEach(service -> builder.addService(wire.reading(service)));
        builder.addService(ServerInterceptors.intercept(health.service(), new HealthCalls(shares, calls.awaited())));
        if (setup.hasReflection()) {
            builder.addService(ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), calls));
        }
        server = builder.build();
    }

    private static VersionResponse version(Setup setup) {
        return VersionResponse.newBuilder()
                .setVersion(setup.version())
                .setGitSha(setup.gitSha())
                .build();
    }

    /** Returns the served methods, for use by other transports. */
    public ServedMethods served() {
        return served;
    }

    /** Fails if a method of the service has no access rule. */
    private static ServerServiceDefinition requireAccessRules(ServerServiceDefinition service) {
        service.getMethods()
                .forEach(method ->
                        ProtoAccessRules.of(method.getMethodDescriptor().getFullMethodName()));
        return service;
    }

    private static NettyServerBuilder listening(Setup setup, CallDependencies dependencies) {
        HostPort address = setup.address();
        return NettyServerBuilder.forAddress(
                        new InetSocketAddress(address.host(), address.port()), credentials(setup.tls()))
                .executor(dependencies.threads().arrivals())
                .addStreamTracerFactory(CallBytes.factory(dependencies.shares()))
                .maxInboundMessageSize(setup.limits().requestBytesMax())
                .maxInboundMetadataSize(METADATA_BYTES_MAX
                        + (dependencies.policy().verifiesPersons() ? OidcProvider.TOKEN_CHARS_MAX : 0))
                .maxConcurrentCallsPerConnection(Calls.callsOnAConnectionMax(setup.limits()))
                .initialFlowControlWindow(WINDOW_BYTES)
                .handshakeTimeout(HANDSHAKE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(KEEP_ALIVE_INTERVAL_MIN.toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(KEEP_ALIVE.toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static ServerCredentials credentials(@Nullable ApiTls tls) {
        if (tls == null) {
            return InsecureServerCredentials.create();
        }
        return TlsServerCredentials.newBuilder()
                .keyManager(tls.certificates().keyManager())
                .trustManager(tls.certificates().trustManager())
                .clientAuth(
                        tls.wantsClientCertificate()
                                ? TlsServerCredentials.ClientAuth.REQUIRE
                                : TlsServerCredentials.ClientAuth.NONE)
                .build();
    }

    public void start() throws IOException {
        server.start();
    }

    /** Also serves clients in this JVM without a socket, under the address that the server listens on. */
    public void startInProcess(HostPort listening) throws IOException {
        // Agent calls never block the calling thread.
        List<ServerServiceDefinition> agents = served.services().stream()
                .filter(service -> service.getServiceDescriptor().getName().equals(AgentServiceGrpc.SERVICE_NAME))
                .toList();
        inProcess = InProcessServer.start(
                new HostPort(listening.host(), port()).toString(),
                server.getServices(),
                agents,
                threads.arrivals(),
                calls.turns());
    }

    public int port() {
        return server.getPort();
    }

    /**
     * Refreshes the health status, times out stalled requests and, while draining, ends new streams. Called by a timer.
     */
    public void tick() {
        health.refresh();
        calls.awaited().endLate();
        if (isDraining) {
            endStreams();
        }
    }

    /**
     * Reports to health watchers that this node is stopping, and ends watches and streams so that clients fail over.
     */
    public void stopping() {
        health.stopping();
        endStreams();
    }

    private void endStreams() {
        watches.stop();
        streams.stop();
    }

    /**
     * Stops accepting calls, gives in-flight calls the grace period to finish, and then cancels them.
     *
     * <p>Clients whose streams were ended open new ones: over gRPC until their connection learns of the shutdown, and
     * over HTTP until that port closes, which happens later. The timer must keep calling tick until then.
     */
    public void drain(Duration grace) throws InterruptedException {
        if (inProcess != null) {
            inProcess.shutdown();
        }
        server.shutdown();
        isDraining = true;
        endStreams();
        if (!awaitTermination(grace)) {
            close();
            awaitTermination(grace);
        }
        connections.close();
    }

    private boolean awaitTermination(Duration most) throws InterruptedException {
        long end = System.nanoTime() + most.toNanos();
        return server.awaitTermination(most.toNanos(), TimeUnit.NANOSECONDS)
                && (inProcess == null || inProcess.awaitTermination(end - System.nanoTime()));
    }

    @Override
    public void close() {
        // Release the in-process name first: another node may bind the port as soon as it is free.
        if (inProcess != null) {
            inProcess.close();
        }
        server.shutdownNow();
    }
}
