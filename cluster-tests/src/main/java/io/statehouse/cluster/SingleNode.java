package io.statehouse.cluster;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A cluster of one real process: the cheapest setup with a Raft log and a database on disk. */
public final class SingleNode implements AutoCloseable {
    /** The system property for additional JVM flags of nodes. */
    public static final String JVM_OPTIONS_PROPERTY = "statehouse.node.jvm.opts";

    private static final String JVM_OPTIONS = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 ";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final NodeProcess node;

    private SingleNode(NodeProcess node) {
        this.node = node;
    }

    /**
     * Returns an unstarted node with an empty data directory.
     *
     * @param settings keyed by environment variable
     */
    public static SingleNode in(Path directory, Map<String, String> settings) {
        var environment = new HashMap<>(settings);
        environment.put(
                "STATEHOUSE_JVM_OPTS",
                JVM_OPTIONS + settings.getOrDefault("STATEHOUSE_JVM_OPTS", "") + " "
                        + System.getProperty(JVM_OPTIONS_PROPERTY, ""));
        var seat = NodeProcess.Seat.in(Shell.directory(directory), "n1", "127.0.0.1", "", List.of());
        return new SingleNode(new NodeProcess(Distribution.assemble(), seat, environment));
    }

    /** Starts the node for the first time and waits until it is ready. */
    public SingleNode found() {
        node.start(true);
        return awaitReady();
    }

    /** Restarts the node on its existing data, without waiting. */
    public SingleNode restart() {
        node.start(false);
        return this;
    }

    public SingleNode awaitReady() {
        node.awaitReady();
        return this;
    }

    public NodeProcess node() {
        return node;
    }

    /** Returns a client with a long timeout, since the machine may be loaded. The caller must close it. */
    public StatehouseClient client() {
        return client(PATIENCE);
    }

    /** Returns a client with the given timeout. */
    public StatehouseClient client(Duration patience) {
        return StatehouseClient.connect(ClientOptions.of(node.api())
                .access(node.access())
                .callTimeout(patience)
                .tryTimeout(patience));
    }

    @Override
    public void close() {
        if (node.isAlive()) {
            node.kill();
        }
    }
}
