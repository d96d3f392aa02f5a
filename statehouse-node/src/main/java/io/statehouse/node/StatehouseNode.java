package io.statehouse.node;

import io.statehouse.node.admin.ArchiveService;
import io.statehouse.node.admin.BackupService;
import io.statehouse.node.admin.ClusterService;
import io.statehouse.node.admin.DiskTrend;
import io.statehouse.node.admin.DiskUsageService;
import io.statehouse.node.admin.DiskWatch;
import io.statehouse.node.admin.NamespaceService;
import io.statehouse.node.admin.TokenService;
import io.statehouse.node.admin.VerifyService;
import io.statehouse.node.agent.AgentEngine;
import io.statehouse.node.agent.session.Reducers;
import io.statehouse.node.archive.ArchiveStores;
import io.statehouse.node.caller.AccessPolicy;
import io.statehouse.node.config.NodeArchive;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.config.NodeLimits;
import io.statehouse.node.config.NodeOidc;
import io.statehouse.node.config.NodeReducers;
import io.statehouse.node.config.NodeSecurity;
import io.statehouse.node.config.SpanTarget;
import io.statehouse.node.expiry.IdleExpiry;
import io.statehouse.node.failure.FaultLog;
import io.statehouse.node.grpc.GrpcServer;
import io.statehouse.node.grpc.call.CallDependencies;
import io.statehouse.node.grpc.endpoint.Services;
import io.statehouse.node.grpc.forward.LeaderForwarding;
import io.statehouse.node.history.DiffService;
import io.statehouse.node.history.HistoryService;
import io.statehouse.node.history.ProvenanceService;
import io.statehouse.node.history.RevertService;
import io.statehouse.node.history.VersionService;
import io.statehouse.node.host.AgentHost;
import io.statehouse.node.host.KeyRemovals;
import io.statehouse.node.host.MemoryIndexes;
import io.statehouse.node.http.HttpServer;
import io.statehouse.node.limit.DiskGauge;
import io.statehouse.node.limit.LimitGuard;
import io.statehouse.node.limit.NodeLimiters;
import io.statehouse.node.limit.WaitDeadlines;
import io.statehouse.node.metrics.NodeMetrics;
import io.statehouse.node.oidc.OidcProvider;
import io.statehouse.node.oidc.SignInService;
import io.statehouse.node.security.ApiTls;
import io.statehouse.node.security.ConfiguredAdmin;
import io.statehouse.node.security.TokenPolicy;
import io.statehouse.node.service.AdvertisedAddresses;
import io.statehouse.node.service.NodeHealth;
import io.statehouse.node.service.Redirects;
import io.statehouse.node.service.StateService;
import io.statehouse.node.service.ValueStarts;
import io.statehouse.node.staging.TransactionService;
import io.statehouse.node.timeline.MergeService;
import io.statehouse.node.timeline.TimelineService;
import io.statehouse.node.tracing.SpanExport;
import io.statehouse.node.tracing.Tracing;
import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.Halt;
import io.statehouse.raft.LogRetention;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.ReplicatedLog;
import io.statehouse.raft.server.RatisLog;
import io.statehouse.raft.server.SoloLog;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.storage.TreeStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles a node: creates its long-lived components in start order and closes them in reverse.
 *
 * <p>HTTP starts first, for health probes, followed by the log and gRPC. On shutdown the node transfers leadership,
 * drains in-flight calls and closes the log.
 */
public final class StatehouseNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StatehouseNode.class);
    private static final Duration TICK = Duration.ofMillis(200);
    /** Space reserved in a response for the fields other than its items. */
    private static final int RESPONSE_HEADER_BYTES = 64 << 10;

    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(3);

    /** Short, because a service manager kills a node that takes too long to stop. */
    private static final Duration ARCHIVE_WAIT = Duration.ofSeconds(5);

    private final NodeConfig config;
    private final NodeThreads threads = new NodeThreads(Runtime.getRuntime().availableProcessors());
    private final ScheduledExecutorService timer;
    private final WaitDeadlines deadlines = new WaitDeadlines(new SecureRandom());
    private final NodeMetrics metrics;
    private final Tracing tracing;
    private final ReplicatedLog log;
    private final NodeHealth health;
    private final @Nullable OidcProvider provider;
    private final AccessPolicy policy;
    private final DiskWatch disk;
    private final DiskTrend trend;
    private final IdleExpiry expiry;
    private final LeaderForwarding peers;
    private final TransactionService transactions;
    private final Reducers reducers;
    private final GrpcServer grpc;
    private final HttpServer http;
    private final AtomicBoolean isStopRequested = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Assembles a node and takes ownership of the log, which must not have been started. */
    public StatehouseNode(NodeConfig config, ReplicatedLog log, BuildInfo build) {
        this(config, log, build, new NodeMetrics());
    }

    private StatehouseNode(NodeConfig config, ReplicatedLog log, BuildInfo build, NodeMetrics metrics) {
        this.config = config;
        this.metrics = metrics;
        this.log = log;
        timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("statehouse-timer").daemon().factory());
        tracing = new Tracing(new SecureRandom(), export(config, build));
        ApiTls tls = ApiTls.of(config.security());
        peers = new LeaderForwarding(
                config.self().id(),
                config.limits(),
                tls,
                threads.calls().of(config.self().id()));
        LimitGuard guard = new LimitGuard(config.limits());
        DiskGauge gauge = DiskGauge.of(diskOf(config), config.limits().diskReserveBytes());
        NodeLimiters shares = NodeLimiters.of(config.limits());
        health = new NodeHealth(log, gauge, shares.calls());
        disk = new DiskWatch(gauge, log, diskOf(config), Halt.ofProcess(), System::nanoTime);
        trend = new DiskTrend(diskOf(config), Clock.systemUTC(), this::storeBytes);
        var indexes = new MemoryIndexes(log);
        observe(build, gauge, indexes);
        provider = provider(config.security().oidc());
        policy = policy(config, log, provider);
        StateService.Node core =
                new StateService.Node(log, policy, guard, gauge, new AdvertisedAddresses(config.advertisedAddresses()));
        StateService state = new StateService(core, peers, metrics, deadlines);
        transactions = new TransactionService(
                state,
                core,
                config.limits(),
                metrics,
                new TransactionService.Home(
                        config.self().id(), Clock.systemUTC(), System::nanoTime, new SecureRandom()));
        NodeReducers plugins = config.agents().reducers();
        reducers = Reducers.load(plugins.jars(), new Reducers.Config(plugins.timeMax(), plugins.snapshotEvents()));
        AgentEngine engine = new AgentEngine(
                new AgentHost(
                        state,
                        guard,
                        new KeyRemovals(log, threads.feeds()::of),
                        new ValueStarts(log).acrossParts(),
                        indexes,
                        isClosed::get),
                new AgentEngine.Dependencies(log.logTime().withZone(ZoneOffset.UTC), new SecureRandom()),
                reducers,
                config.agents().isStrict());
        expiry = new IdleExpiry(log, engine::newTxnId, metrics::conversationsExpired);
        Services services = services(state, core, engine);
        var dependencies = new CallDependencies(
                log, redirects(core), guard, metrics, policy, shares, tracing, threads.calls(), threads.feeds());
        grpc = new GrpcServer(grpcSetup(config, tls, build), services, peers, dependencies);
        http = new HttpServer(config, tls, services, dependencies, grpc.served());
    }

    private Redirects redirects(StateService.Node core) {
        var others = config.members().stream()
                .filter(member -> !member.id().equals(config.self().id()))
                .toList();
        return new Redirects(log, others, core.advertised());
    }

    private static @Nullable Path diskOf(NodeConfig config) {
        return config.isInMemory() ? null : config.dataDirectory();
    }

    /** Returns 0 while the node is not ready, when its store may be missing or far behind. */
    private long storeBytes() {
        return health.notReady() == null ? log.statistics().store().fileBytes() : 0;
    }

    private Services services(StateService state, StateService.Node core, AgentEngine engine) {
        return new Services(
                state,
                transactions,
                new HistoryService(state, core),
                past(state, core, config.limits()),
                new ClusterService(core, config, health, Clock.systemUTC(), this::httpPort),
                new DiskUsageService(core, trend),
                new BackupService(state, core),
                new ArchiveService(core, config.archive(), Clock.systemUTC()),
                new TokenService(state, core),
                provider == null ? null : new SignInService(provider, log),
                new Services.AgentLayer(engine, threads.waiters()),
                health);
    }

    private static GrpcServer.Setup grpcSetup(NodeConfig config, @Nullable ApiTls tls, BuildInfo build) {
        return new GrpcServer.Setup(
                config.apiAddress(), tls, config.limits(), config.hasReflection(), build.version(), build.gitSha());
    }

    private static @Nullable SpanExport export(NodeConfig config, BuildInfo build) {
        SpanTarget target = config.spans();
        return target == null ? null : SpanExport.to(target, config.self().id(), build.version());
    }

    private void observe(BuildInfo build, DiskGauge gauge, MemoryIndexes indexes) {
        metrics.showBuild(build.version(), build.gitSha());
        metrics.watchLog(log);
        metrics.watchRuns(log, new StalledWorkCounter(log, indexes)::count);
        NodeArchive archive = config.archive();
        metrics.watchArchive(log, archive == null ? null : archive.baseInterval());
        metrics.watchDisk(
                () -> gauge.space().freeBytes(),
                () -> gauge.space().totalBytes(),
                config.limits().diskReserveBytes());
        metrics.watchReadiness(health::notReady);
        metrics.watchCertificates(config.security()::certificateEnds);
    }

    private static @Nullable OidcProvider provider(@Nullable NodeOidc oidc) {
        return oidc == null ? null : new OidcProvider(oidc, Clock.systemUTC(), System::nanoTime);
    }

    private static AccessPolicy policy(NodeConfig config, ReplicatedLog log, @Nullable OidcProvider provider) {
        NodeSecurity.Tokens tokens = config.security().tokens();
        return tokens == null
                ? AccessPolicy.OPEN
                : new TokenPolicy(
                        log,
                        tokens.bootstrap(),
                        tokens.owner().isEmpty()
                                ? ConfiguredAdmin.ofHash(tokens.adminSha256())
                                : ConfiguredAdmin.ofOwner(tokens.owner()),
                        tokens.separatesDuties(),
                        Clock.systemUTC(),
                        config.audit(),
                        provider);
    }

    private static Services.Past past(StateService state, StateService.Node core, NodeLimits limits) {
        int pageBytesMax = limits.responseBytesMax() - RESPONSE_HEADER_BYTES;
        return new Services.Past(
                new VersionService(state, core, pageBytesMax),
                new DiffService(state, core, pageBytesMax),
                new RevertService(state, core, limits.core()),
                new ProvenanceService(state, core, pageBytesMax),
                new VerifyService(core),
                new NamespaceService(state, core),
                new TimelineService(state, core),
                new MergeService(state, core, limits.core()));
    }

    /** Creates a node from the configuration without starting it. */
    public static StatehouseNode of(NodeConfig config, BuildInfo build) {
        NodeMetrics metrics = new NodeMetrics();
        return new StatehouseNode(config, openLog(config, metrics), build, metrics);
    }

    private static ReplicatedLog openLog(NodeConfig config, NodeMetrics metrics) {
        if (config.isInMemory()) {
            StateMachine state = StateMachine.open(new TreeStore(), Limits.DEFAULT);
            return SoloLog.open(config.self(), state, Clock.systemUTC(), new SecureRandom());
        }
        NodeArchive archive = config.archive();
        return RatisLog.open(
                raftOptions(config), metrics.logMetrics(), archive == null ? null : ArchiveStores.options(archive));
    }

    private static RaftOptions raftOptions(NodeConfig config) {
        LogRetention defaults = LogRetention.DEFAULT;
        RaftOptions options = RaftOptions.of(
                        config.self(), config.members(), config.dataDirectory(), config.firstStart())
                .with(new LogRetention(
                        config.logSegmentBytes(),
                        defaults.purgeBytes(),
                        config.snapshotInterval(),
                        defaults.entriesKept(),
                        config.limits().diskReserveBytes()));
        return new RaftOptions(
                options.self(),
                options.members(),
                options.dataDirectory(),
                options.firstStart(),
                config.electionTimeoutMin(),
                config.electionTimeoutMax(),
                options.entriesInFlightMax(),
                options.batchCommandsMax(),
                options.batchBytesMax(),
                options.queueBytesMax(),
                options.flushInterval(),
                options.limits(),
                options.retention(),
                config.security().memberTls(),
                config.featureLevelMax(),
                config.desiredMembers());
    }

    /** Starts the node and returns once it accepts requests, possibly before a leader is elected. */
    public void start() throws Exception {
        config.warnings().forEach(LOG::warn);
        config.awaitName(config.httpAddress());
        http.start();
        log.start();
        config.awaitName(config.apiAddress());
        policy.start();
        health.started();
        grpc.start();
        disk.start(trend);
        expiry.start();
        var _ = timer.scheduleWithFixedDelay(this::tick, 0, TICK.toMillis(), TimeUnit.MILLISECONDS);
        LOG.info(
                "node serves node={} api={} raft={} http={} data={}",
                config.self().id(),
                new HostPort(config.apiAddress().host(), grpc.port()),
                config.isInMemory() ? "none" : config.self().raftAddress(),
                new HostPort(config.httpAddress().host(), http.port()),
                config.isInMemory() ? "memory" : config.dataDirectory());
    }

    /** Also serves clients in this JVM over the in-process transport. */
    void startInProcess() throws IOException {
        grpc.startInProcess(config.apiAddress());
    }

    private void tick() {
        try {
            transactions.expireDue();
            policy.flush();
            if (provider != null) {
                provider.tick();
            }
            FaultLog.ofProcess().flush();
            grpc.tick();
        } catch (RuntimeException e) {
            // An uncaught exception would cancel the periodic task.
            LOG.error("a periodic task failed; it will be retried", e);
        }
    }

    public int apiPort() {
        return grpc.port();
    }

    public int httpPort() {
        return http.port();
    }

    public ClusterView cluster() {
        return log.cluster();
    }

    /** Returns whether the node is ready and the cluster has reached the node's highest feature level. */
    public boolean isReady() {
        return health.notReady() == null && hasAllFeatures();
    }

    /** Like {@link #isReady}, but also true with a nearly full disk, where reads and deletes still work. */
    boolean isServing() {
        NotReady obstacle = health.notReady();
        return (obstacle == null || obstacle.reason() == NotReady.Reason.DISK_FULL) && hasAllFeatures();
    }

    private boolean hasAllFeatures() {
        return log.query(StateMachine::featureLevel) >= config.featureLevelMax();
    }

    @Override
    public void close() {
        close(ARCHIVE_WAIT, warning -> {});
    }

    /**
     * Stops the node.
     *
     * @param archiveWait how long a single node waits for its archive
     * @param warnings is told if the archive lacks commits afterward
     */
    void close(Duration archiveWait, Consumer<String> warnings) {
        if (!isStopRequested.compareAndSet(false, true)) {
            return;
        }
        step("majority", () -> log.prepareStop(config.limits().shutdownWait()));
        isClosed.set(true);
        LOG.info("node stopping node={}", config.self().id());
        health.stopping();
        grpc.stopping();
        expiry.close();
        step("leadership", this::handOverLeadership);
        deadlines.stopping();
        step("grpc", this::drain);
        step("http", http::close);
        step("archive", () -> completeArchive(archiveWait, warnings));
        timer.shutdownNow();
        disk.close();
        step("log", log::close);
        peers.close();
        step("reducers", reducers::close);
        step("tracing", tracing::close);
        step("audit", policy::stop);
        if (provider != null) {
            step("identity provider", provider::close);
        }
        threads.shutdown();
        deadlines.close();
        metrics.close();
        LOG.info("node stopped node={}", config.self().id());
    }

    /** Runs a shutdown step and logs any failure, so that the remaining steps still run. */
    private void step(String part, Runnable ending) {
        try {
            ending.run();
        } catch (RuntimeException e) {
            LOG.error("a component did not shut down cleanly part={}", part, e);
        }
    }

    private void drain() {
        try {
            grpc.drain(config.limits().shutdownGrace());
        } catch (InterruptedException e) {
            grpc.close();
            Thread.currentThread().interrupt();
        }
    }

    private void completeArchive(Duration timeout, Consumer<String> warnings) {
        NodeArchive archive = config.archive();
        if (archive == null || !isSoleLeader(log.cluster())) {
            return;
        }
        String warning = new FinalUpload(log, archive.baseInterval(), timeout).run();
        if (warning != null) {
            LOG.warn("{}", warning);
            warnings.accept(warning);
        }
    }

    private static boolean isSoleLeader(ClusterView cluster) {
        return cluster.role() == ClusterView.Role.LEADER && cluster.voters().size() == 1;
    }

    /** Transfers leadership before calls are rejected, so that clients can learn the new leader from this node. */
    private void handOverLeadership() {
        ClusterView cluster = log.cluster();
        if (cluster.role() != ClusterView.Role.LEADER || cluster.voters().size() < 2) {
            return;
        }
        try {
            String leader = log.transferLeadership(null).get(HAND_OVER_MAX.toMillis(), TimeUnit.MILLISECONDS);
            LOG.info("leadership handed over leader={} commit_ts={}", leader, cluster.applied());
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("leadership not handed over; the other members will hold an election: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
