package io.statehouse.raft.membership;

import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.PeriodicTask;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.NodeIdentity;
import io.statehouse.raft.peer.AddressAnnouncement;
import io.statehouse.raft.peer.PeerAddresses;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.peer.StaleConnections;
import io.statehouse.raft.read.AppenderRegistry;
import io.statehouse.raft.settings.RaftOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.ServerConnections;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the members connected when their addresses change.
 *
 * <p>Each member announces its address to all others, using both their configured addresses and those in its startup
 * options. Ratis connects to the verified address, and the leader updates the configuration
 * (docs/design/membership.md).
 */
public final class MemberConnections extends PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(MemberConnections.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final RaftOptions options;
    private final PeerLink link;
    private final PeerAddresses addresses;
    private final RaftServer.Division division;
    private final AppenderRegistry registry;
    private final Membership membership;
    private final StaleConnections stale;

    /** For each other member's id, the addresses of this member that it has verified. */
    private final Map<String, Member> foundAt = new ConcurrentHashMap<>();

    /** Members with an announcement in flight. */
    private final Set<Member> requested = ConcurrentHashMap.newKeySet();

    /** The peer ids whose new addresses are being verified. */
    private final Set<String> checked = ConcurrentHashMap.newKeySet();

    /** Members, by id, that did not respond at the address that they last announced. */
    private final Map<String, Member> missed = new ConcurrentHashMap<>();

    /** The last term in which this member was seen to lead. */
    private long ledTerm;

    public MemberConnections(
            RaftOptions options,
            PeerLink link,
            RaftServer.Division division,
            AppenderRegistry registry,
            Membership membership) {
        super(options.self().id() + "-addresses", Duration.ZERO, POLL_INTERVAL);
        this.options = options;
        this.link = link;
        this.addresses = link.addresses();
        this.division = division;
        this.registry = registry;
        this.membership = membership;
        var rpc = division.getRaftServer().getServerRpc();
        this.stale = new StaleConnections(
                this::isResponsive,
                peer -> link.isReached(Members.name(peer)),
                peer -> ServerConnections.renew(rpc, peer),
                System::nanoTime);
        ServerConnections.locateBy(rpc, this::located);
    }

    @Override
    protected void poll() {
        try {
            addresses.retain(Members.all(division));
            RaftPeer configured = Members.configured(division, division.getId());
            if (configured != null) {
                announce(Members.member(configured));
            }
            List<RaftPeerId> others = division.getRaftConf().getCurrentPeers().stream()
                    .map(RaftPeer::getId)
                    .filter(peer -> !peer.equals(division.getId()))
                    .toList();
            stale.check(others);
            if (division.getInfo().isLeader()) {
                resolveAgain(others);
            }
            if (division.getInfo().isLeaderReady()) {
                membership.updateAddresses(addresses::current);
            }
        } catch (RuntimeException e) {
            // An uncaught exception would cancel all further polls.
            LOG.warn("the comparison of member addresses failed; it will be retried", e);
        }
    }

    /**
     * Resolves the names of all followers at the start of a term, and later of those that respond only to other RPCs.
     *
     * <p>An idle connection keeps the address of a container that has since been replaced, where a connection attempt
     * may hang. The election timer resolves names again too, but a leadership transfer bypasses it.
     */
    private void resolveAgain(List<RaftPeerId> followers) {
        long term = division.getInfo().getCurrentTerm();
        List<RaftPeerId> doubted = followers.stream()
                .filter(peer -> term != ledTerm || (!registry.isResponsive(peer) && link.isReached(Members.name(peer))))
                .toList();
        ServerConnections.tryAgain(division.getRaftServer().getServerRpc(), doubted);
        ledTerm = term;
    }

    /** Returns whether Raft traffic with the peer works. On a follower or candidate, knowing a leader is enough. */
    private boolean isResponsive(RaftPeerId peer) {
        return division.getInfo().isLeader()
                ? registry.isResponsive(peer)
                : division.getInfo().getLeaderId() != null;
    }

    /** Returns the Ratis peer with its current address. */
    private RaftPeer located(RaftPeer peer) {
        RaftPeer configured = Members.configured(division, peer.getId());
        RaftPeer known = configured == null ? peer : configured;
        return RaftPeer.newBuilder(known)
                .setAddress(addresses.current(Members.member(known)).raftAddress())
                .build();
    }

    /** Announces to every member once, and repeatedly while the configuration differs, since members may restart. */
    private void announce(Member configured) {
        Member own = ownAddresses(configured);
        addresses.learn(configured, isFoundByMajority(own) ? own : configured);
        boolean isMoved = !own.equals(configured);
        var announcement = new AddressAnnouncement(division.getId().toString(), own);
        List<Member> others = Members.others(division);
        Set<String> untold = others.stream()
                .map(Member::id)
                .filter(id -> isMoved || !own.equals(foundAt.get(id)))
                .collect(Collectors.toSet());
        Stream.concat(others.stream().map(addresses::current), options.members().stream())
                .filter(member -> untold.contains(member.id()))
                .distinct()
                .forEach(member -> announce(member, announcement));
    }

    /**
     * Returns whether a majority has verified this member's addresses. They may be valid only on this machine, and
     * would then make a reachable member unreachable if they entered the configuration.
     */
    private boolean isFoundByMajority(Member own) {
        var voters = division.getRaftConf().getCurrentPeers();
        long finding = voters.stream()
                .map(RaftPeer::getId)
                .filter(id -> id.equals(division.getId()) || own.equals(foundAt.get(Members.name(id))))
                .count();
        return 2 * finding > voters.size();
    }

    private void announce(Member member, AddressAnnouncement announcement) {
        if (requested.add(member)) {
            var _ = link.announce(member, announcement).whenComplete((isFound, failure) -> {
                requested.remove(member);
                if (failure == null && isFound) {
                    foundAt.put(member.id(), announcement.member());
                } else if (failure == null) {
                    foundAt.remove(member.id());
                }
            });
        }
    }

    /** Returns the addresses to announce. A local-only listen address does not replace a configured remote one. */
    private Member ownAddresses(Member configured) {
        return new Member(
                configured.id(),
                preferred(options.self().raftAddress(), configured.raftAddress()),
                preferred(options.self().apiAddress(), configured.apiAddress()));
    }

    private static String preferred(String own, String known) {
        boolean isUseless =
                HostPort.parse(own).isOfOwnMachine() && !HostPort.parse(known).isOfOwnMachine();
        return isUseless ? known : own;
    }

    /**
     * Returns whether the announced address is already verified, without blocking. A new address is verified in the
     * background, and the member announces it again.
     */
    public boolean isKnown(AddressAnnouncement announcement) {
        RaftPeer peer = Members.configured(division, RaftPeerId.valueOf(announcement.peerId()));
        if (peer == null) {
            return false;
        }
        Member configured = Members.member(peer);
        boolean isKnown = addresses.current(configured).equals(announcement.member());
        if (!isKnown && checked.add(announcement.peerId())) {
            // One thread per check, because an address that drops packets takes seconds to time out.
            var _ = Thread.ofVirtual()
                    .name(options.self().id() + "-looks-for-" + configured.id())
                    .start(() -> check(configured, announcement));
        }
        return isKnown;
    }

    private void check(Member configured, AddressAnnouncement announcement) {
        Member now = announcement.member();
        try {
            if (respondsAt(now, announcement.peerId())) {
                addresses.learn(configured, now);
                missed.remove(now.id());
                LOG.info("a member has moved from={} to={}", configured, now);
            } else if (!now.equals(missed.put(now.id(), now))) {
                LOG.warn("a member announced a new address but does not respond there member={}", now);
            }
        } finally {
            checked.remove(announcement.peerId());
        }
    }

    private boolean respondsAt(Member member, String peerId) {
        try {
            NodeIdentity found = DiskGuard.identityOf(member, options.tls());
            return found != null
                    && found.peerId().equals(peerId)
                    && division.getMemberId().getGroupId().getUuid().equals(found.clusterId());
        } catch (RuntimeException e) {
            // The address is invalid, or another service listens there.
            LOG.debug("the node at an announced address is not a member address={}", member.raftAddress(), e);
            return false;
        }
    }
}
