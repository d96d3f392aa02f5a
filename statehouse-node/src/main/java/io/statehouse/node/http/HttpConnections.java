package io.statehouse.node.http;

import io.statehouse.node.error.ServiceException;
import io.statehouse.node.limit.FairShareLimiter;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.SelectorManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes HTTP connections beyond their host's share as soon as they are accepted. */
final class HttpConnections implements SelectorManager.AcceptListener {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnections.class);

    private final FairShareLimiter shares;
    private final Map<SelectableChannel, String> hosts = new ConcurrentHashMap<>();

    HttpConnections(FairShareLimiter shares) {
        this.shares = shares;
    }

    @Override
    public void onAccepting(SelectableChannel connection) {
        try {
            String host = FairShareLimiter.host(((SocketChannel) connection).getRemoteAddress());
            shares.take(host, 1);
            hosts.put(connection, host);
        } catch (ServiceException | IOException refusal) {
            close(connection);
        }
    }

    /** Closes a rejected connection. Jetty notices that it is closed and drops it. */
    private static void close(SelectableChannel connection) {
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("cannot close a refused connection", e);
        }
    }

    @Override
    public void onAcceptFailed(SelectableChannel connection, Throwable cause) {
        onClosed(connection);
    }

    @Override
    public void onClosed(SelectableChannel connection) {
        String host = hosts.remove(connection);
        if (host != null) {
            shares.release(host, 1);
        }
    }
}
