package io.statehouse.node;

import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.config.Setting;
import io.statehouse.node.config.Settings;
import io.statehouse.node.local.LocalPorts;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.disk.StoredMembers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A Statehouse node that runs in the caller's JVM and needs no installation. It runs the same code as the daemon and
 * listens only on free loopback ports, so other machines cannot reach it.
 *
 * <p>Connect a client to {@link #address()}. A client in the same JVM can bypass sockets with the {@code IN_PROCESS}
 * transport.
 */
public final class EmbeddedStatehouse implements AutoCloseable {
    private static final String ANY_PORT = "127.0.0.1:0";
    private static final Duration READY_MAX = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final StatehouseNode node;

    private EmbeddedStatehouse(StatehouseNode node) {
        this.node = node;
    }

    /**
     * Starts an in-memory node and waits until it is ready. Its data is lost when it stops.
     *
     * @return the node, which the caller must close
     * @throws IllegalStateException if the node is not ready within 60 seconds
     */
    public static EmbeddedStatehouse inMemory() {
        return start(Map.of(Setting.USE_MEMORY, "true"));
    }

    /**
     * Starts a durable single node and waits until it is ready. Committed data survives a restart on the same
     * directory, even after the process is killed.
     *
     * @param dataDirectory a directory for this node's exclusive use, which is created if necessary
     * @return the node, which the caller must close
     * @throws IllegalStateException if the node is not ready within 60 seconds
     */
    public static EmbeddedStatehouse at(Path dataDirectory) {
        StoredMembers.requireSingle(dataDirectory);
        return start(Map.of(
                Setting.DATA_DIR,
                dataDirectory.toString(),
                Setting.INIT,
                "true",
                Setting.RAFT_ADDR,
                "127.0.0.1:" + freePorts(1).getFirst()));
    }

    static EmbeddedStatehouse start(Map<Setting, String> more) {
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        settings.put(Setting.ADDR, ANY_PORT);
        settings.put(Setting.HTTP_ADDR, ANY_PORT);
        settings.putAll(more);
        NodeConfig config = NodeConfig.from(Settings.resolve(settings, Map.of(), null));
        StatehouseNode node = StatehouseNode.of(config, BuildInfo.read());
        try {
            node.start();
            node.startInProcess();
            await("the embedded node is not ready", node::isReady);
        } catch (RuntimeException e) {
            node.close();
            throw e;
        } catch (Exception e) {
            node.close();
            throw new IllegalStateException("the embedded node did not start", e);
        }
        return new EmbeddedStatehouse(node);
    }

    /**
     * Polls until the condition holds.
     *
     * @param otherwise the error message on timeout
     */
    static void await(String otherwise, BooleanSupplier condition) {
        long end = System.nanoTime() + READY_MAX.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0 || Thread.interrupted()) {
                throw new IllegalStateException(otherwise + " after " + READY_MAX.toSeconds() + " s");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Returns ports that are free now. If another process takes one first, the start fails with an error. */
    static List<Integer> freePorts(int count) {
        return LocalPorts.free(count, new Random());
    }

    boolean isLeader() {
        return node.cluster().role() == ClusterView.Role.LEADER;
    }

    /** {@return the API address for clients, as {@code 127.0.0.1:PORT}} */
    public String address() {
        return "127.0.0.1:" + node.apiPort();
    }

    /** {@return the HTTP port, which serves health checks, metrics and JSON-RPC} */
    public int httpPort() {
        return node.httpPort();
    }

    /** Stops the node and releases its ports. */
    @Override
    public void close() {
        node.close();
    }
}
