package io.statehouse.raft.read;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/** The log appenders of the current leadership, and the listener for the replies of their followers. */
public final class AppenderRegistry {
    /** A follower that has said nothing for so long is not waited for. */
    private static final Duration AWAY_AFTER = Duration.ofSeconds(5);

    /** Guarded by this: the appenders all belong to this leadership. */
    private @Nullable LeaderState leadership;

    private final Map<RaftPeerId, BarrierAppender> appenders = new LinkedHashMap<>();

    private volatile @Nullable ReadBarrier listener;

    /** Whether this thread tells of nothing that an appender could act upon. */
    private final ThreadLocal<Boolean> isQuiet = ThreadLocal.withInitial(() -> false);

    private final ThreadLocal<Boolean> isReplyOver = ThreadLocal.withInitial(() -> false);

    private final Duration silentMax;

    /** @param silentMax a follower that has not answered for so long does not count for a majority */
    public AppenderRegistry(Duration silentMax) {
        this.silentMax = silentMax;
    }

    /** Has a barrier told of every new appender and, in the thread of the reply, of what a follower answered. */
    void attach(ReadBarrier barrier) {
        listener = barrier;
    }

    void add(LeaderState leader, BarrierAppender appender) {
        synchronized (this) {
            if (!Objects.equals(leadership, leader)) {
                leadership = leader;
                appenders.clear();
            }
            appenders.put(appender.getFollowerId(), appender);
        }
        ReadBarrier attached = listener;
        if (attached != null) {
            attached.onAppender(appender);
        }
    }

    void onReply(LogAppender appender, AppendEntriesReplyProto reply) {
        ReadBarrier attached = listener;
        if (attached != null) {
            attached.onReply(appender, reply);
        }
    }

    /** Does something in this thread at which appenders stay asleep, because it gives them nothing to send. */
    void withoutWaking(Runnable act) {
        isQuiet.set(true);
        try {
            act.run();
        } finally {
            isQuiet.set(false);
        }
    }

    boolean isQuiet() {
        return isQuiet.get();
    }

    /** All that a reply changes has been said: Ratis now wakes the appender that got it, from this thread. */
    void replyIsOver() {
        isReplyOver.set(true);
    }

    /** Whether what wakes an appender now is no more than the end of a reply; asked once. */
    boolean takeReplyIsOver() {
        boolean isOver = isReplyOver.get();
        isReplyOver.set(false);
        return isOver;
    }

    /** Whether a follower has answered lately enough to count for a majority. */
    public boolean isResponsive(RaftPeerId follower) {
        BarrierAppender appender = appenders().get(follower);
        return appender != null
                && appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < silentMax.toMillis();
    }

    /**
     * Returns the last entry of the slowest follower that responds, or {@link Long#MAX_VALUE} if none does. A follower that copies
     * the state keeps responding.
     */
    public long slowestIndex() {
        return appenders().values().stream()
                .filter(appender ->
                        appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < AWAY_AFTER.toMillis())
                .mapToLong(BarrierAppender::heldIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public synchronized Map<RaftPeerId, BarrierAppender> appenders() {
        return Map.copyOf(appenders);
    }
}
