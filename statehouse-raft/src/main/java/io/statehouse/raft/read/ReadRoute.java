package io.statehouse.raft.read;

import io.statehouse.raft.LogException;
import io.statehouse.raft.Member;
import io.statehouse.raft.Members;
import io.statehouse.raft.RatisFailures;
import io.statehouse.raft.apply.Replica;
import io.statehouse.raft.peer.PeerLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads linearizable on any member: gets a read index from the leader and waits until it is applied.
 *
 * <p>A request that fails during a leader change is retried with the next leader. An earlier index is never reused.
 */
public final class ReadRoute {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    private final Supplier<RaftServer.Division> division;
    private final ReadBarrier barrier;
    private final PeerLink link;
    private final Replica replica;
    private final Duration timeout;
    private final SharedRounds rounds = new SharedRounds(this::confirm);

    /** Creates a route whose timeout applies separately to getting the index and to applying it. */
    public ReadRoute(
            Supplier<RaftServer.Division> division,
            ReadBarrier barrier,
            PeerLink link,
            Replica replica,
            Duration timeout) {
        this.division = division;
        this.barrier = barrier;
        this.link = link;
        this.replica = replica;
        this.timeout = timeout;
    }

    public CompletableFuture<Void> awaitReadable() {
        return rounds.join()
                .thenCompose(this::awaitEntry)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(RatisFailures.waiting(failure)));
    }

    /** Returns an index that covers every commit acknowledged before this call, without waiting to apply it. */
    public CompletableFuture<Long> readIndex() {
        return rounds.join();
    }

    private CompletableFuture<Void> awaitEntry(long index) {
        var wait = replica.entries().await(index);
        return wait.isDone() ? wait : wait.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Long> confirm() {
        return send(System.nanoTime() + timeout.toNanos());
    }

    private CompletableFuture<Long> send(long deadline) {
        return requestOnce()
                .exceptionallyCompose(failure -> System.nanoTime() - deadline > 0
                        ? CompletableFuture.failedFuture(failure)
                        : pause().thenCompose(paused -> send(deadline)));
    }

    /** Delays a retry. Completes even after this member has closed, in which case the retry fails. */
    private static CompletableFuture<@Nullable Void> pause() {
        return new CompletableFuture<@Nullable Void>()
                .completeOnTimeout(null, RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Long> requestOnce() {
        @Nullable Member leader = Members.leader(division.get());
        if (leader == null) {
            return CompletableFuture.failedFuture(
                    new LogException.NotLeader(null, link.withFailures(LogException.NotLeader.UNKNOWN)));
        }
        boolean isSelf = leader.id().equals(Members.name(division.get().getId()));
        return isSelf ? barrier.confirm() : link.readIndex(leader);
    }
}
