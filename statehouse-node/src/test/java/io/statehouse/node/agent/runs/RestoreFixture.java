package io.statehouse.node.agent.runs;

import static io.statehouse.node.OfflineCommands.statehoused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.node.config.Setting;
import io.statehouse.node.security.SecuredNode;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.ReleaseNewRunsRequest;
import io.statehouse.proto.v1.SyncArchiveRequest;
import io.statehouse.proto.v1.SyncArchiveResponse;
import io.statehouse.proto.v1.VerifyRequest;
import io.statehouse.proto.v1.VerifyResponse;
import io.statehouse.raft.FreePorts;
import io.statehouse.raft.archive.ArchiveKeys;
import io.statehouse.raft.archive.DirectoryStore;
import io.statehouse.raft.backup.ArchiveSource;
import io.statehouse.raft.backup.Standby;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a node with an archive, which it can replace by one that {@code statehoused restore} has created. */
abstract class RestoreFixture extends RunFixture {
    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final String AT_ONCE = RECONCILES + ",'settle_after_ms':0";

    private Path directory;

    @SuppressWarnings("NullAway.Init") // Set by open, which replaceNode calls.
    private SecuredNode node;

    private int generation;

    /** The output of the latest restore. */
    String printed = "";

    @BeforeEach
    void startOriginal(@TempDir Path temporary) {
        directory = temporary;
        generation = 0;
        replaceNode(this::open);
        createTokens();
        sync();
    }

    @AfterEach
    void releaseDirectory() {
        replaceNode(() -> new SecuredNode(Map.of()));
    }

    /** Loses all data, and founds an empty cluster with the same archive. {@code meanwhile} runs while no node does. */
    void foundAgain(Runnable meanwhile) {
        String archive = path("archive");
        replaceNode(() -> {
            meanwhile.run();
            generation++;
            return open(true, archive);
        });
        createTokens();
    }

    void restart(String archive) {
        replaceNode(() -> open(false, archive));
    }

    private SecuredNode open() {
        return open(generation == 0, path("archive"));
    }

    private SecuredNode open(boolean isNew, String archive) {
        node = new SecuredNode(Map.of(
                Setting.USE_MEMORY,
                "false",
                Setting.INIT,
                Boolean.toString(isNew),
                Setting.DATA_DIR,
                path("data"),
                Setting.RAFT_ADDR,
                "127.0.0.1:" + FreePorts.of(1).getFirst(),
                Setting.ARCHIVE_URL,
                archive));
        await().pollInterval(Duration.ofMillis(10)).atMost(TIMEOUT).until(node::isReady);
        return node;
    }

    /** Returns a path that belongs to the current node. */
    String path(String name) {
        return directory.resolve(name + "-" + generation).toString();
    }

    /** Uploads all commits, and returns the last one. */
    String sync() {
        return Long.toString(await().atMost(TIMEOUT)
                .until(
                        () -> ClusterServiceGrpc.newBlockingStub(admin())
                                .syncArchive(SyncArchiveRequest.getDefaultInstance()),
                        SyncArchiveResponse::getSynced)
                .getStatus()
                .getWindowsList()
                .getLast()
                .getLastCommitTs());
    }

    void restoreArchive(String... flags) {
        sync();
        restore(() -> path("archive"), flags);
    }

    /** Restores a backup of all that the node holds. */
    void restoreBackup(String... flags) {
        restore(this::salvage, flags);
    }

    /** Restarts the node, and returns a backup of it. */
    String backup() {
        replaceNode(() -> {
            salvage();
            return open();
        });
        return path("backup");
    }

    private String salvage() {
        statehoused("salvage", path("backup"), "--data-dir", path("data"));
        return path("backup");
    }

    /** Replaces the node. {@code source} runs once it has stopped. */
    void restore(Supplier<String> source, String... flags) {
        replaceNode(() -> {
            String from = source.get();
            generation++;
            printed = restoreInto(path("data"), from, flags);
            return open();
        });
    }

    /** Creates a standby of the archive as it is now, where the next restore puts its data. */
    void follow() throws InterruptedException {
        String last = sync();
        var source = new ArchiveSource(new DirectoryStore(Path.of(path("archive"))), ArchiveKeys.NONE, "");
        List<String> lines = new CopyOnWriteArrayList<>();
        Thread standby = Thread.ofPlatform()
                .start(() -> Standby.follow(
                        source, directory.resolve("data-" + (generation + 1)), Duration.ofMillis(50), lines::add));
        await().atMost(TIMEOUT)
                .until(() -> lines.stream().anyMatch(line -> line.startsWith("Following at commit_ts " + last)));
        standby.interrupt();
        standby.join();
    }

    static String restoreInto(String data, String source, String... flags) {
        return statehoused(
                Stream.concat(Stream.of("restore", source, "--data-dir", data, "--node-id", "n1"), Stream.of(flags))
                        .toArray(String[]::new));
    }

    boolean release(String session) {
        return parse(asOperator("runs.release_restored", "{'session_id':'" + session + "'}"))
                .object("result")
                .flag("released");
    }

    void releaseNewRuns() {
        var _ = ClusterServiceGrpc.newBlockingStub(admin())
                .releaseNewRuns(ReleaseNewRunsRequest.newBuilder()
                        .setTxnId(UUID.randomUUID().toString())
                        .build());
    }

    boolean isHoldingNewRuns() {
        return call("runs.attention", "{}").object("restore").flag("is_holding_new_runs");
    }

    /** Returns the sessions of the runs that wait for their release. */
    List<String> waiting() {
        return texts(items(call("runs.attention", "{}").object("restore"), "runs"), "session_id");
    }

    /** Starts a run that is ready, because the approval of its step {@code t1} was granted. */
    Attempt approved(String session, String... call) {
        Attempt run = start(session, "r");
        assertThat(verdict(run.begin(
                        "t1",
                        Stream.concat(Stream.of(APPROVAL), Stream.of(call)).toArray(String[]::new))))
                .isEqualTo("pause");
        run.release("paused");
        decide(run.idOf("t1"), "approved");
        return run;
    }

    void assertIntact() {
        VerifyResponse last = null;
        for (var responses = HistoryServiceGrpc.newBlockingStub(admin()).verify(VerifyRequest.getDefaultInstance());
                responses.hasNext(); ) {
            last = responses.next();
        }
        assertThat(String.valueOf(last)).contains("intact: true");
    }
}
