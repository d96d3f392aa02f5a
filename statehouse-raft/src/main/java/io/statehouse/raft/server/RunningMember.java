package io.statehouse.raft.server;

import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.Halt;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.MembershipChange;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.Sender;
import io.statehouse.raft.StateCopy;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.apply.StateFlusher;
import io.statehouse.raft.apply.TimedCommands;
import io.statehouse.raft.archive.ArchiveOptions;
import io.statehouse.raft.archive.ArchivedMember;
import io.statehouse.raft.archive.Archiver;
import io.statehouse.raft.archive.FoundingCheck;
import io.statehouse.raft.cleanup.CleanupCoordinator;
import io.statehouse.raft.cleanup.RaftScrubbers;
import io.statehouse.raft.cleanup.Scrubber;
import io.statehouse.raft.clock.ClockRounds;
import io.statehouse.raft.clock.MemberTime;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.membership.AdmissionRequests;
import io.statehouse.raft.membership.ClusterViewReader;
import io.statehouse.raft.membership.FeatureLevels;
import io.statehouse.raft.membership.LeadershipTransfer;
import io.statehouse.raft.membership.MemberConnections;
import io.statehouse.raft.membership.MemberReconciler;
import io.statehouse.raft.membership.Membership;
import io.statehouse.raft.membership.RemovalDetector;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.peer.PeerService;
import io.statehouse.raft.propose.GroupCommit;
import io.statehouse.raft.propose.LeaderStamp;
import io.statehouse.raft.propose.PendingCommand;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.read.LagProbe;
import io.statehouse.raft.read.ReadBarrier;
import io.statehouse.raft.read.ReadRoute;
import io.statehouse.raft.settings.RaftEnvironment;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.raft.snapshot.SnapshotInstall;
import io.statehouse.raft.snapshot.SnapshotSender;
import io.statehouse.raft.stop.StopGuard;
import io.statehouse.raft.stop.StopStatus;
import io.statehouse.raft.stop.Surveyor;
import io.statehouse.statemachine.StoreFailedException;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.ExpireDue;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.SystemCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The components of a running member, created in constructor order and closed in reverse. */
public final class RunningMember implements GroupCommit.Leadership, TimedCommands.Watched {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);

    // RatisLog and the Ratis callbacks access the non-private fields directly.
    final DiskGuard guard;
    final ReadRoute reads;
    final MemberTime time;
    final GroupCommit proposals;
    final ClusterViewReader view;
    final StateFlusher flusher;
    final Membership membership;
    final Readiness readiness;
    final StopGuard stopGuard;
    final RemovalDetector removal;
    final LeadershipTransfer transfer;
    final PeerLink link;
    final CleanupCoordinator cleanup;
    final @Nullable Archiver archiver;
    final long forwardingKey;

    private final RaftOptions options;
    private final UUID clusterId;
    private final ExecutorService repliesThread;
    private final Replica replica;
    private final SnapshotDirectory directory;
    private final AppenderRegistry registry;
    private final ReadBarrier barrier;
    private final ClockRounds clockRounds;
    private final SnapshotSender sender;
    private final SnapshotInstall install;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final ClientId clientId = ClientId.randomId();
    private final TimedCommands timedCommands;
    private final FeatureLevels features;
    private final @Nullable FoundingCheck founding;
    private final MemberConnections connections;
    private final MemberReconciler reconciler;
    private final @Nullable AdmissionRequests admission;
    private final Watchdog watchdog;
    private final Scrubber scrubber;
    private final LagProbe lag;
    private volatile boolean isClosing;

    RunningMember(RaftOptions options, RaftEnvironment environment, DiskGuard guard, @Nullable ArchiveOptions archive)
            throws IOException {
        this.options = options;
        this.forwardingKey = environment.random().nextLong();
        Halt halt = environment.halt();
        this.guard = guard;
        this.clusterId = Objects.requireNonNull(guard.identity().clusterId(), "the guard knows the cluster");
        String id = options.self().id();
        this.repliesThread = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name(id + "-replies").daemon().factory());
        this.replica = new Replica(halt, repliesThread, environment.observer(), options.featureLevelMax());
        this.directory = new SnapshotDirectory(guard.stateDirectory(), options.limits(), halt);
        directory.prepare();
        guard.verifyLog(replica.open(directory));

        this.registry = new AppenderRegistry(options.electionTimeoutMax());
        this.barrier = new ReadBarrier(this::division, registry, options.electionTimeoutMax(), this::whenOpen);
        this.link = new PeerLink(clusterId, options.tls(), options.electionTimeoutMax());
        Duration readTimeout = options.electionTimeoutMax().multipliedBy(2);
        this.reads = new ReadRoute(this::division, barrier, link, replica, readTimeout);
        this.time = new MemberTime(environment.clock(), replica);
        var stamps = new LeaderStamp(time.logTime(), environment.random());
        this.proposals = new GroupCommit(
                new GroupCommit.Wiring(options, stamps, environment, repliesThread), this::submit, this);
        replica.onApplied(proposals::applied);
        this.sender = new SnapshotSender(
                id, replica, directory, () -> division().getRaftLog().getStartIndex());
        this.install = new SnapshotInstall(id, link::fetchSnapshot, replica, directory, guard);
        this.server = new RatisServerFactory(options, clusterId, guard, registry)
                .build(new RatisStateMachine(this, replica, directory, halt), peerHandlers(), environment.change());
        this.division = server.getDivision(RaftGroupId.valueOf(clusterId));
        this.view =
                new ClusterViewReader(clusterId, options.self(), division, link.addresses(), replica, registry, sender);
        var archived = new ArchivedMember(
                id,
                division,
                replica,
                directory,
                time::now,
                environment.random(),
                () -> proposeInternal(new ExpireDue()));
        this.archiver = archive == null ? null : new Archiver(archive, clusterId, archived);
        this.founding = archiver == null
                ? null
                : new FoundingCheck(
                        archiver,
                        clusterId,
                        archived,
                        command -> propose(PendingCommand.of(Sender.INTERNAL, command)),
                        this::refusal);
        LongSupplier unarchived = archiver == null ? () -> Long.MAX_VALUE : archiver::neededIndex;
        this.flusher = new StateFlusher(
                options,
                replica,
                guard,
                halt,
                new StateFlusher.Raft(division, registry::slowestIndex, sender::oldestIndex, unarchived));
        this.timedCommands = new TimedCommands(id, time.logTime(), this, this::proposeInternal);
        this.clockRounds = new ClockRounds(id, time.clock(), link, () -> Members.otherVoters(division()));
        this.features = new FeatureLevels(options, link, this, view, this::proposeInternal);
        this.membership = new Membership(options.tls(), features, division, registry);
        this.reconciler = new MemberReconciler(options, division, registry, membership);
        DesiredMembers desired = options.desired();
        this.admission = desired == null ? null : new AdmissionRequests(desired, link, guard);
        this.connections = new MemberConnections(options, link, division, registry, membership);
        this.lag = new LagProbe(division, link, () -> replica.entries().reached());
        this.readiness = new Readiness(division, registry, time.clock(), proposals, link, lag, admission);
        this.stopGuard = new StopGuard(
                new Surveyor(division, link, reads, this::stopStatus)::survey,
                options.electionTimeoutMax(),
                environment.random());
        this.transfer = new LeadershipTransfer(division, registry, proposals, link, options.electionTimeoutMax());
        this.removal = new RemovalDetector(options, division, link, guard, halt);
        this.scrubber = new Scrubber(id, replica, directory, guard, flusher, time::now, archiver);
        var scrubbers = new RaftScrubbers(division, view, link, scrubber);
        this.cleanup = new CleanupCoordinator(
                id, this, scrubbers, time::now, command -> propose(PendingCommand.of(Sender.INTERNAL, command)));
        this.watchdog = new Watchdog(division, replica, proposals, removal, halt);
    }

    /** Returns the handlers for other members' requests. Lambdas defer access to fields that are not yet assigned. */
    private PeerService.Handlers peerHandlers() {
        return new PeerService.Handlers(
                barrier::confirmToAll,
                sender::send,
                time.clock()::ownMillis,
                time.clock()::agreedMillis,
                peer -> Members.isMember(division(), peer),
                announcement -> connections.isKnown(announcement),
                peer -> reconciler.admit(peer),
                () -> division().getRaftLog().getFlushIndex(),
                () -> replica.entries().reached(),
                () -> division().getInfo().getCurrentTerm(),
                request -> scrubber.respond(request),
                () -> stopStatus().encode(),
                options.featureLevelMax(),
                forwardingKey);
    }

    private StopStatus stopStatus() {
        return new StopStatus(
                division.getId().toString(),
                stopGuard.intent(),
                readiness.isCaughtUp(),
                replica.entries().reached());
    }

    void start() throws IOException {
        server.start();
        lag.start();
        connections.start();
        clockRounds.start();
        proposals.start();
        flusher.start();
        timedCommands.start();
        watchdog.start();
        removal.start();
        features.start();
        if (admission != null) {
            reconciler.start();
            admission.start();
        }
        cleanup.start();
        if (archiver != null) {
            archiver.start();
        }
        if (founding != null) {
            founding.start();
        }
        long reached = replica.commits().reached();
        LOG.info(
                "member started member={} cluster={} commit_ts={}",
                options.self().id(),
                clusterId,
                reached);
    }

    public RaftServer.Division division() {
        return division;
    }

    Replica replica() {
        return replica;
    }

    public AppenderRegistry registry() {
        return registry;
    }

    CompletableFuture<Reply> propose(PendingCommand command) {
        features.requireActive(command.command());
        return founding == null || command.command() instanceof SystemCommand
                ? proposals.propose(command)
                : founding.whenOpen(() -> proposals.propose(command));
    }

    private CompletableFuture<Long> whenOpen(Supplier<CompletableFuture<Long>> round) {
        return founding == null ? round.get() : RatisLog.orFailed(() -> founding.whenOpen(round));
    }

    /** Proposes an internal command and ignores the outcome, because a later attempt proposes an equivalent one. */
    private void proposeInternal(Command command) {
        var _ = propose(PendingCommand.of(Sender.INTERNAL, command));
    }

    StateCopy copy() {
        try {
            return replica.copy(directory);
        } catch (IOException | StoreFailedException e) {
            throw new LogException.Unavailable("the state cannot be copied: " + e.getMessage(), e);
        }
    }

    /** Submits an entry to Ratis in process. */
    CompletableFuture<RaftClientReply> submit(long batchId, byte[] entry) throws IOException {
        var request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(division.getId())
                .setGroupId(division.getMemberId().getGroupId())
                .setCallId(batchId)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        // Bypass RaftServer's own method, which blocks a thread for each request.
        return ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request);
    }

    @Override
    public boolean isLeading() {
        return division.getInfo().isLeaderReady();
    }

    @Override
    public <T> T query(Function<StateMachine, T> question) {
        return replica.query(question);
    }

    @Override
    public LogException refusal() {
        return readiness.refusal();
    }

    @Override
    public LogException refusal(@Nullable Throwable cause) {
        return RatisFailures.refused(division, cause);
    }

    void onLeaderReady() {
        LOG.info(
                "this member is the leader member={} term={} commit_ts={}",
                options.self().id(),
                division.getInfo().getCurrentTerm(),
                replica.commits().reached());
        time.logTime().restart();
        // Runs immediately, except just after startup, when the clocks have not been compared yet.
        var _ = time.clock().agreed().thenRun(this::openIfLeading);
    }

    private void openIfLeading() {
        if (division.getInfo().isLeader()) {
            proposals.open();
            if (archiver != null) {
                archiver.wake();
            }
            features.pollNow();
            if (founding != null) {
                founding.pollNow();
            }
        }
    }

    void onNotLeader() {
        LOG.info("this member is no longer the leader member={}", options.self().id());
        proposals.stop();
        time.logTime().restart();
        barrier.onNotLeader();
        if (archiver != null) {
            archiver.wake();
        }
    }

    /** Installs a checkpoint from the leader, and completes with its log position. */
    CompletableFuture<TermIndex> fetchSnapshot(Member leader, TermIndex firstInLog) {
        return install.start(leader, firstInLog);
    }

    /** Called when Ratis closes the state machine. */
    void onClosed() {
        if (!isClosing) {
            // Ratis closes a replica that was removed from the cluster or that it cannot keep running.
            removal.end();
        }
        replica.close(new LogException.Unavailable("this member is closed", null));
    }

    /** Starts a membership change. Blocks while it requests the joining node's identity. */
    CompletableFuture<Void> change(MembershipChange change) {
        try {
            return membership.change(change);
        } catch (IOException e) {
            throw RatisFailures.notChanged(e);
        }
    }

    /** Stops as if the process had been killed, as far as that is possible in process. For tests. */
    void abandon() {
        closeThreads();
        boolean _ = closeServer();
        guard.close();
    }

    /** Transfers leadership, flushes the state to disk, and stops. */
    void close() {
        if (archiver != null) {
            archiver.drain();
            archiver.resign();
        }
        transfer.beforeLeaving();
        closeThreads();
        replica.makeDurable();
        // Only a log that was closed cleanly contains everything that was written to it.
        if (closeServer()) {
            guard.recordCleanStop();
        }
        guard.close();
        LOG.info("member left member={}", options.self().id());
    }

    private void closeThreads() {
        isClosing = true;
        watchdog.close();
        if (founding != null) {
            founding.close();
        }
        if (archiver != null) {
            archiver.close();
        }
        if (admission != null) {
            admission.close();
        }
        reconciler.close();
        lag.close();
        removal.close();
        cleanup.close();
        scrubber.close();
        features.close();
        timedCommands.close();
        flusher.close();
    }

    private boolean closeServer() {
        connections.close();
        clockRounds.close();
        proposals.close();
        sender.close();
        install.close();
        try {
            server.close();
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("Ratis did not close cleanly member={}", options.self().id(), e);
            return false;
        } finally {
            link.close();
            repliesThread.shutdown();
        }
    }
}
