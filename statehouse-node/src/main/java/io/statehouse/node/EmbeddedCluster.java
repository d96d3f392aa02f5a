package io.statehouse.node;

import io.statehouse.node.config.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A three-node cluster that runs in the caller's JVM and replicates over loopback ports, for failover tests.
 *
 * <p>Nodes are numbered from 1. Their data is stored in a temporary directory that {@link #close()} deletes. This class
 * is not thread-safe.
 */
public final class EmbeddedCluster implements AutoCloseable {
    /** The number of nodes. */
    public static final int SIZE = 3;

    /** Another process can take a free port before a node binds it; the start is then retried on other ports. */
    private static final int ATTEMPTS_MAX = 3;

    private final Path directory;
    private final List<Integer> apiPorts;
    private final String members;
    private final @Nullable EmbeddedStatehouse[] nodes = new @Nullable EmbeddedStatehouse[SIZE];

    private EmbeddedCluster(Path directory, List<Integer> ports) {
        this.directory = directory;
        this.apiPorts = ports.subList(0, SIZE);
        this.members = IntStream.range(0, SIZE)
                .mapToObj(i -> id(i + 1) + "=127.0.0.1:" + ports.get(SIZE + i) + "/127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
    }

    /**
     * Starts a new cluster and waits until every node is ready.
     *
     * @return the cluster, which the caller must close
     * @throws IllegalStateException if the cluster fails to start
     */
    public static EmbeddedCluster start() {
        for (int attempt = 1; ; attempt++) {
            EmbeddedCluster cluster = new EmbeddedCluster(temporary(), EmbeddedStatehouse.freePorts(2 * SIZE));
            try {
                cluster.startTogether();
                return cluster;
            } catch (RuntimeException e) {
                cluster.close();
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private static Path temporary() {
        try {
            return Files.createTempDirectory("statehouse-cluster-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the nodes concurrently, because bootstrapping a cluster needs the agreement of all members. */
    private void startTogether() {
        try {
            CompletableFuture.allOf(IntStream.rangeClosed(1, SIZE)
                            .mapToObj(node -> CompletableFuture.runAsync(() -> start(node), Thread::startVirtualThread))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } catch (CompletionException e) {
            throw new IllegalStateException("the embedded cluster did not start", e.getCause());
        }
    }

    /**
     * Restarts a stopped node with its existing data and waits until it is ready.
     *
     * @param node the node's number, from 1 to 3
     * @throws IllegalArgumentException if the number is out of range
     * @throws IllegalStateException if the node is already running or fails to start
     */
    public void start(int node) {
        if (nodes[index(node)] != null) {
            throw new IllegalStateException("node " + node + " is already running");
        }
        Map<Setting, String> settings = new EnumMap<>(Setting.class);
        settings.put(Setting.NODE_ID, id(node));
        settings.put(Setting.MEMBERS, members);
        settings.put(Setting.INIT, "true");
        settings.put(Setting.ADDR, address(node));
        settings.put(Setting.DATA_DIR, directory.resolve(id(node)).toString());
        nodes[index(node)] = EmbeddedStatehouse.start(settings);
    }

    /**
     * Stops a node and keeps its data. If it was the leader, the others elect a new one.
     *
     * @param node the node's number, from 1 to 3
     * @throws IllegalArgumentException if the number is out of range
     * @throws IllegalStateException if the node is not running
     */
    public void stop(int node) {
        EmbeddedStatehouse running = nodes[index(node)];
        if (running == null) {
            throw new IllegalStateException("node " + node + " is not running");
        }
        nodes[index(node)] = null;
        running.close();
    }

    /**
     * {@return the leader's number, waiting for an election if necessary}
     *
     * @throws IllegalStateException if no leader is elected within 60 seconds
     */
    public int leader() {
        int[] found = {0};
        EmbeddedStatehouse.await("the embedded cluster has no leader", () -> {
            found[0] = leaderNow();
            return found[0] != 0;
        });
        return found[0];
    }

    /** Returns the number of the node that reports itself as leader, or 0 if there is none. */
    private int leaderNow() {
        return IntStream.rangeClosed(1, SIZE)
                .filter(node -> {
                    EmbeddedStatehouse running = nodes[index(node)];
                    return running != null && running.isLeader();
                })
                .findFirst()
                .orElse(0);
    }

    /** {@return the comma-separated API addresses of all nodes, including stopped ones} */
    public String addresses() {
        return IntStream.rangeClosed(1, SIZE).mapToObj(this::address).collect(Collectors.joining(","));
    }

    private String address(int node) {
        return "127.0.0.1:" + apiPorts.get(index(node));
    }

    private static String id(int node) {
        return "n" + node;
    }

    private static int index(int node) {
        if (node < 1 || node > SIZE) {
            throw new IllegalArgumentException("node is " + node + "; it must be 1 to " + SIZE);
        }
        return node - 1;
    }

    /**
     * Stops all nodes and deletes their data. The leader stops last, which avoids repeated leadership transfers and a
     * final wait for a successor.
     *
     * @throws UncheckedIOException if the data cannot be deleted
     */
    @Override
    public void close() {
        int leader = leaderNow();
        IntStream.rangeClosed(1, SIZE)
                .filter(node -> node != leader && nodes[index(node)] != null)
                .parallel()
                .forEach(this::stop);
        if (leader != 0) {
            stop(leader);
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
