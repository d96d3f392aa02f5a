package io.statehouse.raft.read;

import io.statehouse.raft.LogException;
import io.statehouse.raft.RatisFailures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Confirms leadership for a linearizable read, and returns the read index that the reader must have applied.
 *
 * <p>Ratis's own read index is not used. It reuses an old confirmation while the commit index is unchanged, so a
 * partitioned leader would serve stale reads (docs/design/replication.md).
 */
public final class ReadBarrier {
    /** A round contacts only a majority at first. The others are contacted if it is still open at the second poll. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(3);

    /** One in this many rounds contacts all followers, to find out which respond fastest. */
    private static final int ALL_IN_ROUNDS = 64;

    private final Supplier<RaftServer.Division> division;
    private final AppenderRegistry registry;
    private final Duration roundTimeout;
    private final SharedRounds rounds;

    /** The round in flight, or the last one. */
    private volatile @Nullable LeadershipRound round;

    private final AtomicInteger roundsStarted = new AtomicInteger();
    private final AtomicBoolean isPolling = new AtomicBoolean();

    /** Delays a round while this leader must not confirm reads. */
    public interface Gate {
        CompletableFuture<Long> whenOpen(Supplier<CompletableFuture<Long>> round);
    }

    public ReadBarrier(
            Supplier<RaftServer.Division> division, AppenderRegistry registry, Duration roundTimeout, Gate gate) {
        this.rounds = new SharedRounds(() -> gate.whenOpen(this::startRound));
        this.division = division;
        this.registry = registry;
        this.roundTimeout = roundTimeout;
        registry.attach(this);
    }

    /** Returns a read index that covers every commit acknowledged before this call. Fails on a non-leader. */
    CompletableFuture<Long> confirm() {
        return rounds.join();
    }

    /**
     * Works like {@link #confirm}, then sends a heartbeat to the followers that the round skipped. A follower that
     * waits to apply the index thus learns the commit index before the next regular heartbeat.
     */
    public CompletableFuture<Long> confirmToAll() {
        return rounds.join().whenComplete((index, failure) -> {
            var last = round;
            if (failure == null && last != null) {
                last.sendToOthers();
            }
        });
    }

    private CompletableFuture<Long> startRound() {
        try {
            var before = round;
            var starting = new LeadershipRound(division.get());
            round = starting;
            if (!starting.confirmation().isDone()) {
                sendHeartbeats(starting, before == null ? Set.of() : before.confirmedBy());
            }
            return starting.confirmation();
        } catch (RuntimeException e) {
            // Ratis throws unchecked exceptions while it starts or closes.
            return CompletableFuture.failedFuture(new LogException.Unavailable("this member is not running", e));
        }
    }

    /** Contacts the fastest followers of the previous round first. */
    private void sendHeartbeats(LeadershipRound starting, Set<RaftPeerId> first) {
        var appenders = new ArrayList<>(registry.appenders().values());
        appenders.sort(Comparator.comparing(appender -> !first.contains(appender.getFollowerId())));
        starting.send(appenders);
        if (roundsStarted.getAndIncrement() % ALL_IN_ROUNDS == 0) {
            starting.sendToOthers();
        }
        if (isPolling.compareAndSet(false, true)) {
            schedulePoll(null);
        }
    }

    /** Schedules the single timer that all rounds share. It runs only while there are rounds. */
    private void schedulePoll(@Nullable LeadershipRound seen) {
        var _ = new CompletableFuture<@Nullable LeadershipRound>()
                .completeOnTimeout(seen, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(this::poll);
    }

    private void poll(@Nullable LeadershipRound seen) {
        var present = round;
        if (present != null && !present.confirmation().isDone()) {
            schedulePoll(present);
            if (present.equals(seen)) {
                present.sendToOthers();
            }
            present.endAfter(roundTimeout);
            return;
        }
        if (!Objects.equals(present, seen)) {
            schedulePoll(present);
            return;
        }
        isPolling.set(false);
        // A round may have started in the meantime and relied on this timer.
        if (!Objects.equals(round, present) && isPolling.compareAndSet(false, true)) {
            schedulePoll(null);
        }
    }

    /** Fails the round in flight on loss of leadership, so that waiting reads can retry with the next leader. */
    public void onNotLeader() {
        var waiting = round;
        if (waiting != null) {
            waiting.confirmation().completeExceptionally(RatisFailures.notLeading(division.get()));
        }
    }

    void onReply(LogAppender appender, AppendEntriesReplyProto reply) {
        var waiting = round;
        if (waiting != null && !waiting.confirmation().isDone()) {
            waiting.onReply(appender, reply);
        }
    }

    void onAppender(BarrierAppender appender) {
        var waiting = round;
        if (waiting != null && !waiting.confirmation().isDone()) {
            waiting.send(appender);
        }
    }
}
