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
import io.statehouse.node.mcp.McpServer;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.security.ApiTls;
import io.statehouse.node.security.ProtoAccessRules;
import io.statehouse.node.service.AccessPolicy;
import io.statehouse.node.service.ActivityService;
import io.statehouse.node.service.CallThreads;
import io.statehouse.node.service.JsonGuard;
import io.statehouse.node.service.LargeValueService;
import io.statehouse.node.service.LimitGuard;
import io.statehouse.node.service.NodeShares;
import io.statehouse.node.service.StateService;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.node.tracing.Tracing;
import io.statehouse.proto.address.HostPort;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.ActivityServiceGrpc;
import io.statehouse.proto.v1.AdminServiceGrpc;
import io.statehouse.proto.v1.AgentServiceGrpc;
import io.statehouse.proto.v1.CallerServiceGrpc;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.CommitStreamServiceGrpc;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.LargeValueServiceGrpc;
import io.statehouse.proto.v1.McpServiceGrpc;
import io.statehouse.proto.v1.MemberServiceGrpc;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.ReadStreamServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.proto.v1.VersionResponse;
import io.statehouse.proto.v1.WatchServiceGrpc;
import io.statehouse.raft.ReplicatedLog;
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
    private static final Duration KEEP_ALIVE_ANSWER_MAX = Duration.ofSeconds(20);

    private final Calls calls;
    private final ServedMethods served;
    private final CallThreads threads;
    private final HealthReporter health;
    private final WatchEndpoint watches;
    private final OpenStreams streams;
    private final ApiConnections connections;
    private final Server server;
    private @Nullable InProcessServer inProcess;

    /** From now on each tick ends the streams that callers have opened since. */
    private volatile boolean isDraining;

    /** How the server is set up. */
    public record Setup(
            HostPort address,
            @Nullable ApiTls door,
            NodeLimits limits,
            boolean hasReflection,
            String version,
            String gitSha) {}

    /**
     * What the server stands on.
     *
     * @param threads run calls
     * @param feeds run watches and replays, so that no call waits behind them
     */
    public record Foundations(
            ReplicatedLog log,
            LimitGuard guard,
            NodeMetrics metrics,
            AccessPolicy policy,
            NodeShares shares,
            Tracing tracing,
            CallThreads threads,
            CallThreads feeds) {}

    public GrpcServer(Setup setup, Services services, LeaderForwarding forwarding, Foundations foundations) {
        NodeLimits limits = setup.limits();
        NodeShares shares = foundations.shares();
        int depthMax = limits.core().jsonDepthMax();
        calls = new Calls(limits, foundations);
        threads = foundations.threads();
        health = new HealthReporter(services.health());
        var starts = new ValueStarts(foundations.log());
        watches = new WatchEndpoint(calls, services.history(), limits, starts, ConcurrentHashMap.newKeySet());
        streams = new OpenStreams(limits, shares.requestBytes(), foundations.metrics());
        connections = new ApiConnections(shares.apiConnections(), ApiConnections.IDLE_MAX);
        List<ServerServiceDefinition> all = endpoints(setup, services, forwarding, foundations).stream()
                .map(endpoint -> ServerInterceptors.intercept(ruled(endpoint), calls))
                .toList();
        served = new ServedMethods(
                all, calls.turns()::account, CallBytes.factory(shares), limits.requestBytesMax(), depthMax);
        var builder = connections.serve(listening(setup, foundations).callExecutor(calls.turns()));
        WireFormat wire = new WireFormat(depthMax);
        all.forEach(service -> builder.addService(wire.reading(service)));
        builder.addService(ServerInterceptors.intercept(health.service(), new HealthCalls(shares, calls.awaited())));
        if (setup.hasReflection()) {
            builder.addService(ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), calls));
        }
        server = builder.build();
    }

    private List<ServerServiceDefinition> endpoints(
            Setup setup, Services services, LeaderForwarding forwarding, Foundations foundations) {
        NodeLimits limits = setup.limits();
        StateService state = services.state();
        Services.Past past = services.past();
        Services.AgentLayer agents = services.agents();
        ReplicatedLog log = foundations.log();
        LimitGuard guard = foundations.guard();
        var json = new JsonGuard(limits.core().jsonDepthMax());
        var api = new ApiMapper(limits.core().jsonDepthMax());
        var starts = new ValueStarts(log);
        var leader = new LeaderCalls(calls, state, forwarding);
        var reads = new StateReads(state, services.transactions(), guard, limits, starts);
        var homes = new HomeForwarding(log, forwarding.peers(), services.transactions());
        var cluster = new ClusterEndpoint(calls, leader, services.cluster(), setup.version());
        var parts = new LargeValueService(state, log, foundations.policy(), guard);
        return List.of(
                StatehouseServiceGrpc.bindService(
                        new StateEndpoint(calls, services, reads, api, homes, version(setup))),
                HistoryServiceGrpc.bindService(new HistoryEndpoint(calls, leader, past, limits, threads, starts)),
                WatchServiceGrpc.bindService(watches),
                CommitStreamServiceGrpc.bindService(new CommitStreamEndpoint(state, api, streams)),
                ReadStreamServiceGrpc.bindService(new ReadStreamEndpoint(state, reads, streams)),
                ClusterServiceGrpc.bindService(cluster),
                AdminServiceGrpc.bindService(new AdminEndpoint(services.backups(), limits, threads)),
                AccessServiceGrpc.bindService(new AccessEndpoint(calls, leader, services.tokens())),
                QuotaServiceGrpc.bindService(new QuotaEndpoint(calls, leader, past.namespaces())),
                LargeValueServiceGrpc.bindService(new LargeValueEndpoint(calls, leader, parts, api)),
                TimelineServiceGrpc.bindService(
                        new TimelineEndpoint(calls, leader, past.timelines(), past.merges(), json)),
                ActivityServiceGrpc.bindService(
                        new ActivityEndpoint(calls, new ActivityService(state, guard), past.provenance())),
                CallerServiceGrpc.bindService(new CallerEndpoint(calls, foundations.policy(), log)),
                McpServiceGrpc.bindService(new McpEndpoint(calls, mcp(setup, services, log), state, agents.waiters())),
                MemberServiceGrpc.bindService(
                        new MemberEndpoint(calls, cluster, services.cluster(), services.health(), forwarding.peers())),
                AgentServiceGrpc.bindService(new AgentEndpoint(calls, agents.engine(), json, agents.waiters())));
    }

    private static VersionResponse version(Setup setup) {
        return VersionResponse.newBuilder()
                .setVersion(setup.version())
                .setGitSha(setup.gitSha())
                .build();
    }

    private static McpServer mcp(Setup setup, Services services, ReplicatedLog log) {
        var foundations = new McpServer.Foundations(
                services.state(),
                services.agents().engine(),
                services.history(),
                services.past().provenance(),
                () -> log.cluster().clusterId());
        return new McpServer(foundations, setup.limits().core().jsonDepthMax(), setup.version());
    }

    /** Its calls, for other transports. */
    public ServedMethods served() {
        return served;
    }

    /** Fails when there is no rule who may make a call. */
    private static ServerServiceDefinition ruled(ServerServiceDefinition service) {
        service.getMethods()
                .forEach(method ->
                        ProtoAccessRules.of(method.getMethodDescriptor().getFullMethodName()));
        return service;
    }

    private static NettyServerBuilder listening(Setup setup, Foundations foundations) {
        HostPort address = setup.address();
        return NettyServerBuilder.forAddress(
                        new InetSocketAddress(address.host(), address.port()), credentials(setup.door()))
                .executor(foundations.threads().arrivals())
                .addStreamTracerFactory(CallBytes.factory(foundations.shares()))
                .maxInboundMessageSize(setup.limits().requestBytesMax())
                .maxInboundMetadataSize(METADATA_BYTES_MAX)
                .maxConcurrentCallsPerConnection(Calls.callsOnAConnectionMax(setup.limits()))
                .initialFlowControlWindow(WINDOW_BYTES)
                .handshakeTimeout(HANDSHAKE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveTime(KEEP_ALIVE_INTERVAL_MIN.toMillis(), TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(KEEP_ALIVE.toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static ServerCredentials credentials(@Nullable ApiTls door) {
        if (door == null) {
            return InsecureServerCredentials.create();
        }
        return TlsServerCredentials.newBuilder()
                .keyManager(door.certificates().keyManager())
                .trustManager(door.certificates().trustManager())
                .clientAuth(
                        door.wantsClientCertificate()
                                ? TlsServerCredentials.ClientAuth.REQUIRE
                                : TlsServerCredentials.ClientAuth.NONE)
                .build();
    }

    public void start() throws IOException {
        server.start();
    }

    /** Also serves clients in this JVM, who reach it without a socket by the address that it listens on. */
    public void startInProcess(HostPort listening) throws IOException {
        // Its calls wait for nothing on the thread of their caller.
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

    /** Tells watchers of the health service what has changed, and ends late requests and late streams; a timer calls it. */
    public void tick() {
        health.refresh();
        calls.awaited().endLate();
        if (isDraining) {
            endStreams();
        }
    }

    /** Tells watchers that this node will not serve again; those of commits are to go on elsewhere. */
    public void stopping() {
        health.stopping();
        endStreams();
    }

    private void endStreams() {
        watches.stop();
        streams.stop();
    }

    /**
     * Takes no new calls and lets those under way finish within the time; then ends them.
     *
     * <p>Callers whose streams were ended open others: by gRPC until their connections have heard that the server stops, and by
     * HTTP until that port is closed, which is later. So the timer must go on until then.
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
        // The name goes before the port, which another node may take at once.
        if (inProcess != null) {
            inProcess.close();
        }
        server.shutdownNow();
    }
}
