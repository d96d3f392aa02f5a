package io.statehouse.raft.cleanup;

import io.statehouse.raft.Members;
import io.statehouse.raft.membership.ClusterViewReader;
import io.statehouse.raft.peer.PeerLink;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/** Reaches the scrubber of each member in the Raft configuration: this member's directly, and the others over the peer link. */
public record RaftScrubbers(RaftServer.Division division, ClusterViewReader view, PeerLink link, Scrubber own)
        implements CleanupCoordinator.Cluster {
    @Override
    public Map<String, Function<byte[], CompletableFuture<byte[]>>> scrubbers() {
        Map<String, Function<byte[], CompletableFuture<byte[]>>> calls = new TreeMap<>();
        for (RaftPeer peer : Members.peers(division)) {
            calls.put(
                    peer.getId().toString(),
                    peer.getId().equals(division.getId())
                            ? request -> CompletableFuture.completedFuture(own.respond(request))
                            : request -> link.cleanUp(Members.member(peer), request));
        }
        return calls;
    }

    @Override
    public boolean isJoining() {
        return !view.cluster().newcomers().isEmpty();
    }
}
