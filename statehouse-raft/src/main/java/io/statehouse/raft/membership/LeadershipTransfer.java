package io.statehouse.raft.membership;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.propose.GroupCommit;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.read.BarrierAppender;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another voter: drains pending proposals, waits until the successor has the whole log, and
 * makes it start an election.
 *
 * <p>The configuration is not changed. Ratis's own transfer raises the successor's priority through two membership
 * changes, and leaves it raised if the leader dies between them.
 */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    /** A voter that does not report its applied index within this time is the last choice. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

    private static final long NO_RESPONSE = Long.MIN_VALUE;

    private final RaftServer.Division division;
    private final AppenderRegistry registry;
    private final GroupCommit proposals;
    private final PeerLink link;
    private final Duration timeout;
    private final ReentrantLock lock = new ReentrantLock();

    public LeadershipTransfer(
            RaftServer.Division division,
            AppenderRegistry registry,
            GroupCommit proposals,
            PeerLink link,
            Duration electionMax) {
        this.division = division;
        this.registry = registry;
        this.proposals = proposals;
        this.link = link;
        this.timeout = electionMax.multipliedBy(2);
    }

    /** Blocks until the successor is the leader, and returns its id. Fails if another transfer is in progress. */
    public String run(@Nullable String memberId) throws InterruptedException {
        if (!lock.tryLock()) {
            throw new LogException.Unavailable("leadership is already being handed over", null);
        }
        try {
            return runAlone(memberId);
        } finally {
            lock.unlock();
        }
    }

    /** Transfers leadership before shutdown, if this member is the leader and there is a successor. */
    public void beforeLeaving() {
        try {
            if (division.getInfo().isLeader()
                    && division.getRaftConf().getCurrentPeers().size() > 1) {
                String _ = run(null);
            }
        } catch (LogException e) {
            LOG.warn(
                    "stopping without a successor member={} reason={}", Members.name(division.getId()), e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String runAlone(@Nullable String memberId) throws InterruptedException {
        requireLeading();
        if (memberId != null && memberId.equals(Members.name(division.getId()))) {
            return memberId;
        }
        BarrierAppender successor = successor(memberId);
        // Check again, because polling the voters can take up to a second.
        requireLeading();
        proposals.stop(() -> new LogException.Unavailable("leadership is being handed over", null));
        try {
            return handOver(successor);
        } finally {
            // Close before checking: if this member becomes leader later, it opens the queue itself.
            proposals.stop();
            if (division.getInfo().isLeaderReady()) {
                proposals.open();
            }
        }
    }

    private void requireLeading() {
        if (!division.getInfo().isLeaderReady()) {
            throw RatisFailures.notLeading(division);
        }
    }

    /**
     * Chooses the named voter, or else the responsive voter with the highest applied index. A new leader accepts no
     * commands until it has applied all committed entries.
     */
    private BarrierAppender successor(@Nullable String memberId) {
        var voters = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .toList();
        var contenders = registry.appenders().values().stream()
                .filter(appender -> voters.contains(appender.getFollowerId()))
                .filter(appender -> memberId == null
                        ? isResponsive(appender)
                        : Members.name(appender.getFollowerId()).equals(memberId))
                .map(this::contender)
                .toList();
        // All requests are already in flight, so the waits overlap.
        return contenders.stream()
                .max(Comparator.<Contender>comparingLong(contender -> contender.applied.join())
                        .thenComparingLong(contender -> contender.appender.heldIndex()))
                .map(Contender::appender)
                .orElseThrow(() -> new LogException.Unavailable(
                        memberId == null
                                ? "no other voter has responded recently"
                                : "member '" + memberId + "' is not a voter of this cluster",
                        null));
    }

    /**
     * A possible successor.
     *
     * @param applied its last applied log index, or its last stored index if it runs an earlier release
     */
    private record Contender(BarrierAppender appender, CompletableFuture<Long> applied) {}

    private Contender contender(BarrierAppender appender) {
        Member member = Members.member(appender.getFollower().getPeer());
        var applied = link.readApplied(member)
                .exceptionally(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? appender.heldIndex()
                        : NO_RESPONSE)
                .completeOnTimeout(NO_RESPONSE, RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        return new Contender(appender, applied);
    }

    private boolean isResponsive(BarrierAppender appender) {
        return appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < timeout.toMillis();
    }

    private String handOver(BarrierAppender successor) throws InterruptedException {
        RaftPeerId id = successor.getFollowerId();
        long deadline = System.nanoTime() + timeout.toNanos();
        await(deadline, proposals::isIdle, "pending proposals did not finish");
        await(deadline, () -> holdsAll(successor), "member '" + id + "' did not catch up");
        callElection(id);
        await(deadline, () -> id.equals(division.getInfo().getLeaderId()), "member '" + id + "' was not elected");
        return Members.name(id);
    }

    private boolean holdsAll(BarrierAppender successor) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        return last != null && successor.heldIndex() >= last.getIndex();
    }

    private void callElection(RaftPeerId successor) {
        TermIndex last = division.getRaftLog().getLastEntryTermIndex();
        var header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(division.getId().toByteString())
                .setReplyId(successor.toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(division.getGroup().getGroupId()));
        var request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderLastEntry(last.toProto())
                .build();
        try {
            var reply = division.getRaftServer().getServerRpc().startLeaderElection(request);
            if (!reply.getServerReply().getSuccess()) {
                throw new LogException.Unavailable("member '" + successor + "' refused to stand for election", null);
            }
        } catch (IOException | StatusRuntimeException e) {
            // A stopped successor causes a StatusRuntimeException, which must not abort this member's shutdown.
            throw new LogException.Unavailable(
                    "the leadership transfer request to member '" + successor + "' failed", e);
        }
    }

    private static void await(long deadline, BooleanSupplier condition, String otherwise) throws InterruptedException {
        ConditionWait.until(deadline, condition, () -> new LogException.Unavailable(otherwise + " in time", null));
    }
}
