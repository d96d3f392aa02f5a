package io.statehouse.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.ArchiveStatus;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.Halt;
import io.statehouse.raft.LogCommands;
import io.statehouse.raft.LogException;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.archive.ArchiveKeys;
import io.statehouse.raft.archive.ArchiveOptions;
import io.statehouse.raft.archive.ClusterArchive;
import io.statehouse.raft.archive.DirectoryStore;
import io.statehouse.raft.archive.ObjectStore;
import io.statehouse.raft.backup.ArchiveRestore;
import io.statehouse.raft.backup.ArchiveSource;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.raft.disk.DiskGuard;
import io.statehouse.raft.disk.SnapshotDirectory;
import io.statehouse.raft.settings.RaftOptions;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.FeatureLevel;
import io.statehouse.statemachine.Limits;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Erase;
import io.statehouse.statemachine.command.ErasureScope;
import io.statehouse.statemachine.command.ErasureTarget;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.storage.RocksStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;

/** An archive in a directory, whose calls a test can intercept, with clusters that write to it and restores from it. */
final class ArchiveRig implements ObjectStore {
    static final Duration TIMEOUT = Duration.ofSeconds(90);
    static final RestorePoint END = new RestorePoint.End();

    final Path directory;
    final DirectoryStore files;
    final List<String> lines = new CopyOnWriteArrayList<>();
    ArchiveKeys keys = ArchiveKeys.NONE;
    Duration interval = Duration.ofMillis(100);
    Duration baseInterval = ArchiveOptions.BASE_INTERVAL;
    long baseCommits = ArchiveOptions.BASE_COMMITS;
    Duration keep = ArchiveOptions.KEEP;
    Duration cleanupWait = ArchiveOptions.CLEANUP_WAIT;
    Duration takeoverWait = Duration.ofSeconds(1);
    volatile Hook hook = (operation, name) -> {};
    volatile Consumer<String> onList = after -> {};

    private final Path root;
    private final AtomicInteger stalledCalls = new AtomicInteger();
    private volatile CompletableFuture<Void> stall = CompletableFuture.completedFuture(null);
    private int restores;

    /** Runs before each call of the store. */
    interface Hook {
        void before(String operation, String name) throws IOException;
    }

    ArchiveRig(Path root) {
        this.root = root;
        this.directory = root.resolve("archive");
        this.files = new DirectoryStore(directory);
    }

    static ArchiveKeys keys(Path directory, String... lines) throws IOException {
        return ArchiveKeys.read(Files.write(Files.createTempFile(directory, "keys", ""), List.of(lines)));
    }

    /** Returns members with their data in {@code root/name}, not started. They read this object's settings at each start. */
    LocalCluster cluster(String name, int size, UnaryOperator<RaftOptions> change) {
        return LocalCluster.archiving(
                root.resolve(name),
                size,
                change,
                id -> new ArchiveOptions(
                        this, keys, interval, baseInterval, baseCommits, keep, cleanupWait, takeoverWait));
    }

    LocalCluster start(int size) {
        return start("live", size, UnaryOperator.identity());
    }

    /** Starts a cluster and waits for its first base. */
    LocalCluster start(String name, int size, UnaryOperator<RaftOptions> change) {
        LocalCluster cluster = cluster(name, size, change);
        try {
            cluster.startAll();
            await().atMost(TIMEOUT).until(() -> onLeader(cluster, StateMachine::featureLevel) >= FeatureLevel.ERASURE);
            sync(cluster);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    static ArchiveStatus sync(LocalCluster cluster) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(LocalCluster::isTransient)
                .until(() -> cluster.log(cluster.awaitLeader()).syncArchive().join(), status -> true);
    }

    static ArchiveStatus awaitStatus(LocalCluster cluster, Predicate<ArchiveStatus> condition) {
        return await().atMost(TIMEOUT)
                .until(() -> cluster.log(cluster.awaitLeader()).archiveStatus(), condition);
    }

    /** Waits until the newest base matches, and returns it. */
    static ArchiveStatus.BaseSummary awaitBase(LocalCluster cluster, Predicate<ArchiveStatus.BaseSummary> condition) {
        return Objects.requireNonNull(
                awaitStatus(cluster, status -> status.lastBase() != null && condition.test(status.lastBase()))
                        .lastBase());
    }

    static <T> T onLeader(LocalCluster cluster, Function<StateMachine, T> question) {
        return cluster.log(cluster.awaitLeader()).query(question);
    }

    /** Writes a string under a key of the same name. */
    static CommitTs put(LocalCluster cluster, String key) {
        return put(cluster, key, key);
    }

    static CommitTs put(LocalCluster cluster, String key, String text) {
        Reply reply = cluster.commit(LogCommands.put(UUID.randomUUID().toString(), key, "\"" + text + "\""));
        return ((Reply.Committed) reply).commitTs();
    }

    /** Erases a key with its name, and returns the commit at which that finished. */
    static CommitTs erase(LocalCluster cluster, String key) {
        CommitTs before = onLeader(cluster, state -> state.erasures().lastFinished());
        var scope = new ErasureScope("default", List.of(ErasureTarget.key("ada", key)), true);
        cluster.commit(new Erase(new TxnId("erase-" + before), scope, "test", "tester"));
        return await().atMost(TIMEOUT)
                .until(() -> onLeader(cluster, state -> state.erasures().lastFinished()), at -> at.isAfter(before));
    }

    static void awaitClean(LocalCluster cluster) {
        await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(LogException.class).until(() -> {
            cluster.log(cluster.awaitLeader()).requestScrub();
            return onLeader(cluster, state -> state.cleanups().oldestOpen() == null);
        });
    }

    ArchiveSource source() {
        return new ArchiveSource(this, keys, "");
    }

    ClusterArchive archive() throws IOException {
        return new ClusterArchive(files, keys, ClusterArchive.clustersIn(files).getFirst());
    }

    /** Returns the names of the objects that contain a text, in order. */
    List<String> names(String part) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(Files::isRegularFile)
                    .map(path -> directory.relativize(path).toString())
                    .filter(name -> name.contains(part))
                    .sorted()
                    .toList();
        }
    }

    /** Restores a member of the cluster whose data is in {@code root/name}. */
    ArchiveRestore.Restored restore(String name, String nodeId, RestorePoint point) {
        var request = new ArchiveRestore.Request(root.resolve(name).resolve(nodeId), nodeId, point);
        return ArchiveRestore.run(source(), request, lines::add);
    }

    /** Restores to a point and queries the result. */
    <T> T restored(RestorePoint point, Function<StateMachine, T> question) throws IOException {
        String name = "restored-" + restores++;
        restore(name, "n1", point);
        T answer = query(root.resolve(name).resolve("n1"), question);
        SnapshotDirectory.remove(root.resolve(name));
        return answer;
    }

    /** Queries the state in a data directory that is not in use. */
    static <T> T query(Path data, Function<StateMachine, T> question) {
        var state = new SnapshotDirectory(DiskGuard.stateDirectory(data), Limits.DEFAULT, Halt.ofProcess());
        try (var machine = StateMachine.open(RocksStore.openReadOnly(state.requireCurrent()), Limits.DEFAULT)) {
            return question.apply(machine);
        }
    }

    /** Asserts that a restore is refused and writes nothing, and returns the message. */
    String refusal(RestorePoint point, ExitCode code) {
        var refused =
                Assertions.catchThrowableOfType(StartRefusedException.class, () -> restore("refused", "n1", point));
        assertThat(refused).as("the refusal of " + point).isNotNull();
        assertThat(refused.exitCode()).as(refused.getMessage()).isEqualTo(code);
        assertThat(root.resolve("refused/n1")).doesNotExist();
        return String.valueOf(refused.getMessage());
    }

    void assertRestoresTheStateOf(LocalCluster cluster) throws IOException {
        sync(cluster);
        assertThat(restored(END, LocalCluster::fingerprint)).isEqualTo(onLeader(cluster, LocalCluster::fingerprint));
        assertThat(cluster.halts()).isEmpty();
    }

    /** Blocks the matching calls, ignoring interrupts as a hung mount does, until {@link #resume}. */
    void stall(BiPredicate<String, String> calls) {
        var released = stall.isDone() ? new CompletableFuture<Void>() : stall;
        stall = released;
        hook = (operation, name) -> {
            if (calls.test(operation, name)) {
                stalledCalls.incrementAndGet();
                released.join();
                stalledCalls.decrementAndGet();
            }
        };
    }

    void awaitStalledCall() {
        await().atMost(TIMEOUT).until(() -> stalledCalls.get() > 0);
    }

    void resume() {
        hook = (operation, name) -> {};
        stall.complete(null);
    }

    @Override
    public String location() {
        return files.location();
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        hook.before("put", name);
        files.put(name, contents);
    }

    @Override
    public void create(String name, byte[] contents) throws IOException {
        hook.before("put", name);
        files.create(name, contents);
    }

    @Override
    public byte @Nullable [] get(String name) throws IOException {
        hook.before("get", name);
        return files.get(name);
    }

    @Override
    public List<Listed> list(String prefix, String after, int max) throws IOException {
        hook.before("list", prefix);
        onList.accept(after);
        return files.list(prefix, after, max);
    }

    @Override
    public void delete(String name) throws IOException {
        hook.before("delete", name);
        files.delete(name);
    }
}
