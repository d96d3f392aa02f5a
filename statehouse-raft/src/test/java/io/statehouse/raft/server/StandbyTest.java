package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.END;
import static io.statehouse.raft.server.ArchiveRig.TIMEOUT;
import static io.statehouse.raft.server.ArchiveRig.awaitBase;
import static io.statehouse.raft.server.ArchiveRig.erase;
import static io.statehouse.raft.server.ArchiveRig.onLeader;
import static io.statehouse.raft.server.ArchiveRig.put;
import static io.statehouse.raft.server.ArchiveRig.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.backup.ArchiveRestore;
import io.statehouse.raft.backup.Promotion;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.raft.backup.Standby;
import io.statehouse.raft.cleanup.MarkerSearch;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.apply.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class StandbyTest {
    @TempDir
    Path directory;

    private ArchiveRig rig;
    private Path data;

    @BeforeEach
    void createRig() {
        rig = new ArchiveRig(directory);
        data = directory.resolve("new/n1");
    }

    /** A standby on its own thread, with its own view of the store. */
    private final class Following implements AutoCloseable {
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final Thread thread;
        private final ArchiveRig view = new ArchiveRig(directory);
        private volatile long listedAfter = -1;

        Following() {
            // Each poll lists the log after the applied index, which shows how far the standby is.
            view.onList = after -> {
                if (after.contains("/log/")) {
                    listedAfter = Long.parseLong(
                                    after.substring(after.lastIndexOf('/') + 1).substring(0, 16))
                            - 1;
                }
            };
            thread = Thread.ofPlatform().start(() -> {
                try {
                    Standby.follow(view.source(), data, Duration.ofMillis(50), rig.lines::add);
                    ended.complete(null);
                } catch (RuntimeException e) {
                    ended.completeExceptionally(e);
                }
            });
        }

        void awaitCaughtUp(LocalCluster cluster) {
            long index = onLeader(cluster, StateMachine::applied).index();
            sync(cluster);
            await().atMost(TIMEOUT).until(() -> listedAfter >= index || ended.isDone());
        }

        @Override
        public void close() {
            thread.interrupt();
            ended.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        }
    }

    @Test
    void standbyResumesAndIsPromotedWithoutAnotherDownload() throws IOException {
        String expected;
        try (var cluster = rig.start(1)) {
            try (var standby = new Following()) {
                put(cluster, "first");
                standby.awaitCaughtUp(cluster);
                assertThatThrownBy(() -> promote(END)).hasMessageContaining("in use");
                standby.view.hook = (operation, name) -> {
                    throw new IOException("no route to the bucket");
                };
                await().atMost(TIMEOUT).until(() -> rig.lines.stream().anyMatch(line -> line.contains("no route")));
                standby.view.resume();
                put(cluster, "second");
                standby.awaitCaughtUp(cluster);
            }
            try (var node = rig.cluster("new", 1, UnaryOperator.identity())) {
                assertThatThrownBy(node::startAll)
                        .hasCauseInstanceOf(StartRefusedException.class)
                        .hasMessageContaining("--promote");
            }
            assertThatThrownBy(() -> rig.restore("new", "n1", END))
                    .hasMessageContainingAll("is a standby", "--promote");
            put(cluster, "while stopped");
            try (var standby = new Following()) {
                standby.awaitCaughtUp(cluster);
            }
            assertThat(ArchiveRig.query(data, LocalCluster::fingerprint))
                    .isEqualTo(onLeader(cluster, LocalCluster::fingerprint));
            put(cluster, "last");
            sync(cluster);
            expected = onLeader(cluster, LocalCluster::fingerprint);
        }

        ArchiveRestore.Restored promoted = promote(END);

        assertThat(downloads()).isEqualTo(1);
        assertThatThrownBy(() -> promote(END)).hasMessageContaining("is not a standby");
        rig.restore("new", "n2", promoted.point());
        try (var cluster = rig.start("new", 2, UnaryOperator.identity())) {
            assertThat(onLeader(cluster, LocalCluster::fingerprint)).isEqualTo(expected);
            put(cluster, "promoted");
            cluster.awaitEqual();
        }
    }

    @Test
    void standbyContinuesFromANewerBaseAfterItsLogHasExpired() throws IOException {
        rig.baseCommits = 1;
        rig.keep = Duration.ZERO;
        try (var cluster = rig.start(1)) {
            try (var standby = new Following()) {
                standby.awaitCaughtUp(cluster);
            }
            CommitTs missed = put(cluster, "missed");
            awaitBase(cluster, base -> base.at().equals(missed));
            List<String> needed = rig.names("/log/");
            for (int i = 0; i < 2; i++) {
                CommitTs at = put(cluster, "key" + i);
                awaitBase(cluster, base -> base.at().equals(at));
            }
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> Collections.disjoint(rig.names("/log/"), needed));

            try (var standby = new Following()) {
                standby.awaitCaughtUp(cluster);
            }

            assertThat(downloads()).isEqualTo(2);
            assertThat(ArchiveRig.query(data, LocalCluster::fingerprint))
                    .isEqualTo(onLeader(cluster, LocalCluster::fingerprint));
        }
    }

    @Test
    void standbyCleansItsDiskAndCanBePromotedWithoutTheArchive() throws IOException {
        String secret = MarkerSearch.newMarker();
        String expected;
        try (var cluster = rig.start(1)) {
            put(cluster, secret);
            try (var standby = new Following()) {
                standby.awaitCaughtUp(cluster);
            }
            assertThat(MarkerSearch.find(data, List.of(secret))).containsKey(secret);
            erase(cluster, secret);
            try (var standby = new Following()) {
                standby.awaitCaughtUp(cluster);
            }
            assertThat(MarkerSearch.find(data, List.of(secret))).isEmpty();
            expected = onLeader(cluster, LocalCluster::fingerprint);
        }
        rig.hook = (operation, name) -> {
            throw new IOException("the region is down");
        };

        String refusal =
                String.valueOf(Assertions.catchThrowable(() -> promote(END)).getMessage());

        assertThat(refusal).contains("the region is down", "--point ");
        promote(Objects.requireNonNull(RestorePoint.Exact.parse(refusal.substring(refusal.lastIndexOf(' ') + 1))));
        assertThat(ArchiveRig.query(data, LocalCluster::fingerprint)).isEqualTo(expected);
    }

    @Test
    void promotionToAnEarlierCommitUsesABase() {
        try (var cluster = rig.start(1)) {
            CommitTs early = put(cluster, "early");
            put(cluster, "late");
            try (var standby = new Following()) {
                standby.awaitCaughtUp(cluster);
            }

            assertThat(promote(new RestorePoint.AtCommit(early)).holds().commitTs())
                    .isEqualTo(early);
        }
    }

    private ArchiveRestore.Restored promote(RestorePoint point) {
        return Promotion.run(rig.source(), new ArchiveRestore.Request(data, "n1", point), rig.lines::add);
    }

    private long downloads() {
        return rig.lines.stream().filter(line -> line.startsWith("Downloading")).count();
    }
}
