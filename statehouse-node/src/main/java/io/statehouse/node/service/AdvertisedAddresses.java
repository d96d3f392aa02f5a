package io.statehouse.node.service;

import io.statehouse.node.error.Refusals;
import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The members' addresses for clients, where they differ from the internal ones, such as behind a proxy.
 *
 * @param byNode host:port by node id; an unlisted node is advertised with its own API address
 */
public record AdvertisedAddresses(Map<String, String> byNode) {
    public AdvertisedAddresses {
        byNode = Map.copyOf(byNode);
    }

    /** Returns the address at which clients reach the member. */
    public String of(Member member) {
        return byNode.getOrDefault(member.id(), member.apiAddress());
    }

    /** Rewrites a not-leader failure of the future to use the leader's advertised address. */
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
