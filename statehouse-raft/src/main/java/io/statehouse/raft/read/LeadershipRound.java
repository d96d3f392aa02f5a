package io.statehouse.raft.read;

import io.statehouse.raft.RatisFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;

/**
 * One heartbeat round that confirms leadership: a majority responds, in this term, to requests sent after the round
 * started.
 *
 * <p>The result is the commit index at the start, which covers every commit acknowledged before then.
 */
final class LeadershipRound {
    private final RaftServer.Division division;
    private final long term;
    private final long commitIndex;
    private final CompletableFuture<Long> verifier = new CompletableFuture<>();
    private final long startNanos = System.nanoTime();

    /** For each follower, the appender and the first call id whose reply counts. Guarded by this. */
    private final Map<RaftPeerId, Sent> sent = new HashMap<>();

    /** Guarded by this. */
    private final Set<RaftPeerId> acknowledged = new HashSet<>();

    private volatile Set<RaftPeerId> confirmingPeers = Set.of();
    private volatile List<BarrierAppender> others = List.of();

    private record Sent(LogAppender appender, long firstCall) {}

    /** Creates a round without sending any request. It fails immediately if this member is not the leader. */
    LeadershipRound(RaftServer.Division division) {
        this.division = division;
        this.term = division.getInfo().getCurrentTerm();
        if (!isStillLeader()) {
            verifier.completeExceptionally(RatisFailures.notLeading(division));
        }
        // Read after the check: a leader that is not ready may not know what earlier leaders committed.
        this.commitIndex = division.getRaftLog().getLastCommittedIndex();
    }

    CompletableFuture<Long> confirmation() {
        return verifier;
    }

    /**
     * Contacts just enough followers for a majority, in the given order, or all of them during a membership change. The
     * caller must ensure that their replies reach {@link #onReply}.
     */
    void send(List<BarrierAppender> appenders) {
        var configuration = division.getRaftConf();
        var voters =
                configuration.getCurrentPeers().stream().map(RaftPeer::getId).collect(Collectors.toSet());
        boolean isChanging = !configuration.getPreviousPeers().isEmpty();
        int needed = isChanging ? appenders.size() : voters.size() / 2;
        var rest = new ArrayList<BarrierAppender>();
        for (BarrierAppender appender : appenders) {
            if (needed > 0 && (isChanging || voters.contains(appender.getFollowerId()))) {
                send(appender);
                needed--;
            } else {
                rest.add(appender);
            }
        }
        others = List.copyOf(rest);
        completeWhenConfirmed();
    }

    void sendToOthers() {
        var notContacted = others;
        others = List.of();
        notContacted.stream().filter(this::isNotContacted).forEach(this::send);
    }

    void endAfter(Duration timeout) {
        if (System.nanoTime() - startNanos > timeout.toNanos()) {
            verifier.completeExceptionally(
                    new TimeoutException("no majority responded within " + timeout.toMillis() + " ms"));
        }
    }

    /** Returns whether no request was sent to the follower. A recreated appender is contacted when it registers. */
    private synchronized boolean isNotContacted(BarrierAppender appender) {
        return !sent.containsKey(appender.getFollowerId());
    }

    /** Returns the followers that had responded when leadership was confirmed. */
    Set<RaftPeerId> confirmedBy() {
        return confirmingPeers;
    }

    void send(BarrierAppender appender) {
        synchronized (this) {
            sent.put(appender.getFollowerId(), new Sent(appender, appender.getCallId()));
        }
        appender.sendFresh();
    }

    void onReply(LogAppender appender, AppendEntriesReplyProto reply) {
        boolean isOurs = reply.getTerm() <= term
                && (reply.getResult() == AppendResult.SUCCESS || reply.getResult() == AppendResult.INCONSISTENCY);
        if (isOurs && acknowledge(appender, reply.getServerReply().getCallId())) {
            completeWhenConfirmed();
        }
    }

    private synchronized boolean acknowledge(LogAppender appender, long call) {
        Sent request = sent.get(appender.getFollowerId());
        return request != null
                && request.appender.equals(appender)
                && call >= request.firstCall
                && acknowledged.add(appender.getFollowerId());
    }

    private void completeWhenConfirmed() {
        var configuration = division.getRaftConf();
        if (!hasMajority(configuration.getCurrentPeers()) || !hasMajority(configuration.getPreviousPeers())) {
            return;
        }
        if (isStillLeader()) {
            synchronized (this) {
                confirmingPeers = confirmingPeers.isEmpty() ? Set.copyOf(acknowledged) : confirmingPeers;
            }
            verifier.complete(commitIndex);
        } else {
            verifier.completeExceptionally(RatisFailures.notLeading(division));
        }
    }

    /** An empty set, such as the previous peers before any membership change, needs no majority. */
    private synchronized boolean hasMajority(Collection<RaftPeer> peers) {
        long votes = peers.stream()
                .map(RaftPeer::getId)
                .filter(id -> id.equals(division.getId()) || acknowledged.contains(id))
                .count();
        return peers.isEmpty() || votes * 2 > peers.size();
    }

    private boolean isStillLeader() {
        var info = division.getInfo();
        return info.isLeader() && info.isLeaderReady() && info.getCurrentTerm() == term;
    }
}
