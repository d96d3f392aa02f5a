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
 * Confirms leadership for a linearizable read, and returns the log index that the reader must have applied.
 *
 * <p>Ratis's own answer is not used: it takes an old proof of leadership for a new one while the commit index stands
 * still, so a leader that was cut off serves stale reads (docs/design/replication.md).
 */
public final class ReadBarrier {
    /** Asking a majority costs less than asking all; if it does not answer, the others are asked at the second look. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(3);

    /** In one of so many rounds all followers are asked, to learn which answer first. */
    private static final int ALL_IN_ROUNDS = 64;

    private final Supplier<RaftServer.Division> division;
    private final AppenderRegistry registry;
    private final Duration roundTimeout;
    private final SharedRounds rounds = new SharedRounds(this::startRound);

    /** The only round under way, or the last one. */
    private volatile @Nullable LeadershipRound round;

    private final AtomicInteger roundsStarted = new AtomicInteger();
    private final AtomicBoolean isPolling = new AtomicBoolean();

    public ReadBarrier(Supplier<RaftServer.Division> division, AppenderRegistry registry, Duration roundTimeout) {
        this.division = division;
        this.registry = registry;
        this.roundTimeout = roundTimeout;
        registry.attach(this);
    }

    /** A log index that covers every commit acknowledged before this call; fails where this member does not lead. */
    CompletableFuture<Long> confirm() {
        return rounds.join();
    }

    /**
     * As {@link #confirm}, for a member that will wait until it has applied as much: members not asked hear by a question
     * up to where is committed, and not only with the next heartbeat.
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
            // Ratis answers with unchecked exceptions while it starts and while it closes.
            return CompletableFuture.failedFuture(new LogException.Unavailable("this member is not running", e));
        }
    }

    /** Those first who answered first the last time. */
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

    /** One look at a time for however many rounds: it goes on while there are rounds, and sleeps when there are none. */
    private void schedulePoll(@Nullable LeadershipRound seen) {
        var unused = new CompletableFuture<@Nullable LeadershipRound>()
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
        // A round may have begun since, and relied on this look.
        if (!Objects.equals(round, present) && isPolling.compareAndSet(false, true)) {
            schedulePoll(null);
        }
    }

    /** This member lost leadership: waiting reads may ask the next leader at once. */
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
