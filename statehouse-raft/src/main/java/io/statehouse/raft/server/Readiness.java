package io.statehouse.raft.server;

import io.statehouse.raft.LogException;
import io.statehouse.raft.Members;
import io.statehouse.raft.NotReady;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.clock.ClusterClock;
import io.statehouse.raft.membership.AdmissionRequests;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.propose.GroupCommit;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.read.LagProbe;
import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Reports whether this member would accept a write as the leader, or else knows a leader and has caught up with it. */
final class Readiness {
    private final RaftServer.Division division;
    private final AppenderRegistry registry;
    private final ClusterClock clock;
    private final GroupCommit proposals;
    private final PeerLink link;
    private final LagProbe lag;
    private final @Nullable AdmissionRequests admission;

    Readiness(
            RaftServer.Division division,
            AppenderRegistry registry,
            ClusterClock clock,
            GroupCommit proposals,
            PeerLink link,
            LagProbe lag,
            @Nullable AdmissionRequests admission) {
        this.division = division;
        this.registry = registry;
        this.clock = clock;
        this.proposals = proposals;
        this.link = link;
        this.lag = lag;
        this.admission = admission;
    }

    /** Returns why this member is not ready, or null if it is. */
    @Nullable
    NotReady whyNotReady() {
        if (!isConfigured()) {
            return notAMember();
        }
        NotReady ofMember = whyMemberNotReady();
        if (ofMember != null) {
            return ofMember;
        }
        return division.getInfo().isLeader() ? proposals.whyNotReady() : whyFollowerNotReady();
    }

    /** Returns why callers should use another node, or null. Without a leader, no other node is known to be better. */
    @Nullable
    NotReady whyBehind() {
        if (!isConfigured()) {
            return notAMember();
        }
        return lag.isBehind()
                        && !division.getInfo().isLeader()
                        && division.getInfo().getLeaderId() != null
                ? whyFollowerNotReady()
                : null;
    }

    /** Returns whether this member leads, or is in contact with a leader and has caught up with it. */
    boolean isCaughtUp() {
        return whyMemberNotReady() == null && (division.getInfo().isLeader() || lag.isCaughtUp());
    }

    private boolean isConfigured() {
        return Members.configured(division, division.getId()) != null;
    }

    private NotReady notAMember() {
        String status = admission == null ? null : admission.status();
        return new NotReady(
                NotReady.Reason.NOT_A_MEMBER,
                status == null
                        ? "this node is not a member of the cluster, or has not learned yet that it is"
                        : "this node is waiting for admission: " + status);
    }

    private @Nullable NotReady whyFollowerNotReady() {
        return lag.isCaughtUp()
                ? null
                : new NotReady(NotReady.Reason.CATCHING_UP, "this member has not caught up with the leader");
    }

    /** Returns why this member is not ready, ignoring the command queue. Explains why the queue is closed. */
    private @Nullable NotReady whyMemberNotReady() {
        if (division.getInfo().isLeader()) {
            return whyLeaderNotReady();
        }
        return division.getInfo().getLeaderId() == null
                ? new NotReady(NotReady.Reason.NO_LEADER, link.withFailures(LogException.NotLeader.UNKNOWN))
                : null;
    }

    LogException refusal() {
        NotReady obstacle = whyMemberNotReady();
        if (obstacle == null) {
            return RatisFailures.notLeading(division);
        }
        return obstacle.reason() == NotReady.Reason.NO_LEADER
                ? new LogException.NotLeader(null, obstacle.toString())
                : new LogException.Unavailable(obstacle.toString(), null);
    }

    private @Nullable NotReady whyLeaderNotReady() {
        if (!hasMajority(division.getRaftConf().getCurrentPeers())) {
            return new NotReady(
                    NotReady.Reason.NO_MAJORITY,
                    link.withFailures("this leader cannot reach a majority of the members"));
        }
        if (!division.getInfo().isLeaderReady()) {
            return new NotReady(
                    NotReady.Reason.CATCHING_UP, "this leader has not yet applied the entries of earlier terms");
        }
        if (!clock.agreed().isDone()) {
            return new NotReady(
                    NotReady.Reason.LOG_TIME,
                    link.withFailures("this leader has not compared its clock with those of a majority yet"));
        }
        return null;
    }

    private boolean hasMajority(Collection<RaftPeer> voters) {
        long responsive = voters.stream()
                .filter(voter -> voter.getId().equals(division.getId()) || registry.isResponsive(voter.getId()))
                .count();
        return 2 * responsive > voters.size();
    }
}
