package io.statehouse.raft.membership;

import io.statehouse.raft.LogException;
import io.statehouse.raft.LogException.Reason;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.MembershipChange;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.NodeIdentity;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.tls.MemberTls;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the membership on the leader, with one joint consensus step per change.
 *
 * <p>The leader requests a joining node's identity, and accepts it only if its directory belongs to this cluster and
 * has never voted. Ratis copies the state to it and changes the configuration once it has caught up. All checks run
 * before Ratis is called, because an exception partway through would block every later change
 * (docs/design/membership.md).
 */
public final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final MemberTls tls;
    private final FeatureLevels levels;
    private final RaftServer.Division division;
    private final AppenderRegistry registry;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final AtomicReference<@Nullable PendingChange> inFlight = new AtomicReference<>();

    /** A change that this member started as the leader of the given term. */
    private record PendingChange(MembershipChange change, long term, CompletableFuture<Void> end) {
        boolean isOver(long present) {
            return end.isDone() || term != present;
        }
    }

    public Membership(MemberTls tls, FeatureLevels levels, RaftServer.Division division, AppenderRegistry registry) {
        this.tls = tls;
        this.levels = levels;
        this.division = division;
        this.registry = registry;
    }

    /**
     * Completes when the change is committed, or immediately if there is nothing to change. Blocks while it contacts
     * the joining node. Only one change runs at a time: a retry joins it, and a different change is rejected.
     */
    public CompletableFuture<Void> change(MembershipChange change) throws IOException {
        if (!division.getInfo().isLeaderReady()) {
            throw RatisFailures.notLeading(division);
        }
        var requested = new PendingChange(change, division.getInfo().getCurrentTerm(), new CompletableFuture<>());
        var first = Objects.requireNonNull(
                inFlight.updateAndGet(known -> known == null || known.isOver(requested.term()) ? requested : known));
        // Each request has its own future, so the two are equal only if this call installed its request.
        if (!first.equals(requested)) {
            if (first.change().equals(change)) {
                return first.end().copy();
            }
            throw new LogException.ChangeRefused(
                    Reason.IN_PROGRESS, "another membership change is in progress: " + first.change());
        }
        try {
            var _ = begin(change).whenComplete((done, failure) -> {
                if (failure == null) {
                    requested.end().complete(null);
                } else {
                    requested.end().completeExceptionally(failure);
                }
            });
            return requested.end().copy();
        } catch (IOException | RuntimeException refusal) {
            // Concurrent requests for the same change get the same result.
            requested.end().completeExceptionally(refusal);
            throw refusal;
        }
    }

    /** Throws if {@link #change} would reject the change now. Blocks while it contacts the joining node. */
    public void requirePossible(MembershipChange change) {
        List<RaftPeer> voters = List.copyOf(division.getRaftConf().getCurrentPeers());
        requireMajority(wanted(change, voters), voters);
    }

    /**
     * Writes the voters' current addresses to the configuration if they differ.
     *
     * <p>Ratis treats an address-only change as a no-op, so this also sets all priorities to 1, and the next call sets
     * them back to 0. The priorities are always equal and have no effect.
     */
    void updateAddresses(UnaryOperator<Member> current) {
        List<RaftPeer> voters = List.copyOf(division.getRaftConf().getCurrentPeers());
        boolean isMoved = voters.stream()
                .map(Members::member)
                .anyMatch(voter -> !current.apply(voter).equals(voter));
        boolean isRaised = voters.stream().anyMatch(voter -> voter.getPriority() != 0);
        if (!isMoved && !isRaised) {
            return;
        }
        List<RaftPeer> wanted = voters.stream()
                .map(voter -> RaftPeer.newBuilder(voter)
                        .setAddress(current.apply(Members.member(voter)).raftAddress())
                        .setClientAddress(current.apply(Members.member(voter)).apiAddress())
                        .setPriority(isRaised ? 0 : 1)
                        .build())
                .toList();
        if (isMoved) {
            LOG.info("members have moved, changing their addresses to={}", Members.members(wanted));
        }
        try {
            var _ = set(voters, wanted).exceptionally(Membership::onNotUpdated);
        } catch (IOException e) {
            onNotUpdated(e);
        }
    }

    private static @Nullable Void onNotUpdated(Throwable failure) {
        LOG.debug("the addresses were not changed; it will be retried", failure);
        return null;
    }

    private CompletableFuture<Void> begin(MembershipChange change) throws IOException {
        List<RaftPeer> voters = List.copyOf(division.getRaftConf().getCurrentPeers());
        List<RaftPeer> wanted = wanted(change, voters);
        if (ids(wanted).equals(ids(voters))) {
            return CompletableFuture.completedFuture(null);
        }
        requireMajority(wanted, voters);
        LOG.info(
                "changing the membership member={} from={} to={}",
                Members.name(division.getId()),
                ids(voters),
                ids(wanted));
        return set(voters, wanted);
    }

    private List<RaftPeer> wanted(MembershipChange change, List<RaftPeer> voters) {
        return switch (change) {
            case MembershipChange.Replace replace -> joined(replace.successor(), replace.memberId(), voters);
            case MembershipChange.Add add -> joined(add.newcomer(), null, voters);
            case MembershipChange.Remove remove -> removed(remove.memberId(), voters);
        };
    }

    /** Returns the voters after the newcomer has joined, replacing {@code leavingId} unless that is null. */
    private List<RaftPeer> joined(Member newcomer, @Nullable String leavingId, List<RaftPeer> voters) {
        RaftPeer peer = introduced(newcomer);
        if (find(peer.getId(), voters) != null) {
            return voters;
        }
        List<RaftPeer> others = leavingId == null ? voters : without(requireVoter(leavingId, voters), voters);
        requireNewName(newcomer, others);
        return Stream.concat(others.stream(), Stream.of(peer)).toList();
    }

    private List<RaftPeer> removed(String memberId, List<RaftPeer> voters) {
        RaftPeer leaving = named(memberId, voters);
        if (leaving == null) {
            return voters;
        }
        if (voters.size() == 1) {
            throw new LogException.ChangeRefused(
                    Reason.NO_MAJORITY,
                    "member '" + memberId + "' is the only voter; without it the cluster could not elect a leader");
        }
        return without(leaving, voters);
    }

    /** Requests and validates a joining node's identity, and returns its peer. */
    private RaftPeer introduced(Member newcomer) {
        NodeIdentity identity = queryIdentity(newcomer);
        if (!identity.nodeId().equals(newcomer.id())) {
            throw new LogException.ChangeRefused(
                    Reason.OTHER_NODE,
                    "the node at " + newcomer.raftAddress() + " is '" + identity.nodeId() + "', not '" + newcomer.id()
                            + "'");
        }
        UUID clusterId = division.getMemberId().getGroupId().getUuid();
        if (!clusterId.equals(identity.clusterId())) {
            throw new LogException.ChangeRefused(
                    Reason.OTHER_CLUSTER,
                    "node '" + newcomer.id() + "' belongs to cluster "
                            + identity.clusterId() + ", not to " + clusterId
                            + "; start it with an empty data directory and"
                            + " --join");
        }
        requireUnused(identity);
        levels.requireKnownTo(newcomer);
        return Members.peer(identity.peerId(), newcomer);
    }

    /** Rejects a removed founder: founders start as members, so its directory holds old votes and an old log. */
    private void requireUnused(NodeIdentity identity) {
        if (identity.isFounder()
                && find(
                                RaftPeerId.valueOf(identity.peerId()),
                                division.getRaftConf().getCurrentPeers())
                        == null) {
            throw new LogException.ChangeRefused(
                    Reason.USED_DIRECTORY,
                    "the data directory of node '" + identity.nodeId()
                            + "' belongs to a removed member; start it with an empty data directory and --join");
        }
    }

    private NodeIdentity queryIdentity(Member node) {
        try {
            return DiskGuard.identityOfNewcomer(node, tls);
        } catch (StartRefusedException e) {
            throw new LogException.ChangeRefused(Reason.OTHER_CLUSTER, String.valueOf(e.getMessage()));
        }
    }

    private static RaftPeer requireVoter(String memberId, List<RaftPeer> voters) {
        RaftPeer voter = named(memberId, voters);
        if (voter == null) {
            throw new LogException.ChangeRefused(
                    Reason.NO_SUCH_MEMBER, "no voter is named '" + memberId + "'; the voters are " + ids(voters));
        }
        return voter;
    }

    /** Rejects a duplicate name or address, which would make two voters indistinguishable. */
    private static void requireNewName(Member newcomer, List<RaftPeer> others) {
        for (RaftPeer other : others) {
            if (Members.name(other.getId()).equals(newcomer.id())) {
                throw new LogException.ChangeRefused(
                        Reason.NAME_TAKEN,
                        "a voter named '" + newcomer.id()
                                + "' already exists; if its disk was lost: statehousectl cluster replace "
                                + newcomer.id());
            }
            if (other.getAddress().equals(newcomer.raftAddress())) {
                throw new LogException.ChangeRefused(
                        Reason.ADDRESS_TAKEN,
                        "voter '" + Members.name(other.getId()) + "' already has the Raft address "
                                + newcomer.raftAddress());
            }
        }
    }

    /** Requires a responsive majority after the change. Without a quorum, the cluster could not be changed again. */
    private void requireMajority(List<RaftPeer> wanted, List<RaftPeer> voters) {
        long silent = wanted.stream()
                .filter(peer -> find(peer.getId(), voters) != null && !isResponsive(peer.getId()))
                .count();
        if (2 * silent >= wanted.size()) {
            throw new LogException.ChangeRefused(
                    Reason.NO_MAJORITY,
                    silent + " of the " + wanted.size()
                            + " voters after the change are not responding, which would leave no majority; bring them"
                            + " back first");
        }
    }

    private boolean isResponsive(RaftPeerId id) {
        return id.equals(division.getId()) || registry.isResponsive(id);
    }

    private CompletableFuture<Void> set(List<RaftPeer> voters, List<RaftPeer> wanted) throws IOException {
        var listeners = List.copyOf(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER));
        var arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(voters)
                .setListenersInCurrentConf(listeners)
                .setServersInNewConf(wanted)
                .setListenersInNewConf(listeners)
                .build();
        var request = new SetConfigurationRequest(
                clientId, division.getId(), division.getMemberId().getGroupId(), calls.incrementAndGet(), arguments);
        return division.getRaftServer().setConfigurationAsync(request).thenAccept(Membership::requireSuccess);
    }

    private static void requireSuccess(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw RatisFailures.notChanged(reply.getException());
        }
    }

    private static List<RaftPeer> without(RaftPeer leaving, List<RaftPeer> voters) {
        return voters.stream()
                .filter(peer -> !peer.getId().equals(leaving.getId()))
                .toList();
    }

    private static @Nullable RaftPeer named(String memberId, Collection<RaftPeer> voters) {
        return voters.stream()
                .filter(peer -> Members.name(peer.getId()).equals(memberId))
                .findFirst()
                .orElse(null);
    }

    private static @Nullable RaftPeer find(RaftPeerId id, Collection<RaftPeer> voters) {
        return voters.stream()
                .filter(peer -> peer.getId().equals(id))
                .findFirst()
                .orElse(null);
    }

    private static List<String> ids(List<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).sorted().toList();
    }
}
