package io.statehouse.node.service;

import io.statehouse.node.error.Refusals;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Where clients reach the members, if not where the members reach each other: behind published ports or a proxy.
 *
 * @param byNode host:port by the name of the node; a node that is not in it is told with its own address
 */
public record AdvertisedAddresses(Map<String, String> byNode) {
    public AdvertisedAddresses {
        byNode = Map.copyOf(byNode);
    }

    /** What a client is told of a member. */
    public String of(Member member) {
        return byNode.getOrDefault(member.id(), member.apiAddress());
    }

    /** The same outcome; a refusal that names the leader names it for clients. */
    <T> CompletableFuture<T> withAdvertisedAddress(CompletableFuture<T> outcome) {
        return byNode.isEmpty()
                ? outcome
                : outcome.exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(withAdvertisedAddress(failure)));
    }

    private Throwable withAdvertisedAddress(Throwable failure) {
        Member leader =
                Refusals.unwrap(failure) instanceof LogException.NotLeader notLeader ? notLeader.leader() : null;
        return leader == null
                ? failure
                : new LogException.NotLeader(new Member(leader.id(), leader.raftAddress(), of(leader)));
    }
}
