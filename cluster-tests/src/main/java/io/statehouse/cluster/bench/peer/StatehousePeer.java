package io.statehouse.cluster.bench.peer;

import io.statehouse.client.ClientOptions;
import io.statehouse.client.Commit;
import io.statehouse.client.CommitResult;
import io.statehouse.client.Condition;
import io.statehouse.client.Json;
import io.statehouse.client.Replay;
import io.statehouse.client.ReplayQuery;
import io.statehouse.client.StateKey;
import io.statehouse.client.StatehouseClient;
import io.statehouse.cluster.Ground;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.bench.load.Caller;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A three-node Statehouse cluster. All callers share one client, which finds a new leader automatically. */
final class StatehousePeer extends ConnectedPeer implements Peer.Replicated {
    private static final Duration CALL_MAX = Duration.ofSeconds(30);

    /** Parsed in advance, because an application would already have its JSON values. */
    private static final Map<String, Json> VALUES = IntStream.range(0, Dataset.VALUES)
            .mapToObj(Dataset::value)
            .collect(Collectors.toUnmodifiableMap(text -> text, Json::parse));

    private final ProcessCluster cluster;
    private final StatehouseClient client;
    private @Nullable NodeProcess killed;

    StatehousePeer(Setup setup) {
        Map<String, String> settings = new HashMap<>(Map.of("STATEHOUSE_JVM_OPTS", setup.nodeFlags()));
        if (setup.electionMillis() > 0) {
            settings.put("STATEHOUSE_ELECTION_TIMEOUT_MIN_MS", Integer.toString(setup.electionMillis()));
            settings.put("STATEHOUSE_ELECTION_TIMEOUT_MAX_MS", Integer.toString(2 * setup.electionMillis()));
        }
        cluster = ProcessCluster.start(setup.directory().resolve("statehouse"), settings, Ground.PLAIN);
        // The benchmarks' response callbacks never block.
        client = StatehouseClient.connect(
                ClientOptions.of(cluster.endpoints()).callTimeout(CALL_MAX).tryTimeout(setup.callMax()), Runnable::run);
    }

    private static Json json(String value) {
        return Objects.requireNonNull(VALUES.get(value));
    }

    @Override
    public String version() {
        return "Statehouse " + client.version().version();
    }

    @Override
    PeerConnection connect() {
        return new Connection(client);
    }

    private record Connection(StatehouseClient client) implements PeerConnection {
        @Override
        public void put(String agent, String key, String value) {
            CommitResult _ = client.putAsync(agent, key, json(value)).join();
        }

        @Override
        public void get(String agent, String key) {
            Json _ = client.getAsync(agent, key).join().require();
        }

        @Override
        public long replay(String agent) {
            long events = 0;
            try (Replay replay = client.replay(ReplayQuery.of(agent))) {
                for (; replay.hasNext(); events++) {
                    replay.next();
                }
            }
            return events;
        }

        @Override
        public long putBoth(String agent, long version, String value) {
            Commit commit = Commit.builder()
                    .require(Condition.versionEquals(StateKey.of(agent, "a"), version))
                    .put(agent, "a", json(value))
                    .put(agent, "b", json(value))
                    .build();
            return client.commitAsync(commit).join().versions().getFirst();
        }
    }

    @Override
    public Caller writer(int number) {
        return () -> {
            client.putAsync("writer-" + number, "key", json(Dataset.value(0))).join();
            return 1;
        };
    }

    @Override
    public void killLeader() {
        NodeProcess leader = cluster.awaitLeader();
        killed = leader;
        leader.kill();
    }

    @Override
    public void restart() {
        if (killed != null) {
            killed.start(false);
        }
        cluster.awaitReady();
        cluster.awaitCaughtUp();
    }

    @Override
    public void close() {
        client.close();
        cluster.close();
    }
}
