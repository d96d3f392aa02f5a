package io.statehouse.cluster;

import io.statehouse.client.AdminClient;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.ClusterStatus;
import io.statehouse.client.MemberRole;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Real nodes, usually three, on free ports of this machine. Their data and logs stay under {@code cluster-tests/target/clusters}
 * until a cluster of the same name is started again.
 */
public final class ProcessCluster implements AutoCloseable {
    public static final int SIZE = 3;

    private static final Duration CATCH_UP_MAX = Duration.ofSeconds(90);
    private static final Duration LEADER_MAX = Duration.ofSeconds(60);
    private static final Duration CHANGE_MAX = Duration.ofSeconds(60);
    private static final Duration CHANGE_TRY_MAX = Duration.ofSeconds(20);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    // Small heaps and only the C1 compiler, because four JVMs share two cores and a node lives for about a minute.
    private static final String JVM_OPTIONS = "-Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    private final List<NodeProcess> nodes;
    private final StatehouseClient operator;

    private ProcessCluster(List<NodeProcess> nodes) {
        this.nodes = List.copyOf(nodes);
        this.operator = StatehouseClient.connect(
                options(endpoints()).callTimeout(STATUS_TIMEOUT).tryTimeout(STATUS_TIMEOUT));
    }

    /** Starts a new cluster and returns when every node is ready. */
    public static ProcessCluster start(String name) {
        return start(name, Map.of());
    }

    /** Starts a new cluster with settings of {@code statehoused}, keyed by environment variable. */
    public static ProcessCluster start(String name, Map<String, String> settings) {
        return start(emptyDirectory(name), settings, Ground.PLAIN);
    }

    /** Starts a new cluster with the given binaries, such as those of an earlier release. */
    public static ProcessCluster start(String name, Map<String, String> settings, Distribution distribution) {
        return start(emptyDirectory(name), settings, Ground.PLAIN, distribution);
    }

    /** Starts a new cluster in the given directory and environment. */
    public static ProcessCluster start(Path directory, Map<String, String> settings, Ground ground) {
        return start(directory, settings, ground, Distribution.assemble());
    }

    private static ProcessCluster start(
            Path directory, Map<String, String> settings, Ground ground, Distribution distribution) {
        var environment = new HashMap<>(Map.of("STATEHOUSE_JVM_OPTS", JVM_OPTIONS));
        environment.putAll(settings);
        var seats = seats(directory, ground);
        if (ground.hasMembersFile()) {
            Path file = Shell.directory(directory).resolve("members");
            Io.replace(file, seats.getFirst().members());
            environment.put(NodeProcess.MEMBERS_FILE, file.toString());
        }
        var cluster = new ProcessCluster(IntStream.range(0, seats.size())
                .mapToObj(i -> {
                    var own = new HashMap<>(environment);
                    own.putAll(ground.environment(i + 1));
                    return new NodeProcess(distribution, seats.get(i), own);
                })
                .toList());
        try {
            cluster.nodes.forEach(node -> node.start(!ground.hasMembersFile()));
            if (ground.hasMembersFile()) {
                cluster.nodes.getFirst().bootstrap();
            }
            cluster.awaitReady();
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private static Path emptyDirectory(String name) {
        Path directory =
                ProjectRoot.find().resolve("cluster-tests/target/clusters").resolve(name);
        Shell.delete(directory);
        return directory;
    }

    private static List<NodeProcess.Seat> seats(Path directory, Ground ground) {
        int size = ground.size();
        int first = Ports.freeRun(size * 3);
        var listening = IntStream.range(0, size)
                .mapToObj(i -> new NodeProcess.Listening(
                        ground.host(i + 1), ground.raftHost(i + 1), first + i, first + size + i, first + 2 * size + i))
                .toList();
        ground.raftAddresses(listening.stream().map(NodeProcess.Listening::raft).toList());
        var apis = IntStream.range(0, size)
                .mapToObj(i -> ground.reachedAt(i + 1, listening.get(i).api()))
                .toList();
        var members = IntStream.range(0, size)
                .mapToObj(i -> idOf(i) + "=" + listening.get(i).raft() + "/" + apis.get(i))
                .collect(Collectors.joining(","));
        return IntStream.range(0, size)
                .mapToObj(i -> new NodeProcess.Seat(
                        idOf(i),
                        listening.get(i),
                        apis.get(i),
                        ground.dataDirectory(i + 1, directory.resolve(idOf(i))),
                        directory.resolve(idOf(i) + ".log"),
                        members,
                        ground.commandPrefix(i + 1)))
                .toList();
    }

    private static String idOf(int index) {
        return "n" + (index + 1);
    }

    /** All nodes, running or not. */
    public List<NodeProcess> nodes() {
        return nodes;
    }

    public NodeProcess node(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + id));
    }

    /** Returns the addresses of all nodes, separated by commas. */
    public String endpoints() {
        return nodes.stream().map(NodeProcess::api).collect(Collectors.joining(","));
    }

    /** Returns a client of all nodes. The caller must close it. */
    public StatehouseClient client() {
        return StatehouseClient.connect(options(endpoints()));
    }

    /** Returns the node's number, starting at 1. */
    public int numberOf(NodeProcess node) {
        return nodes.indexOf(node) + 1;
    }

    /** Returns a client pinned to one node. The caller must close it. */
    public StatehouseClient clientOf(NodeProcess node) {
        return StatehouseClient.connect(options(node.api()).memberDiscovery(false));
    }

    private ClientOptions options(String endpoints) {
        return ClientOptions.of(endpoints).access(nodes.get(0).access());
    }

    /** Waits until every running node is ready. Fails if one exits first. */
    public void awaitReady() {
        nodes.forEach(NodeProcess::awaitReady);
    }

    /** Waits until every node has applied what any node had applied when this was called. */
    public void awaitCaughtUp() {
        long target = nodes.stream().mapToLong(this::applied).max().orElse(0);
        for (var node : nodes) {
            Await.until(
                    node + " has applied commit " + target + "; see " + node.log(),
                    CATCH_UP_MAX,
                    () -> applied(node) >= target);
        }
    }

    private long applied(NodeProcess node) {
        var status = status(node);
        return status == null ? 0 : status.appliedCommitTs();
    }

    public NodeProcess awaitLeader() {
        return Await.value("a leader of " + endpoints(), LEADER_MAX, this::leader);
    }

    /** Returns the leader of the highest known term, or null if there is none. */
    public @Nullable NodeProcess leader() {
        ClusterStatus status = leaderStatus();
        return status == null ? null : node(status.nodeId());
    }

    /** Returns the status that the leader reports. */
    public @Nullable ClusterStatus leaderStatus() {
        return nodes.stream()
                .filter(NodeProcess::isAlive)
                .map(this::status)
                .filter(Objects::nonNull)
                .filter(status -> status.role() == MemberRole.LEADER)
                .max(Comparator.comparingLong(ClusterStatus::term))
                .orElse(null);
    }

    /** Waits for a running node that is not the leader. */
    public NodeProcess awaitFollower() {
        var leader = awaitLeader();
        return nodes.stream()
                .filter(node -> node.isAlive() && node != leader)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no follower runs"));
    }

    /** Returns the cluster status as one node sees it, or null if it does not respond. */
    public @Nullable ClusterStatus status(NodeProcess node) {
        try {
            return operator.admin().clusterStatusOf(node.directApi());
        } catch (StatehouseException e) {
            return null;
        }
    }

    /** Retries a membership change until it succeeds, as an operator would. Every change is safe to retry. */
    public void change(Consumer<AdminClient> change) {
        try (var client = client()) {
            var admin = client.withTimeout(CHANGE_TRY_MAX).admin();
            Await.until("the members are changed", CHANGE_MAX, () -> {
                try {
                    change.accept(admin);
                    return true;
                } catch (StatehouseException e) {
                    // For example, the new node is not listening yet, the leader just died, or the previous call is
                    // still running.
                    return false;
                }
            });
        }
    }

    /** Kills all processes simultaneously, as a data center power failure would. */
    public void killAll() {
        nodes.stream().filter(NodeProcess::isAlive).parallel().forEach(NodeProcess::kill);
    }

    public void startAll() {
        nodes.stream().filter(node -> !node.isAlive()).forEach(node -> node.start(false));
    }

    /** Kills all nodes without a graceful shutdown. */
    @Override
    public void close() {
        operator.close();
        var failures = new ArrayList<RuntimeException>();
        for (var node : nodes) {
            try {
                if (node.isAlive()) {
                    node.kill();
                }
            } catch (RuntimeException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }
}
