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
 * Replaces connections of Ratis to a member that answers on other connections only.
 *
 * <p>A machine that loses its power closes nothing. When its member comes back at another address, TCP would go on sending to
 * the old one for a quarter of an hour.
 */
public final class StaleConnections {
    /** Longer than any election; Ratis reconnects by itself where a connection was closed. */
    public static final Duration SILENT_MAX = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(StaleConnections.class);

    private final Predicate<RaftPeerId> isHeard;
    private final Predicate<RaftPeerId> isReached;
    private final Consumer<RaftPeerId> renew;
    private final LongSupplier nanoTime;

    /** By peer: when it was heard last, or its connection was renewed. */
    private final Map<RaftPeerId, Long> since = new HashMap<>();

    /**
     * Looks at connections when it is told to.
     *
     * @param isHeard whether Ratis has what it needs of the peer
     * @param isReached whether the peer answers on another connection
     */
    public StaleConnections(
            Predicate<RaftPeerId> isHeard,
            Predicate<RaftPeerId> isReached,
            Consumer<RaftPeerId> renew,
            LongSupplier nanoTime) {
        this.isHeard = isHeard;
        this.isReached = isReached;
        this.renew = renew;
        this.nanoTime = nanoTime;
    }

    /** By one thread only. */
    public void check(Collection<RaftPeerId> others) {
        long now = nanoTime.getAsLong();
        since.keySet().retainAll(others);
        for (RaftPeerId peer : others) {
            if (isHeard.test(peer) || !isReached.test(peer)) {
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
