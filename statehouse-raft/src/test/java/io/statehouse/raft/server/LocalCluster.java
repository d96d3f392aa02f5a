package io.statehouse.raft.server;

import static org.awaitility.Awaitility.await;

import io.statehouse.proto.address.HostPort;
import io.statehouse.raft.FirstStart;
import io.statehouse.raft.FreePorts;
import io.statehouse.raft.LogCommands;
import io.statehouse.raft.LogException;
import io.statehouse.raft.LogObserver;
import io.statehouse.raft.LogRetention;
import io.statehouse.raft.Member;
import io.statehouse.raft.archive.ArchiveOptions;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.settings.RaftEnvironment;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** Members of one cluster in this JVM, with real logs and databases under one directory. */
public final class LocalCluster implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration LOOK_EVERY = Duration.ofMillis(10);

    private final Path root;
    private final UnaryOperator<RaftOptions> change;
    private final Consumer<RaftProperties> settings;
    private final List<Member> members;
    private final Map<String, RatisLog> running = new ConcurrentSkipListMap<>();
    private final Function<String, Clock> clocks;
    private final ConcurrentLinkedQueue<String> halts = new ConcurrentLinkedQueue<>();
    private Function<String, @Nullable ArchiveOptions> archives = id -> null;

    private LocalCluster(Path root, List<Member> members, World world) {
        this.root = root;
        this.change = world.change;
        this.settings = world.settings;
        this.clocks = world.clocks;
        this.members = members;
    }

    /** What members are told from outside. */
    private record World(
            UnaryOperator<RaftOptions> change, Consumer<RaftProperties> settings, Function<String, Clock> clocks) {}

    public static LocalCluster start(Path root, int size) {
        return start(root, size, UnaryOperator.identity());
    }

    public static LocalCluster start(Path root, int size, UnaryOperator<RaftOptions> change) {
        return start(root, size, change, properties -> {});
    }

    public static LocalCluster start(
            Path root, int size, UnaryOperator<RaftOptions> change, Consumer<RaftProperties> settings) {
        return start(root, size, new World(change, settings, id -> Clock.systemUTC()));
    }

    /** Members each with a clock of its own. */
    public static LocalCluster startWithClocks(Path root, int size, Function<String, Clock> clocks) {
        return start(root, size, new World(UnaryOperator.identity(), properties -> {}, clocks));
    }

    /** Returns members that upload to an archive, not started. */
    static LocalCluster archiving(
            Path root,
            int size,
            UnaryOperator<RaftOptions> change,
            Function<String, @Nullable ArchiveOptions> archives) {
        var cluster =
                new LocalCluster(root, newMembers(size), new World(change, properties -> {}, id -> Clock.systemUTC()));
        cluster.archives = archives;
        return cluster;
    }

    private static LocalCluster start(Path root, int size, World world) {
        var cluster = new LocalCluster(root, newMembers(size), world);
        try {
            cluster.startAll();
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /**
     * Starts n1 as the only founder, listening on another port than the one it advertises. The other members can join.
     */
    static LocalCluster startAlone(Path root, int size, UnaryOperator<RaftOptions> change, int listenPort) {
        List<Member> members = newMembers(size);
        int advertised = HostPort.parse(members.getFirst().raftAddress()).port();
        Consumer<RaftProperties> settings = properties -> {
            if (GrpcConfigKeys.Server.port(properties) == advertised) {
                GrpcConfigKeys.Server.setPort(properties, listenPort);
            }
        };
        var cluster = new LocalCluster(root, members, new World(change, settings, id -> Clock.systemUTC()));
        cluster.running.put("n1", cluster.startLog(members.getFirst(), List.of(members.getFirst()), FirstStart.FOUND));
        return cluster;
    }

    /** Members at these addresses, each of which must be free, not started. */
    static LocalCluster at(Path root, List<Member> members) {
        return at(root, members, UnaryOperator.identity());
    }

    static LocalCluster at(Path root, List<Member> members, UnaryOperator<RaftOptions> change) {
        return new LocalCluster(root, members, new World(change, properties -> {}, id -> Clock.systemUTC()));
    }

    /** The same members and data, some members at other addresses, not started. */
    LocalCluster readdressed(String... moved) {
        var free = newMembers(members.size());
        return new LocalCluster(
                root,
                members.stream()
                        .map(member ->
                                List.of(moved).contains(member.id()) ? free.get(members.indexOf(member)) : member)
                        .toList(),
                new World(change, settings, clocks));
    }

    /** The same members with their data in another place, not started. */
    LocalCluster movedTo(Path otherRoot) {
        return new LocalCluster(otherRoot, members, new World(change, settings, clocks));
    }

    static List<Member> newMembers(int size) {
        // Nobody listens at the second address: it only has to be another one for each member.
        var ports = FreePorts.of(2 * size);
        return IntStream.range(0, size)
                .mapToObj(i ->
                        new Member("n" + (i + 1), "127.0.0.1:" + ports.get(2 * i), "127.0.0.1:" + ports.get(2 * i + 1)))
                .toList();
    }

    /** The founders of a cluster wait for each other, so all must start at once. */
    void startAll() {
        var starts = members.stream()
                .filter(member -> !running.containsKey(member.id()))
                .map(member -> CompletableFuture.supplyAsync(
                        () -> startLog(member),
                        act -> Thread.ofPlatform().daemon().start(act)))
                .toList();
        // One that is refused leaves, and the others would wait for it.
        var refused = new CompletableFuture<Void>();
        for (var start : starts) {
            var _ = start.whenComplete((log, failure) -> {
                if (failure != null) {
                    refused.completeExceptionally(failure);
                }
            });
        }
        CompletableFuture.anyOf(CompletableFuture.allOf(starts.toArray(CompletableFuture<?>[]::new)), refused)
                .join();
        for (var start : starts) {
            var log = start.join();
            running.put(log.cluster().self().id(), log);
        }
    }

    public void start(String id) {
        running.put(id, startLog(member(id)));
    }

    /** Starts a member whose data directory is empty; it waits to be let in. */
    void startJoining(String id) {
        running.put(id, startLog(member(id), members, FirstStart.JOIN));
    }

    /** Loses the disk of a member that does not run. */
    void wipe(String id) throws IOException {
        SnapshotDirectory.remove(root.resolve(id));
    }

    private RatisLog startLog(Member member) {
        return startLog(member, members, FirstStart.FOUND);
    }

    private RatisLog startLog(Member member, List<Member> known, FirstStart first) {
        var options = RaftOptions.of(member, known, root.resolve(member.id()), first);
        var log = RatisLog.open(
                change.apply(options),
                new RaftEnvironment(
                        clocks.apply(member.id()),
                        new SecureRandom(),
                        (code, reason, cause) -> halts.add(member.id() + " " + code + " " + reason),
                        LogObserver.NONE,
                        settings),
                archives.apply(member.id()));
        log.start();
        return log;
    }

    Member member(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    public RatisLog log(String id) {
        return Objects.requireNonNull(running.get(id), id);
    }

    List<String> ids() {
        return List.copyOf(running.keySet());
    }

    /** What members would have stopped their process for. */
    List<String> halts() {
        return List.copyOf(halts);
    }

    /** Stops a member as a kill would. */
    void kill(String id) {
        Objects.requireNonNull(running.remove(id), id).abandon();
    }

    void stop(String id) {
        Objects.requireNonNull(running.remove(id), id).close();
    }

    public String awaitLeader() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(LOOK_EVERY)
                .atMost(SOON)
                .until(this::leader, Objects::nonNull);
    }

    /** Hands over to a member until it leads: on a busy machine another may win the election. */
    public void makeLeader(String member) {
        var refusals = new ConcurrentLinkedQueue<String>();
        try {
            await(member + " leads")
                    .atMost(SOON)
                    .ignoreExceptionsMatching(failure -> isTransient(failure) && refusals.add(failure.toString()))
                    .until(() -> {
                        String leader = awaitLeader();
                        if (!leader.equals(member)) {
                            log(leader).transferLeadership(member).join();
                        }
                        // A new leader can lose its term before it is ready, and then needs another transfer.
                        return log(member).cluster().isReady();
                    });
        } catch (ConditionTimeoutException e) {
            // It does not tell what was ignored.
            var reasons = refusals.stream().distinct().toList();
            throw new AssertionError(member + " does not lead; refusals: " + reasons + "; halts: " + halts, e);
        }
    }

    private @Nullable String leader() {
        return running.entrySet().stream()
                .filter(member -> member.getValue().cluster().isReady())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    String anyFollower() {
        String leader = awaitLeader();
        return running.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** Proposes until a leader answers; repeats with the same transaction id whatever happened before. */
    public Reply commit(Command command) {
        long end = System.nanoTime() + SOON.toNanos();
        while (true) {
            String leader = awaitLeader();
            try {
                return log(leader)
                        .propose(command)
                        .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                        .join();
            } catch (CompletionException e) {
                if (!isTransient(e) || System.nanoTime() - end > 0) {
                    throw new AssertionError(leader + " did not commit " + command.txnId() + ": " + e.getCause(), e);
                }
            }
        }
    }

    static boolean isTransient(Throwable failure) {
        return failure instanceof LogException
                || (failure instanceof CompletionException && failure.getCause() instanceof LogException);
    }

    /** Waits until every member has applied the same and holds the same. */
    public void awaitEqual() {
        String leader = awaitLeader();
        log(leader).awaitReadable().join();
        String expected = log(leader).query(LocalCluster::fingerprint);
        for (String id : ids()) {
            await("member " + id).atMost(SOON).until(() -> log(id).query(LocalCluster::fingerprint), expected::equals);
        }
    }

    static String fingerprint(StateMachine state) {
        return state.view().at() + " " + HexFormat.of().formatHex(state.chainHash()) + " "
                + HexFormat.of().formatHex(state.digest());
    }

    static String read(RatisLog log, String key) {
        log.awaitReadable().join();
        return log.query(state -> valueOf(state, key));
    }

    /** The value as it was written; empty when there is none. */
    static String valueOf(StateMachine state, String key) {
        var entry = state.view().find(LogCommands.key(key));
        return entry == null ? "" : String.valueOf(entry.value());
    }

    /** Options that purge the log early and keep little of it. */
    static RaftOptions eager(RaftOptions options) {
        return withFlush(options, Duration.ofMillis(200)).with(new LogRetention(1 << 12, 1 << 20, 50, 10));
    }

    static RaftOptions withFlush(RaftOptions options, Duration flushInterval) {
        return new RaftOptions(
                options.self(),
                options.members(),
                options.dataDirectory(),
                options.firstStart(),
                options.electionTimeoutMin(),
                options.electionTimeoutMax(),
                options.entriesInFlightMax(),
                options.batchCommandsMax(),
                options.batchBytesMax(),
                options.queueBytesMax(),
                flushInterval,
                Limits.DEFAULT,
                options.retention(),
                options.tls(),
                options.featureLevelMax(),
                options.desired());
    }

    @Override
    public void close() {
        ids().stream()
                .map(id -> Objects.requireNonNull(running.remove(id)))
                .map(log -> CompletableFuture.runAsync(
                        log::abandon, act -> Thread.ofPlatform().start(act)))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
