package io.statehouse.raft.stop;

import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.peer.PeerLink;
import io.statehouse.raft.read.ReadRoute;
import io.statehouse.raft.stop.StopStatus.Intent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Collects the voters' statuses over the peer link. */
public record Surveyor(RaftServer.Division division, PeerLink link, ReadRoute reads, Supplier<StopStatus> own) {
    /** Under load, a healthy follower is always a little behind, so it gets this long to reach the read index. */
    private static final Duration APPLY_WAIT = Duration.ofSeconds(1);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    /** Blocks until every voter has responded or timed out. Each status is read after this call began. */
    public Survey survey() {
        String self = division.getId().toString();
        List<Set<String>> before = configurations();
        if (!Members.isMember(division, self)
                || before.stream().allMatch(voters -> voters.size() < Survey.REDUNDANT_VOTERS_MIN)) {
            return new Survey(self, before, null, Map.of());
        }
        Long index = orNull(reads.readIndex());
        long deadline = System.nanoTime() + APPLY_WAIT.toNanos();
        Map<String, CompletableFuture<StopStatus>> requests = new HashMap<>();
        for (RaftPeer peer : Members.peers(division)) {
            var _ = requests.computeIfAbsent(
                    peer.getId().toString(), id -> statusAt(peer, index == null ? -1 : index, deadline));
        }
        Map<String, StopStatus> statuses = new HashMap<>();
        requests.forEach((peerId, request) -> {
            StopStatus status = orNull(request);
            if (status != null && status.peerId().equals(peerId)) {
                statuses.put(peerId, status);
            }
        });
        return new Survey(self, configurations(), index, statuses);
    }

    private List<Set<String>> configurations() {
        var configuration = division.getRaftConf();
        return Stream.of(configuration.getCurrentPeers(), configuration.getPreviousPeers())
                .filter(peers -> !peers.isEmpty())
                .map(peers ->
                        peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet()))
                .toList();
    }

    private CompletableFuture<StopStatus> statusAt(RaftPeer peer, long index, long deadline) {
        return status(peer)
                .thenCompose(status -> status.appliedIndex() >= index || System.nanoTime() - deadline > 0
                        ? CompletableFuture.completedFuture(status)
                        : new CompletableFuture<RaftPeer>()
                                .completeOnTimeout(peer, RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                                .thenCompose(again -> statusAt(again, index, deadline)));
    }

    /** An earlier release reports only its applied index, and stops without notice. */
    private CompletableFuture<StopStatus> status(RaftPeer peer) {
        if (peer.getId().equals(division.getId())) {
            return CompletableFuture.completedFuture(own.get());
        }
        Member member = Members.member(peer);
        return link.readStopStatus(member)
                .thenCompose(encoded -> encoded.length > 0
                        ? CompletableFuture.completedFuture(StopStatus.decode(encoded))
                        : link.readApplied(member)
                                .thenApply(applied ->
                                        new StopStatus(peer.getId().toString(), Intent.RUNNING, true, applied)));
    }

    private static <T> @Nullable T orNull(CompletableFuture<T> response) {
        try {
            return response.join();
        } catch (CompletionException e) {
            // The link logs why a member cannot be reached.
            return null;
        }
    }
}
