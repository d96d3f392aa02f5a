package io.statehouse.raft.server;

import static io.statehouse.raft.server.ArchiveRig.TIMEOUT;
import static io.statehouse.raft.server.ArchiveRig.awaitBase;
import static io.statehouse.raft.server.ArchiveRig.onLeader;
import static io.statehouse.raft.server.ArchiveRig.put;
import static io.statehouse.raft.server.ArchiveRig.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.raft.LogCommands;
import io.statehouse.raft.backup.Drill;
import io.statehouse.raft.backup.RestorePoint;
import io.statehouse.statemachine.AccessToken;
import io.statehouse.statemachine.CommitTs;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.Quota;
import io.statehouse.statemachine.RetentionLimits;
import io.statehouse.statemachine.Role;
import io.statehouse.statemachine.TimelineId;
import io.statehouse.statemachine.TxnId;
import io.statehouse.statemachine.apply.StateMachine;
import io.statehouse.statemachine.command.Command;
import io.statehouse.statemachine.command.CommitOrigin;
import io.statehouse.statemachine.command.CreateTimeline;
import io.statehouse.statemachine.command.CreateToken;
import io.statehouse.statemachine.command.DeleteTimeline;
import io.statehouse.statemachine.command.Reply;
import io.statehouse.statemachine.command.RevokeToken;
import io.statehouse.statemachine.command.SetQuota;
import io.statehouse.statemachine.command.SetRetention;
import io.statehouse.statemachine.state.Applied;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores to random commits equal a model of what was written, whichever members uploaded the bases and the log. */
@Tag("cluster")
class ArchiveModelTest {
    private static final int KEYS = 12;
    private static final int ROUND_STEPS = 25;
    private static final int RESTORES = 50;

    @TempDir
    Path directory;

    private final long seed = Long.getLong("statehouse.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final SortedMap<String, String> model = new TreeMap<>();
    private final NavigableMap<CommitTs, Map<String, String>> history = new TreeMap<>();
    private final Map<String, TimelineId> timelines = new TreeMap<>();
    private int ids;

    @Test
    void restoresToRandomCommitsEqualTheModel() throws IOException {
        var rig = new ArchiveRig(directory);
        rig.baseCommits = 50;
        try (var cluster = rig.start("live", 3, LocalCluster::eager)) {
            write(cluster);
            cluster.makeLeader(cluster.anyFollower());
            write(cluster);
            String killed = cluster.awaitLeader();
            cluster.kill(killed);
            write(cluster);
            cluster.start(killed);
            cluster.awaitEqual();
            for (int round = 0; round < 2; round++) {
                String installer = installSnapshot(cluster);
                cluster.makeLeader(installer);
                CommitTs before = history.lastKey();
                while (history.lastKey().value() < before.value() + rig.baseCommits) {
                    write(cluster);
                }
                awaitBase(cluster, base -> base.at().isAfter(before));
            }
            sync(cluster);
            assertThat(rig.source().list().getFirst().windows())
                    .as("seed " + seed)
                    .hasSize(1);

            List<CommitTs> commits = new ArrayList<>(history.keySet());
            Collections.shuffle(commits, random);
            List<CommitTs> chosen = new ArrayList<>(commits.subList(0, RESTORES));
            // The commit after each base, so that every base is used.
            rig.archive().bases().stream()
                    .map(base -> base.mark().commit().next())
                    .filter(history::containsKey)
                    .forEach(chosen::add);
            for (CommitTs at : chosen) {
                Map<String, String> expected = new TreeMap<>(history.get(at));
                expected.put(
                        "chain",
                        onLeader(
                                cluster, state -> hex(state.journal().record(at).chainHash())));
                Map<String, String> restored = rig.restored(new RestorePoint.AtCommit(at), ArchiveModelTest::describe);
                assertThat(restored).as("commit " + at + ", seed " + seed).isEqualTo(expected);
            }
            assertThat(rig.lines).noneMatch(line -> line.startsWith("Skipping"));
            Applied drilled = Drill.run(rig.source(), directory, InstantSource.system(), line -> {})
                    .holds();
            assertThat(drilled.commitTs()).isEqualTo(history.lastKey());
            assertThat(cluster.halts()).isEmpty();
        }
    }

    /** Leaves a follower behind until it needs a snapshot, whose files reuse the names of its earlier ones. */
    private String installSnapshot(LocalCluster cluster) throws IOException {
        String follower = cluster.anyFollower();
        Path pointer = directory.resolve("live/" + follower + "/state/CURRENT");
        String database = Files.readString(pointer);
        long behind = cluster.log(follower).running().division().getRaftLog().getNextIndex();
        cluster.stop(follower);
        // A new leader does not keep its log for a follower that it has never heard from.
        cluster.makeLeader(cluster.anyFollower());
        await().atMost(TIMEOUT.multipliedBy(3)).pollInSameThread().until(() -> {
            putMany(cluster, 1);
            putMany(cluster, 1);
            return cluster.ids().stream().allMatch(id -> {
                var _ = cluster.log(id).takeSnapshot().join();
                return cluster.log(id).running().division().getRaftLog().getStartIndex() > behind + 10;
            });
        });
        cluster.start(follower);
        cluster.awaitEqual();
        assertThat(Files.readString(pointer)).isNotEqualTo(database);
        sync(cluster);
        return follower;
    }

    private void write(LocalCluster cluster) {
        for (int step = 0; step < ROUND_STEPS; step++) {
            switch (random.nextInt(8)) {
                case 0 -> toggleToken(cluster, "token" + random.nextInt(3));
                case 1 -> {
                    var quota = new Quota(1_000_000_000L + random.nextInt(1_000), 0, 0);
                    set(cluster, new SetQuota(nextId(), "default", quota), "quota", quota.toString());
                }
                case 2 -> {
                    var policy = new RetentionLimits(0, 0, 1 + random.nextInt(5));
                    set(cluster, new SetRetention(nextId(), "default", policy), "retention", policy.toString());
                }
                case 3 -> toggleTimeline(cluster, "branch" + random.nextInt(3));
                default -> putMany(cluster, 1 + random.nextInt(6));
            }
        }
    }

    private void toggleToken(LocalCluster cluster, String name) {
        if (model.containsKey(name)) {
            set(cluster, new RevokeToken(nextId(), name, ""), name, "");
        } else {
            String secret = "%064x".formatted(ids);
            var token = new AccessToken(name, secret, List.of(new Grant(Role.READER, "default")), "", 0, 0);
            set(cluster, new CreateToken(nextId(), token), name, secret);
        }
    }

    private void toggleTimeline(LocalCluster cluster, String name) {
        TimelineId id = timelines.remove(name);
        if (id != null) {
            set(cluster, new DeleteTimeline(nextId(), "default", id, CommitOrigin.NONE), name, "");
            return;
        }
        var fork = new CreateTimeline.Fork(TimelineId.MAIN, null);
        set(cluster, new CreateTimeline(nextId(), "default", name, fork, 0, false, CommitOrigin.NONE), name, "exists");
        cluster.log(cluster.awaitLeader()).awaitReadable().join();
        timelines.put(
                name,
                onLeader(
                        cluster,
                        state -> Objects.requireNonNull(state.timeline("default", name))
                                .timeline()));
    }

    /** Proposes puts together, so that several commits share a log entry. */
    private void putMany(LocalCluster cluster, int count) {
        Map<Command, Map.Entry<String, String>> puts = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            var put = Map.entry("key" + random.nextInt(KEYS), "\"" + "v".repeat(random.nextInt(600)) + ids + "\"");
            puts.put(LogCommands.put(nextId().value(), put.getKey(), put.getValue()), put);
        }
        RatisLog leader = cluster.log(cluster.awaitLeader());
        puts.keySet().forEach(command -> {
            var _ = leader.propose(command);
        });
        SortedMap<CommitTs, Map.Entry<String, String>> committed = new TreeMap<>();
        puts.forEach((command, put) -> committed.put(((Reply.Committed) cluster.commit(command)).commitTs(), put));
        committed.forEach((at, put) -> {
            model.put(put.getKey(), put.getValue());
            history.put(at, Map.copyOf(model));
        });
    }

    private void set(LocalCluster cluster, Command command, String name, String value) {
        Reply reply = cluster.commit(command);
        model.put(name, value);
        model.values().remove("");
        if (reply instanceof Reply.Committed committed && committed.commitTs().isAfter(CommitTs.ZERO)) {
            history.putIfAbsent(committed.commitTs(), Map.copyOf(model));
        }
    }

    private TxnId nextId() {
        return new TxnId("txn" + ids++);
    }

    private static Map<String, String> describe(StateMachine state) {
        Map<String, String> found = new TreeMap<>();
        found.put("chain", hex(state.chainHash()));
        for (int key = 0; key < KEYS; key++) {
            found.put("key" + key, LocalCluster.valueOf(state, "key" + key));
        }
        state.tokens().forEach(token -> found.put(token.name(), token.secretSha256()));
        state.timelines().forEach(timeline -> found.put(timeline.name(), "exists"));
        Quota quota = state.usage("default").quota();
        found.put("quota", quota.equals(Quota.NONE) ? "" : quota.toString());
        RetentionLimits policy = state.retention(TimelineId.MAIN, "default").policy();
        found.put("retention", policy.equals(RetentionLimits.NONE) ? "" : policy.toString());
        found.values().removeIf(String::isEmpty);
        return found;
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
