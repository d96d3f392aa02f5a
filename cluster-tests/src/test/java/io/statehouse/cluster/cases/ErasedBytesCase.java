package io.statehouse.cluster.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.client.Commit;
import io.statehouse.client.Erasure;
import io.statehouse.client.ErasureClient;
import io.statehouse.client.ErasureTarget;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.StatehouseException;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.NodeProcess;
import io.statehouse.cluster.ProcessCluster;
import io.statehouse.cluster.PythonScript;
import io.statehouse.raft.cleanup.MarkerSearch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes random markers in every form of data, erases them, and searches all files of three real nodes before and after. */
@Tag("cluster")
class ErasedBytesCase {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ABOVE_ONE_PIECE = 1_200_000;
    private static final int BULK_OPERATIONS = 1_100;

    /** The markers by the kind of data that holds them. */
    private final Map<String, String> markers = new LinkedHashMap<>();

    @Test
    void noFileOfAnyMemberHoldsAMarkerAfterTheReceipt(@TempDir Path directory) throws IOException {
        try (var cluster = ProcessCluster.start("erased-bytes");
                var connection = cluster.client()) {
            StatehouseClient client = connection.withTimeout(TIMEOUT);
            // The feature level of erasure is in force once one succeeds.
            awaitClean(client.erasures(), client.erasures().erase("test", ErasureTarget.agent("nobody")));
            String kept = MarkerSearch.newMarker();
            client.put("neighbor", "k", Json.of(kept));

            List<ErasureTarget> values = writeValues(client, "");
            client.timelines().create("branch");
            values.addAll(writeValues(client.onTimeline("branch"), " on a timeline"));
            requireOnAllDisks(cluster, client);
            assertThat(sessionStates(cluster)).allMatch(state -> state.contains(marker("session event")));
            awaitClean(client.erasures(), client.erasures().erase("test", values, false));
            assertThat(sessionStates(cluster)).allMatch(state -> state.contains("not found"));
            requireOnNoDisk(cluster, client.erasures());

            try (var saver = new PythonScript("forgotten_threads.py", cluster.endpoints(), directory)) {
                forgetThreads(cluster, client, saver);
            }

            List<ErasureTarget> names = writeNames(client, "");
            names.addAll(writeNames(client.onTimeline("branch"), " on a timeline"));
            requireOnAllDisks(cluster, client);
            awaitClean(client.erasures(), eraseWhileAMemberIsDown(cluster, client, names));
            requireOnNoDisk(cluster, client.erasures());

            assertThat(client.get("neighbor", "k").value()).isEqualTo(Json.of(kept));
            for (NodeProcess node : cluster.nodes()) {
                assertThat(MarkerSearch.find(node.dataDirectory(), List.of(kept)))
                        .containsOnlyKeys(kept);
                assertThat(client.admin()
                                .verify(node.directApi(), 0, (done, all) -> {})
                                .intact())
                        .isTrue();
            }
        }
    }

    private List<ErasureTarget> writeValues(StatehouseClient client, String where) {
        client.put("ada", "small", Json.of(marker("overwritten value" + where)));
        client.put("ada", "small", Json.of(marker("small value" + where)));
        client.put("ada", "medium", padded("medium value" + where, 20_000));
        client.put("ada", "large", padded("large value" + where, ABOVE_ONE_PIECE));
        client.commit(Commit.builder()
                .put("ada", "labeled", Json.of(1))
                .label("user", marker("label" + where))
                .build());
        var bulk = Commit.builder().put("ada", "bulk", Json.of(marker("bulk commit" + where)));
        for (int i = 0; i < BULK_OPERATIONS; i++) {
            bulk.put("ada", "bulk-" + i, Json.of(i));
        }
        client.commit(bulk.build());

        String id = where.isEmpty() ? "main" : "branch";
        var unusedSession = client.agentLayer().execute("events.create_session", Map.of("id", id));
        var _ = client.agentLayer()
                .execute(
                        "events.append",
                        Map.of(
                                "session_id",
                                id,
                                "type",
                                "user_message",
                                "payload",
                                Map.of("content", marker("session event" + where))));
        var tools = client.agentLayer().tools("worker");
        var unusedSmall =
                tools.once("small-" + id, "search", Json.of(id), () -> Json.of(marker("tool result" + where)));
        var unusedLarge = tools.once(
                "large-" + id, "search", Json.of(id), () -> padded("large tool result" + where, ABOVE_ONE_PIECE));
        return new ArrayList<>(List.of(
                ErasureTarget.agent("ada"),
                ErasureTarget.session(id),
                ErasureTarget.toolCall("small-" + id),
                ErasureTarget.toolCall("large-" + id)));
    }

    /** Returns the session's state, or the error, from each node. Every node caches the state that it has returned. */
    private static List<String> sessionStates(ProcessCluster cluster) {
        List<String> states = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            try (var local = cluster.clientOf(node)) {
                states.add(local.withTimeout(TIMEOUT)
                        .agentLayer()
                        .query("events.state", Map.of("id", "main"))
                        .text());
            } catch (StatehouseException.Refused refused) {
                states.add(refused.getMessage());
            }
        }
        return states;
    }

    /** One thread begins on main and continues on a timeline. The other exists only on the timeline. */
    private void forgetThreads(ProcessCluster cluster, StatehouseClient client, PythonScript saver) throws IOException {
        String forked = marker("thread id");
        String branched = marker("thread id on a timeline");
        assertThat(saver.send("say main neighbor long hello")).isEqualTo("2");
        say(saver, "main", forked, "message");
        assertThat(saver.send("fork branch")).isEqualTo("forked");
        say(saver, "branch", forked, "message after a fork");
        say(saver, "branch", branched, "message on a timeline");
        assertThat(saver.send("count branch " + forked)).isEqualTo("16");
        requireOnAllDisks(cluster, client);

        ErasureClient erasures = client.erasures().in("langgraph");
        long first = Long.parseLong(saver.send("forget " + forked));
        long second = Long.parseLong(saver.send("forget " + branched));
        awaitClean(erasures, erasures.get(first));
        awaitClean(erasures, erasures.get(second));

        requireOnNoDisk(cluster, erasures);
        for (String timeline : List.of("main", "branch")) {
            assertThat(saver.send("count " + timeline + " " + forked)).isEqualTo("0");
            assertThat(saver.send("count " + timeline + " neighbor")).isEqualTo("2");
        }
    }

    private void say(PythonScript saver, String timeline, String thread, String kind) throws IOException {
        for (String form : List.of("short", "long", "binary", "large")) {
            String text = marker(form + " LangGraph " + kind);
            assertThat(saver.send(String.join(" ", "say", timeline, thread, form, text)))
                    .containsOnlyDigits();
        }
    }

    private List<ErasureTarget> writeNames(StatehouseClient client, String where) {
        String key = marker("key name" + where);
        String agent = marker("agent name" + where);
        client.put("zoe", key, Json.of(1));
        client.put(agent, "k", Json.of(1));
        return new ArrayList<>(List.of(ErasureTarget.key("zoe", key), ErasureTarget.agent(agent)));
    }

    private static Erasure eraseWhileAMemberIsDown(
            ProcessCluster cluster, StatehouseClient client, List<ErasureTarget> names) {
        NodeProcess down = cluster.awaitFollower();
        down.kill();
        long number = client.erasures().erase("test", names, true).number();
        Erasure open = Await.value("two members are clean", TIMEOUT, () -> {
            Erasure now = client.erasures().awaitClean(number, Duration.ofSeconds(2));
            return now.members().stream().filter(disk -> disk.cleanAt() != null).count() == 2 ? now : null;
        });
        assertThat(open.clean()).isFalse();
        assertThat(open.members())
                .filteredOn(disk -> disk.cleanAt() == null)
                .extracting(Erasure.Disk::nodeId)
                .containsExactly(down.id());
        assertThat(client.admin().examine(cluster.awaitLeader().directApi()).uncleanErasure())
                .isEqualTo(number);
        down.start(false);
        return open;
    }

    private static void awaitClean(ErasureClient erasures, Erasure erasure) {
        Erasure receipt = erasures.awaitClean(erasure.number(), TIMEOUT);

        assertThat(receipt.clean()).as("%s", receipt).isTrue();
        assertThat(receipt.members()).hasSize(ProcessCluster.SIZE).allMatch(disk -> disk.cleanAt() != null);
    }

    private void requireOnAllDisks(ProcessCluster cluster, StatehouseClient client) {
        cluster.awaitCaughtUp();
        for (NodeProcess node : cluster.nodes()) {
            // Flushes the tables. The log is too short to be purged.
            var _ = client.admin().takeSnapshot(node.directApi());
            for (String part : List.of("state", "raft")) {
                assertThat(found(node.dataDirectory().resolve(part)).keySet())
                        .as("%s of %s", part, node)
                        .containsAll(markers.keySet());
            }
        }
    }

    private void requireOnNoDisk(ProcessCluster cluster, ErasureClient erasures) {
        for (NodeProcess node : cluster.nodes()) {
            assertThat(found(node.dataDirectory())).as(node.id()).isEmpty();
            assertThat(found(node.log())).as(node.id()).isEmpty();
        }
        markers.forEach((kind, marker) -> erasures.find(
                marker,
                match -> {
                    throw new AssertionError("the API returns the " + kind + ": " + match);
                },
                (done, all, found) -> {}));
        markers.clear();
    }

    /** Returns the files that hold each kind of marker. */
    private Map<String, List<Path>> found(Path directory) {
        Map<String, List<Path>> found = new TreeMap<>(MarkerSearch.find(directory, markers.values()));
        markers.forEach((kind, marker) -> {
            List<Path> files = found.remove(marker);
            if (files != null) {
                found.put(kind, files);
            }
        });
        return found;
    }

    private Json padded(String kind, int length) {
        return Json.of(marker(kind) + " ".repeat(length));
    }

    private String marker(String kind) {
        return markers.computeIfAbsent(kind, _ -> MarkerSearch.newMarker());
    }
}
