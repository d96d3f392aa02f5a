package io.statehouse.node;

import static org.awaitility.Awaitility.await;

import io.statehouse.node.config.Setting;
import io.statehouse.raft.ClusterView;
import io.statehouse.raft.FreePorts;
import io.statehouse.raft.LogException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three real nodes in this JVM, replicated by Ratis, on free ports. */
public final class TestCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration ELECTION_MAX = Duration.ofMinutes(2);

    private final List<TestNode> nodes;

    private TestCluster(List<TestNode> nodes) {
        this.nodes = nodes;
    }

    static TestCluster start(Path directory) {
        return start(directory, Map.of());
    }

    /** With settings that all nodes have. */
    public static TestCluster start(Path directory, Map<Setting, String> common) {
        return start(directory, common, "127.0.0.1");
    }

    /** The same at another address of this machine. */
    static TestCluster start(Path directory, Map<Setting, String> common, String host) {
        List<Integer> ports = FreePorts.of(2 * NODES);
        List<String> members = IntStream.range(0, NODES)
                .mapToObj(i -> "n%d=%s:%d/%s:%d".formatted(i + 1, host, ports.get(i), host, ports.get(NODES + i)))
                .toList();
        TestCluster cluster = new TestCluster(IntStream.range(0, NODES)
                .mapToObj(i -> member("n" + (i + 1), String.join(",", members), directory, common))
                .toList());
        boolean isUp = false;
        try {
            cluster.startAll();
            cluster.awaitLeader();
            isUp = true;
            return cluster;
        } finally {
            // Whoever is left running ends this JVM when its data directory is removed.
            if (!isUp) {
                cluster.close();
            }
        }
    }

    private static TestNode member(String id, String members, Path directory, Map<Setting, String> common) {
        Map<Setting, String> settings = new EnumMap<>(Map.of(
                Setting.USE_MEMORY,
                "false",
                Setting.NODE_ID,
                id,
                Setting.MEMBERS,
                members,
                Setting.INIT,
                "true",
                Setting.ADDR,
                members.replaceAll(".*" + id + "=[^/]*/([^,]*).*", "$1"),
                Setting.DATA_DIR,
                directory.resolve(id).toString()));
        settings.putAll(common);
        return new TestNode(StatehouseNode.of(TestNode.config(settings), BuildInfo.read()));
    }

    /** Together: a new cluster is formed by members that have all agreed to it, and one that is refused would let them wait. */
    private void startAll() {
        CompletableFuture<?>[] starting = nodes.stream()
                .map(node -> CompletableFuture.runAsync(node::run, Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new);
        var refused = new CompletableFuture<Void>();
        for (CompletableFuture<?> start : starting) {
            var _ = start.exceptionally(failure -> {
                refused.completeExceptionally(failure);
                return null;
            });
        }
        CompletableFuture.anyOf(CompletableFuture.allOf(starting), refused).join();
    }

    void awaitLeader() {
        await().atMost(ELECTION_MAX)
                .until(() -> nodes.stream().allMatch(node -> {
                    ClusterView view = node.node().cluster();
                    return view.leader() != null && (view.role() != ClusterView.Role.LEADER || view.isReady());
                }));
    }

    public List<TestNode> nodes() {
        return nodes;
    }

    public TestNode leader() {
        return nodes.stream()
                .filter(node -> node.node().cluster().role() == ClusterView.Role.LEADER)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no leader at the moment"));
    }

    public List<TestNode> followers() {
        return nodes.stream()
                .filter(node -> node.node().cluster().role() == ClusterView.Role.FOLLOWER)
                .toList();
    }

    /** Removes what a cluster stored. */
    static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The leader last, as in {@link EmbeddedCluster#close}. */
    @Override
    public void close() {
        List<TestNode> leaders = nodes.stream().filter(TestCluster::isLeader).toList();
        nodes.parallelStream().filter(node -> !leaders.contains(node)).forEach(TestNode::close);
        leaders.forEach(TestNode::close);
    }

    private static boolean isLeader(TestNode node) {
        try {
            return node.node().cluster().role() == ClusterView.Role.LEADER;
        } catch (LogException e) {
            // It does not run any more, or has never done so.
            return false;
        }
    }
}
