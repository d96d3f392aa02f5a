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
 * Makes any member readable: it asks the leader for the index that it must have applied, and waits until it has.
 *
 * <p>A question that fails, because leadership moves at that moment, is asked again of the next leader, and always anew:
 * an index from before is never used again.
 */
public final class ReadRoute {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    private final Supplier<RaftServer.Division> division;
    private final ReadBarrier barrier;
    private final PeerLink link;
    private final Replica replica;
    private final Duration timeout;
    private final SharedRounds rounds = new SharedRounds(this::confirm);

    /** Both the question and the wait for apply end after the timeout. */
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

    private CompletableFuture<Void> awaitEntry(long index) {
        var wait = replica.entries().await(index);
        return wait.isDone() ? wait : wait.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Long> confirm() {
        return send(System.nanoTime() + timeout.toNanos());
    }

    private CompletableFuture<Long> send(long deadline) {
        return askOnce()
                .exceptionallyCompose(failure -> System.nanoTime() - deadline > 0
                        ? CompletableFuture.failedFuture(failure)
                        : pause().thenCompose(paused -> send(deadline)));
    }

    /** Ends also when this member has ended: what is asked then fails by itself. */
    private static CompletableFuture<@Nullable Void> pause() {
        return new CompletableFuture<@Nullable Void>()
                .completeOnTimeout(null, RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Long> askOnce() {
        @Nullable Member leader = Members.leader(division.get());
        if (leader == null) {
            return CompletableFuture.failedFuture(
                    new LogException.NotLeader(null, link.withFailures(LogException.NotLeader.UNKNOWN)));
        }
        boolean isSelf = leader.id().equals(Members.name(division.get().getId()));
        return isSelf ? barrier.confirm() : link.readIndex(leader);
    }
}
