package io.statehouse.raft.membership;

import io.statehouse.raft.ConditionWait;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.settings.RaftOptions;
import java.time.Duration;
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
 * Detects that the cluster has removed this member, and ends the process then.
 *
 * <p>There is doubt when Ratis has closed this replica unasked, when this member does not find itself in the configuration
 * although it once belonged there, and when it knows no leader. One that was killed before it noted its removal would wait
 * for ever otherwise, and serve a stale state.
 */
public final class RemovalDetector extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalDetector.class);

    /** How often a running member looks whether there is doubt. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Between two rounds of questions to all members. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** How many times the longest silence of a leader it goes on asking: the others may be electing one. */
    private static final int SILENCES_MAX = 2;

    private final RaftOptions options;
    private final RaftServer.Division division;
    private final PeerLink link;
    private final DiskGuard guard;
    private final Halt halt;
    private final AtomicBoolean isReported = new AtomicBoolean();
    private volatile boolean hasSeenLeader;

    /** Only the thread uses it. */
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
            if (isAdmitted && isDoubtful && send().contains(false)) {
                reportRemoved();
            }
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot determine whether this node is still a member member={}",
                    options.self().id(),
                    e);
        }
    }

    /**
     * Whether this peer knows that it belongs to the cluster: its latest configuration names it, and it has heard of a leader
     * since it was started. A member that was removed while it was down never hears of a leader.
     */
    public boolean isMember() {
        hasSeenLeader = hasSeenLeader || division.getInfo().getLeaderId() != null;
        return hasSeenLeader && Members.configured(division, division.getId()) != null;
    }

    /** A configuration that is not committed may be rolled back, and a node that was only in it never was a member. */
    private boolean isConfigurationApplied() {
        return division.getRaftConf().getLogEntryIndex() <= division.getInfo().getLastAppliedIndex();
    }

    /** Called once when the replica is closed. Blocks for a few timeouts of the link at most. */
    public void end() {
        if (isReported.get()) {
            return;
        }
        // A join that was interrupted can end so, too. The node is restarted and can still be let in.
        if (guard.wasAdmitted() && isRemoved()) {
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
                "the cluster has removed this member; to add it again, start it with an empty data"
                        + " directory and --join",
                null);
    }

    /** False when no leader says so: a peer that was not removed may be needed. */
    private boolean isRemoved() {
        long deadline = System.nanoTime()
                + options.electionTimeoutMax().multipliedBy(SILENCES_MAX).toNanos();
        Set<Boolean> responses = send();
        while (responses.isEmpty() && System.nanoTime() - deadline < 0 && ConditionWait.isOver(PAUSE)) {
            responses = send();
        }
        return responses.contains(false);
    }

    /** What leaders say: whether this peer is a member. */
    private Set<Boolean> send() {
        String peerId = guard.identity().peerId();
        var questions = others().stream()
                .map(member -> link.readMembership(member, peerId))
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
        return responses;
    }

    /** Possible leaders: the members of the last known configuration, and those of the settings. */
    private List<Member> others() {
        var known = division.getRaftConf().getAllPeers().stream().map(Members::member);
        return Stream.concat(known, options.members().stream())
                .filter(member -> !member.raftAddress().equals(options.self().raftAddress()))
                .distinct()
                .toList();
    }
}
