package io.statehouse.raft.peer;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis's connection to a member that responds only on other connections.
 *
 * <p>A machine that loses power does not close its connections. If its member returns at another address, TCP would
 * keep retransmitting to the old one for about 15 minutes.
 */
public final class StaleConnections {
    /** Longer than any election. Ratis reconnects by itself if a connection was closed. */
    public static final Duration SILENT_MAX = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(StaleConnections.class);

    private final Predicate<RaftPeerId> isResponsive;
    private final Predicate<RaftPeerId> isReached;
    private final Consumer<RaftPeerId> renew;
    private final LongSupplier nanoTime;

    /** For each peer, when it last responded or its connection was replaced. */
    private final Map<RaftPeerId, Long> since = new HashMap<>();

    /**
     * Creates a checker, which acts only when {@code check} is called.
     *
     * @param isResponsive tests whether Raft traffic with the peer works
     * @param isReached tests whether the peer responds on another connection
     */
    public StaleConnections(
            Predicate<RaftPeerId> isResponsive,
            Predicate<RaftPeerId> isReached,
            Consumer<RaftPeerId> renew,
            LongSupplier nanoTime) {
        this.isResponsive = isResponsive;
        this.isReached = isReached;
        this.renew = renew;
        this.nanoTime = nanoTime;
    }

    /** Replaces the stalled connections. Not thread-safe. */
    public void check(Collection<RaftPeerId> others) {
        long now = nanoTime.getAsLong();
        since.keySet().retainAll(others);
        for (RaftPeerId peer : others) {
            if (isResponsive.test(peer) || !isReached.test(peer)) {
                since.put(peer, now);
            } else if (now - since.computeIfAbsent(peer, unknown -> now) > SILENT_MAX.toNanos()) {
                LOG.warn(
                        "reconnecting to a member whose Raft connection is stalled although it responds to other"
                                + " RPCs peer={}",
                        peer);
                since.put(peer, now);
                renew.accept(peer);
            }
        }
    }
}
