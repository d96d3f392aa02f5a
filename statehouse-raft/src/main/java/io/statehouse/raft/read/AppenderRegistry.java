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

/** Tracks the log appenders of the current leadership, and passes their followers' replies to the read barrier. */
public final class AppenderRegistry {
    /** A follower that has not responded for this long no longer holds back log purging. */
    private static final Duration UNRESPONSIVE_AFTER = Duration.ofSeconds(5);

    /** The leadership that all appenders belong to. Guarded by this. */
    private @Nullable LeaderState leadership;

    private final Map<RaftPeerId, BarrierAppender> appenders = new LinkedHashMap<>();

    private volatile @Nullable ReadBarrier listener;

    /** Whether wakeups from this thread are suppressed because they give appenders nothing to send. */
    private final ThreadLocal<Boolean> isQuiet = ThreadLocal.withInitial(() -> false);

    private final ThreadLocal<Boolean> isReplyProcessed = ThreadLocal.withInitial(() -> false);

    private final Duration silentMax;

    /** Creates a registry in which a follower stops counting toward a majority after {@code silentMax} of silence. */
    public AppenderRegistry(Duration silentMax) {
        this.silentMax = silentMax;
    }

    /** Registers the barrier to be notified of each new appender, and of each reply on the thread that receives it. */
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

    /** Runs an action on this thread without waking the appenders, because it gives them nothing to send. */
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

    /** Records that a reply has been processed. Ratis next wakes the appender that received it, from this thread. */
    void markReplyProcessed() {
        isReplyProcessed.set(true);
    }

    /** Returns whether the current wakeup only signals the end of a reply, and clears that flag. */
    boolean takeReplyProcessed() {
        boolean isOver = isReplyProcessed.get();
        isReplyProcessed.set(false);
        return isOver;
    }

    /** Returns whether a follower has responded recently enough to count toward a majority. */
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
                        appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() < UNRESPONSIVE_AFTER.toMillis())
                .mapToLong(BarrierAppender::heldIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    public synchronized Map<RaftPeerId, BarrierAppender> appenders() {
        return Map.copyOf(appenders);
    }
}
