package org.apache.ratis.server.impl;

import io.statehouse.raft.membership.ElectionOrder;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.grpc.server.ServerConnections;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;

/**
 * Starts an election one timeout after the leader's last message. The patched {@link FollowerState} runs it on its thread.
 *
 * <p>Ratis sleeps a full timeout before it checks the age of the last message, so it can take two timeouts to detect a dead leader.
 * This timer sleeps only for the remainder. It is in Ratis's package because the server's internals are package-private.
 */
final class ElectionTimer {
    private static final Logger LOG = FollowerState.LOG;

    /** Fraction of the timeout after which failed peer connections are retried, so that they are ready for the vote. */
    private static final double RECONNECT_AT = 0.5;

    /** Poll interval once the timeout has elapsed but this follower may not start an election yet. */
    private static final long POLL_MS = 10;

    /** Extra maximum timeouts that a follower with a backlog waits: enough for every other voter's slot and a slow vote. */
    private static final int BACKLOG_TIMEOUTS = 2;

    private final FollowerState follower;
    private final RaftServerImpl server;
    private final BooleanSupplier isRunning;

    ElectionTimer(FollowerState follower, RaftServerImpl server, BooleanSupplier isRunning) {
        this.follower = follower;
        this.server = server;
        this.isRunning = isRunning;
    }

    /** Returns when an election has started or the follower is stopped. */
    void run() {
        try {
            while (shouldRun() && !tryTimeout()) {
                LOG.debug("{} restarts its election timer", follower);
            }
        } catch (InterruptedException e) {
            LOG.debug("{} is interrupted", follower);
            Thread.currentThread().interrupt();
        }
    }

    private boolean shouldRun() {
        return isRunning.getAsBoolean()
                && (server.getInfo().isFollower() || server.getInfo().isListener());
    }

    /** Survives exceptions, because a voter without a timer would never start an election again. */
    private boolean tryTimeout() throws InterruptedException {
        try {
            return awaitTimeout();
        } catch (RuntimeException e) {
            LOG.warn("{} restarts its election timer after a failure", follower, e);
            TimeDuration.valueOf(POLL_MS, TimeUnit.MILLISECONDS).sleep();
            return false;
        }
    }

    /** Waits for one timeout of silence and starts an election. Returns false if the timer must restart instead. */
    private boolean awaitTimeout() throws InterruptedException {
        TimeDuration timeout = timeout();
        long timeoutMs = timeout.toLong(TimeUnit.MILLISECONDS);
        boolean isReconnected = false;
        for (Timestamp last = follower.getLastRpcTime(); shouldRun(); last = follower.getLastRpcTime()) {
            long silenceMs = last.elapsedTimeMs();
            if (!isReconnected && silenceMs >= timeoutMs * RECONNECT_AT) {
                ServerConnections.tryAgain(server.getServerRpc(), others());
                isReconnected = true;
            }
            long remaining = (isReconnected ? timeoutMs : (long) (timeoutMs * RECONNECT_AT)) - silenceMs;
            if (isReconnected && remaining <= 0 && startElection(timeout)) {
                return true;
            }
            TimeDuration extra = TimeDuration.valueOf(Math.max(remaining, POLL_MS), TimeUnit.MILLISECONDS)
                    .sleep();
            if (extra.compareTo(server.getSleepDeviationThreshold()) > 0) {
                // This process was paused, so the leader's messages may be waiting to be read.
                LOG.warn("{} slept {} too long and restarts its election timer", follower, extra);
                timeout.sleep();
                return false;
            }
            if (remaining > 0 && !last.equals(follower.getLastRpcTime())) {
                return false;
            }
        }
        return false;
    }

    private TimeDuration timeout() {
        TimeDuration random = server.getRandomElectionTimeout();
        if (random.compareTo(server.properties().minRpcTimeout()) < 0) {
            // The first election after startup has its own, shorter range.
            return random;
        }
        List<String> voters = server.getState().getRaftConf().getCurrentPeers().stream()
                .map(peer -> peer.getId().toString())
                .toList();
        RaftPeerId leaderId = server.getState().getLeaderId();
        String leader = leaderId == null ? "" : leaderId.toString();
        String self = server.getId().toString();
        long millis = ElectionOrder.timeoutMs(
                ElectionOrder.rank(self, leader, voters),
                ElectionOrder.turns(leader, voters),
                server.properties().minRpcTimeoutMs(),
                server.properties().maxRpcTimeoutMs(),
                ThreadLocalRandom.current().nextDouble());
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }

    private List<RaftPeerId> others() {
        return server.getState().getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(server.getId()))
                .toList();
    }

    private boolean startElection(TimeDuration timeout) {
        synchronized (server) {
            if (!mayStartElection(timeout)) {
                return false;
            }
            LOG.info(
                    "{} stands for election after {} ms of silence with {} committed entries to apply",
                    follower,
                    follower.getLastRpcTime().elapsedTimeMs(),
                    backlog());
            server.getLeaderElectionMetrics().onLeaderElectionTimeout();
            server.changeToCandidate(false);
            return true;
        }
    }

    private boolean mayStartElection(TimeDuration timeout) {
        return follower.getOutstandingOp() == 0
                && isRunning.getAsBoolean()
                && server.getInfo().isFollower()
                && !follower.lostMajorityHeartbeatsRecently()
                && server.isRunning()
                // Last, because only a running server knows its applied index.
                && follower.getLastRpcTime().elapsedTime().compareTo(requiredSilence(timeout)) >= 0;
    }

    /**
     * Returns how long the leader must have been silent before this follower starts an election.
     *
     * <p>A new leader accepts no commands until it has applied all committed entries, which can take seconds after a restart. A
     * follower with such a backlog lets the others go first. The wait is bounded, because their logs may lack entries that it has.
     */
    TimeDuration requiredSilence(TimeDuration timeout) {
        return backlog() > 0 ? timeout.add(server.properties().maxRpcTimeout().multiply(BACKLOG_TIMEOUTS)) : timeout;
    }

    /** Returns the number of entries that are known to be committed and are not applied. */
    private long backlog() {
        // After a restart, Ratis's commit index can be below the applied index.
        return Math.max(
                0,
                server.getRaftLog().getLastCommittedIndex() - server.getInfo().getLastAppliedIndex());
    }
}
