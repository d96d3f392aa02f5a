package io.statehouse.raft.membership;

import io.statehouse.raft.DesiredMembers;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.MembershipChange;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.settings.RaftOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the voters follow {@link DesiredMembers} on the leader: admits listed nodes that ask, and removes unlisted voters.
 *
 * <p>A voter is replaced or removed only after it has stopped responding. Neither a second process with its name nor
 * a wrong list can therefore evict a working member.
 */
public final class MemberReconciler extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReconciler.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Counted in polls, so that a pause of this process does not count as another's silence. */
    private static final int SILENT_POLLS_MIN = 5;

    /** The smallest cluster that tolerates a failure. Only an operator goes below it. */
    private static final int VOTERS_MIN = 3;

    /** The time for which a response waits for the change, which continues afterward. */
    private static final Duration RESPONSE_WAIT = Duration.ofMillis(200);

    private static final Duration REMOVAL_WAIT = Duration.ofSeconds(10);
    private static final String ADMITTING = "the leader is admitting this node";

    private final RaftOptions options;
    private final RaftServer.Division division;
    private final AppenderRegistry registry;
    private final Membership membership;

    /** The consecutive polls in which each voter has been unresponsive. */
    private volatile Map<RaftPeerId, Integer> silentPolls = Map.of();

    private volatile String lastFailure = "";

    public MemberReconciler(
            RaftOptions options, RaftServer.Division division, AppenderRegistry registry, Membership membership) {
        super(options.self().id() + "-reconciler", POLL_INTERVAL, POLL_INTERVAL);
        this.options = options;
        this.division = division;
        this.registry = registry;
        this.membership = membership;
    }

    /**
     * Starts or continues the admission of a peer whose certificate has been checked. Completes with a status for its
     * operator, which is empty if this member is not the leader.
     */
    public CompletableFuture<String> admit(String peerId) {
        if (!division.getInfo().isLeaderReady()) {
            return CompletableFuture.completedFuture("");
        }
        return CompletableFuture.completedFuture(peerId)
                .thenComposeAsync(
                        this::admitNow,
                        task -> Thread.ofVirtual()
                                .name(options.self().id() + "-admits")
                                .start(task))
                .exceptionally(MemberReconciler::describe);
    }

    private CompletableFuture<String> admitNow(String peerId) {
        String name = Members.name(peerId);
        Member listed = requireListed(name);
        RaftPeerId holder = voters().stream()
                .filter(voter -> Members.name(voter).equals(name))
                .findFirst()
                .orElse(null);
        if (RaftPeerId.valueOf(peerId).equals(holder)) {
            return CompletableFuture.completedFuture(ADMITTING);
        }
        if (holder != null && !isGone(holder)) {
            throw new LogException.ChangeRefused(
                    LogException.Reason.NAME_TAKEN,
                    "voter " + holder + " has this node's name, and is replaced only once it has stopped responding");
        }
        String found = DiskGuard.identityOfNewcomer(listed, options.tls()).peerId();
        if (!found.equals(peerId)) {
            throw new LogException.ChangeRefused(
                    LogException.Reason.OTHER_NODE,
                    "the node at the listed address " + listed.raftAddress() + " is " + found + ", not " + peerId);
        }
        return change(holder == null ? new MembershipChange.Add(listed) : new MembershipChange.Replace(name, listed))
                .thenApply(done -> ADMITTING)
                .completeOnTimeout(ADMITTING, RESPONSE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private Member requireListed(String name) {
        DesiredMembers desired = options.desired();
        String leader = "the leader, " + options.self().id() + ", ";
        if (desired == null) {
            throw new LogException.ChangeRefused(
                    LogException.Reason.NO_SUCH_MEMBER,
                    leader + "runs without members.file; use statehousectl cluster add or replace");
        }
        return desired.read().stream()
                .filter(member -> member.id().equals(name))
                .findFirst()
                .orElseThrow(() -> new LogException.ChangeRefused(
                        LogException.Reason.NO_SUCH_MEMBER, leader + "does not list " + name + " in its members.file"));
    }

    @Override
    protected void poll() {
        DesiredMembers desired = options.desired();
        if (desired == null || !division.getInfo().isLeaderReady()) {
            silentPolls = Map.of();
            return;
        }
        try {
            List<RaftPeerId> voters = voters();
            silentPolls = voters.stream()
                    .filter(this::isSilent)
                    .collect(Collectors.toUnmodifiableMap(
                            voter -> voter,
                            voter -> Math.min(SILENT_POLLS_MIN, silentPolls.getOrDefault(voter, 0) + 1)));
            Set<String> listed = Members.ids(desired.read());
            for (RaftPeerId voter : voters) {
                if (voters.size() > VOTERS_MIN && isGone(voter) && !listed.contains(Members.name(voter))) {
                    // Waiting keeps the next poll from counting the voters before this removal.
                    change(new MembershipChange.Remove(Members.name(voter)))
                            .get(REMOVAL_WAIT.toSeconds(), TimeUnit.SECONDS);
                    return;
                }
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("an unlisted voter was not removed; it will be retried", e);
        } catch (RuntimeException e) {
            LOG.warn("the comparison of the voters with members.file failed; it will be retried", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private List<RaftPeerId> voters() {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .toList();
    }

    private boolean isSilent(RaftPeerId voter) {
        return !voter.equals(division.getId()) && !registry.isResponsive(voter);
    }

    private boolean isGone(RaftPeerId voter) {
        return isSilent(voter) && silentPolls.getOrDefault(voter, 0) >= SILENT_POLLS_MIN;
    }

    private CompletableFuture<Void> change(MembershipChange change) {
        CompletableFuture<Void> result;
        try {
            result = membership.change(change);
        } catch (IOException | LogException e) {
            result = CompletableFuture.failedFuture(e);
        }
        return result.whenComplete((done, failure) -> {
            String reason = failure == null ? "" : describe(failure);
            if (!reason.isEmpty() && !reason.equals(lastFailure)) {
                LOG.warn("the voters cannot follow members.file yet: {} change={}", reason, change);
            }
            lastFailure = reason;
        });
    }

    private static String describe(Throwable failure) {
        return String.valueOf(RatisFailures.notChanged(failure).getMessage());
    }
}
