package io.statehouse.raft.peer;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds Ratis's connection to each peer and reconnects when the peer's address changes. The patched {@code PeerProxyMap} calls it. */
public final class PeerConnections<P extends Closeable> {
    private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);

    private final String name;
    private final CheckedFunction<RaftPeer, P, IOException> connector;
    private final Map<RaftPeerId, RaftPeer> peers = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Connection<P>> connections = new ConcurrentHashMap<>();
    private volatile UnaryOperator<RaftPeer> locator = UnaryOperator.identity();

    // Guarded by this.
    private boolean isClosed;

    private record Connection<P>(@Nullable String address, P proxy) {
        boolean leadsTo(RaftPeer peer) {
            return Objects.equals(address, peer.getAddress());
        }
    }

    public PeerConnections(String name, CheckedFunction<RaftPeer, P, IOException> connector) {
        this.name = name;
        this.connector = connector;
    }

    /** Sets the function that returns the current address of a peer. Every {@link #get} calls it. */
    public void locateBy(UnaryOperator<RaftPeer> function) {
        locator = function;
    }

    /** Adds a peer or updates its configured address. */
    public void add(RaftPeer peer) {
        peers.put(peer.getId(), peer);
    }

    /** Returns a connection to the current address of the peer. */
    public P get(RaftPeerId id) throws IOException {
        RaftPeer known =
                Objects.requireNonNull(peers.get(id), () -> name + ": peer " + id + " is not in " + peers.keySet());
        RaftPeer peer = locator.apply(known);
        Connection<P> present = connections.get(id);
        return present != null && present.leadsTo(peer) ? present.proxy() : connect(peer);
    }

    private P connect(RaftPeer peer) throws IOException {
        Connection<P> former;
        Connection<P> created;
        synchronized (this) {
            if (isClosed) {
                throw new AlreadyClosedException(name + " is closed: no connection to " + peer);
            }
            former = connections.get(peer.getId());
            if (former != null && former.leadsTo(peer)) {
                return former.proxy();
            }
            created = new Connection<>(peer.getAddress(), connector.apply(peer));
            connections.put(peer.getId(), created);
        }
        closeLater(former);
        return created.proxy();
    }

    /** Closes the connection to a peer; the next {@link #get} reconnects. */
    public void reset(RaftPeerId id) {
        closeLater(connections.remove(id));
    }

    /** Closing can take seconds, which must not delay the next connection. */
    private void closeLater(@Nullable Connection<P> connection) {
        if (connection != null) {
            Thread _ = Thread.ofVirtual().name(name + "-disconnect").start(() -> close(connection));
        }
    }

    /** Closes all connections in parallel and waits for them. */
    public void close() {
        List<Connection<P>> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(connections.values());
            connections.clear();
        }
        ConcurrentUtils.parallelForEachAsync(open, this::close, task -> new Thread(task).start())
                .join();
    }

    private void close(Connection<P> connection) {
        try {
            connection.proxy().close();
        } catch (IOException e) {
            LOG.warn("{}: cannot close the connection to {}", name, connection.address(), e);
        }
    }
}
