package io.statehouse.raft.membership;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.settings.RaftOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the cluster has removed this member, and then ends the process.
 *
 * <p>It asks the leader when Ratis closes this replica unexpectedly, when this member was admitted but is missing from
 * the configuration, and when no leader is known. Otherwise a member that was killed before recording its removal would
 * wait forever and serve stale state.
 */
public final class RemovalDetector extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalDetector.class);

    /** The interval at which a running member checks for signs of removal. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The delay between two rounds of requests to all members. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** The number of maximum election timeouts for which to retry, since the others may be electing a leader. */
    private static final int ELECTION_TIMEOUTS_MAX = 2;

    /** The additional time for which to retry, since Ratis can close a replica before its removal is committed. */
    private static final Duration COMMIT_WAIT = Duration.ofSeconds(5);

    private static final Duration LAST_ATTEMPT_TIMEOUT = Duration.ofSeconds(20);

    private final RaftOptions options;
    private final RaftServer.Division division;
    private final PeerLink link;
    private final DiskGuard guard;
    private final Halt halt;
    private final AtomicBoolean isReported = new AtomicBoolean();
    private volatile boolean hasSeenLeader;

    /** Accessed only by the task's thread. */
    private boolean isAdmitted;

    public RemovalDetector(
            RaftOptions options, RaftServer.Division division, PeerLink link, DiskGuard guard, Halt halt) {
        super(options.self().id() + "-removal-check", POLL_INTERVAL, POLL_INTERVAL);
        this.options = options;
        this.division = division;
        this.link = link;
        this.guard = guard;
        this.halt = halt;
        this.isAdmitted = guard.wasAdmitted();
    }

    @Override
    protected void poll() {
        try {
            boolean isMember = isMember();
            if (isMember && !isAdmitted && isConfigurationApplied()) {
                guard.recordAdmitted();
                isAdmitted = true;
            }
            boolean isDoubtful = !isMember || division.getInfo().getLeaderId() == null;
            if (isAdmitted && isDoubtful && send(link).contains(false)) {
                reportRemoved();
            } else if (isAdmitted && !isDoubtful) {
                // This incarnation holds everything that was committed before its admission.
                guard.deleteRemovedData();
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot delete the data from before this member's removal; it will be retried: {}",
                    FileProblem.of(e));
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot determine whether this node is still a member member={}",
                    options.self().id(),
                    e);
        }
    }

    /**
     * Returns whether the latest configuration includes this peer and it has seen a leader since startup. A member that
     * was removed while it was down never sees a leader.
     */
    public boolean isMember() {
        hasSeenLeader = hasSeenLeader || division.getInfo().getLeaderId() != null;
        return hasSeenLeader && Members.configured(division, division.getId()) != null;
    }

    /** An uncommitted configuration may be rolled back, and a node that appeared only in it was never a member. */
    private boolean isConfigurationApplied() {
        return division.getRaftConf().getLogEntryIndex() <= division.getInfo().getLastAppliedIndex();
    }

    /** Halts after Ratis has closed the replica. Blocks until a leader confirms a removal or the retries end. */
    public void end() {
        if (isReported.get()) {
            return;
        }
        // An interrupted join can also close the replica. Such a node is restarted and can still be added.
        if (guard.wasAdmitted() && !others().isEmpty() && isRemoved()) {
            reportRemoved();
        } else if (isReported.compareAndSet(false, true)) {
            halt.now(ExitCode.ZOMBIE, "Ratis has closed this replica unexpectedly", null);
        }
    }

    private void reportRemoved() {
        if (!isReported.compareAndSet(false, true)) {
            return;
        }
        guard.recordRemoved();
        halt.now(
                ExitCode.REMOVED,
                "the cluster has removed this member; "
                        + (options.desired() == null
                                ? "to add it again, start it with an empty data directory and --join"
                                : "after a restart, it rejoins once members.file lists it"),
                null);
    }

    /** Returns true only if a leader confirms the removal, because the cluster may still need this peer. */
    private boolean isRemoved() {
        long deadline = System.nanoTime()
                + options.electionTimeoutMax()
                        .multipliedBy(ELECTION_TIMEOUTS_MAX)
                        .plus(COMMIT_WAIT)
                        .toNanos();
        Set<Boolean> responses = send(link);
        while (!responses.contains(false) && System.nanoTime() - deadline < 0 && ConditionWait.isOver(PAUSE)) {
            responses = send(link);
        }
        return responses.contains(false)
                || (responses.isEmpty() && options.desired() != null && isRemovedOnLastAttempt());
    }

    /**
     * Asks once more with a long timeout. With a list of members, starting a removed one is routine, and a JVM that has
     * just started may need longer for a TLS handshake than the usual timeout, which discards the connection.
     */
    private boolean isRemovedOnLastAttempt() {
        try (var slow =
                new PeerLink(division.getMemberId().getGroupId().getUuid(), options.tls(), LAST_ATTEMPT_TIMEOUT)) {
            return send(slow).contains(false);
        }
    }

    /** Asks all possible leaders whether this peer is a member, and returns the responses. */
    private Set<Boolean> send(PeerLink via) {
        String peerId = guard.identity().peerId();
        var questions = others().stream()
                .map(member -> via.readMembership(member, peerId))
                .toList();
        Set<Boolean> responses = new HashSet<>();
        for (var question : questions) {
            try {
                responses.add(question.get());
            } catch (ExecutionException e) {
                LOG.debug("ignoring a member that is not the leader or does not respond", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Set.of();
            }
        }
        return Collections.unmodifiableSet(responses);
    }

    /** Returns the possible leaders: the members of the last known configuration and of the startup options. */
    private List<Member> others() {
        var known = division.getRaftConf().getAllPeers().stream().map(Members::member);
        return Stream.concat(known, options.members().stream())
                .filter(member -> !member.raftAddress().equals(options.self().raftAddress()))
                .distinct()
                .toList();
    }
}
