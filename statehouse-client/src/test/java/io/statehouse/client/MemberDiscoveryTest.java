package io.statehouse.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("cluster")
class MemberDiscoveryTest {
    @Test
    void aClientThatKnowsOneNodeOutlivesIt() {
        try (var cluster = new FakeCluster(2);
                var client = StatehouseClient.connect(
                        FakeCluster.patient(cluster.node(0).address()).memberDiscovery(true))) {
            cluster.node(0)
                    .clusterMembers(List.of(
                            "no-such-host.invalid:1", "", cluster.node(1).address()));
            client.put("ada", "plan", Json.of(1));
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> cluster.node(1).calls.contains("GetClusterStatus"));

            cluster.node(0).die();

            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(client.get("ada", "plan").require()).isEqualTo(Json.of(1)));
        }
    }

    @Test
    void aClientThatOnlyWatchesOutlivesItsNodeToo() {
        try (var cluster = new FakeCluster(2);
                var writer = StatehouseClient.connect(
                        FakeCluster.patient(cluster.node(1).address()));
                var client = StatehouseClient.connect(
                        FakeCluster.patient(cluster.node(0).address()).memberDiscovery(true))) {
            // Before the watch opens: its first answer starts the search, and the next one is due a minute later.
            cluster.node(0).clusterMembers(List.of(cluster.node(1).address()));
            try (Watch watch = client.watch(WatchQuery.of("ada").from(1))) {
                writer.put("ada", "plan", Json.of(1));
                assertThat(watch.next().commitTs()).isEqualTo(1);
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> cluster.node(1).calls.contains("GetClusterStatus"));

                cluster.node(0).die();
                writer.put("ada", "plan", Json.of(2));

                assertThat(watch.next().commitTs()).isEqualTo(2);
            }
        }
    }

    @Test
    void aSearchThatANodeDidNotAnswerIsRepeatedBeforeTheMinuteIsOver() {
        try (var cluster = new FakeCluster(2);
                var client = StatehouseClient.connect(
                        FakeCluster.patient(cluster.node(0).address()).memberDiscovery(true))) {
            cluster.node(0).clusterMembers(List.of(cluster.node(1).address()));
            cluster.node(0).failsNextStatus(Status.DEADLINE_EXCEEDED);
            cluster.node(1).failsNextStatus(Status.UNAVAILABLE);

            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                client.put("ada", "plan", Json.of(1));
                assertThat(cluster.node(1).calls)
                        .filteredOn("GetClusterStatus"::equals)
                        .hasSize(2);
            });
        }
    }

    @Test
    void aMemberThatMissesALaterSearchIsKept() {
        try (var cluster = new FakeCluster(3);
                var client = StatehouseClient.connect(
                        FakeCluster.patient(cluster.node(0).address()).memberDiscovery(true))) {
            cluster.node(0)
                    .clusterMembers(
                            List.of(cluster.node(1).address(), cluster.node(2).address()));
            for (int search = 0; search < 10; search++) {
                cluster.node(2).failsNextStatus(Status.UNAVAILABLE);
            }
            client.put("ada", "plan", Json.of(1));
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> cluster.node(2).calls.contains("GetClusterStatus"));

            // The third search begins when the second has ended.
            cluster.node(1).failsNextStatus(Status.DEADLINE_EXCEEDED);
            cluster.node(1).failsNextStatus(Status.DEADLINE_EXCEEDED);
            await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                client.put("ada", "plan", Json.of(1));
                assertThat(cluster.node(1).calls)
                        .filteredOn("GetClusterStatus"::equals)
                        .hasSize(3);
            });
            cluster.node(0).die();

            assertThat(client.get("ada", "plan").require()).isEqualTo(Json.of(1));
        }
    }

    @Test
    void closingDuringASearchLogsNoRejectedTask() {
        List<String> logged = new CopyOnWriteArrayList<>();
        var handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord entry) {
                if (entry.getThrown() instanceof RejectedExecutionException) {
                    logged.add(entry.getMessage() + ": " + entry.getThrown());
                }
            }
        };
        Logger root = Logger.getLogger("");
        root.addHandler(handler);
        try (var cluster = new FakeCluster(3)) {
            cluster.node(0)
                    .clusterMembers(
                            List.of(cluster.node(1).address(), cluster.node(2).address()));
            for (int round = 0; round < 200; round++) {
                try (var client = StatehouseClient.connect(
                        FakeCluster.patient(cluster.node(0).address())
                                .memberDiscovery(true)
                                .transport(Transport.OWN_THREADS))) {
                    client.put("ada", "plan", Json.of(1));
                    // Each round closes the client at another point of the search.
                    LockSupport.parkNanos(round % 50 * 50_000L);
                }
            }
        } finally {
            root.removeHandler(handler);
        }

        assertThat(logged).isEmpty();
    }

    @Test
    void aClientThatIsToldNotToAsksNobody() {
        try (var cluster = new FakeCluster(2);
                var client = StatehouseClient.connect(
                        FakeCluster.patient(cluster.node(0).address())
                                .memberDiscovery(false)
                                .connectTimeout(Duration.ofMillis(100)))) {
            cluster.node(0).clusterMembers(List.of(cluster.node(1).address()));
            client.put("ada", "plan", Json.of(1));
            cluster.node(0).die();

            assertThatThrownBy(() -> client.withTimeout(Duration.ofSeconds(3)).get("ada", "plan"))
                    .isInstanceOf(StatehouseException.Unavailable.class)
                    .hasMessageContaining("connection refused");
            assertThat(cluster.node(1).calls).isEmpty();
        }
    }

    @Test
    void theOptionsOfEarlierReleasesAreComplete() {
        var options = ClientOptions.of("a:1");
        var same = new ClientOptions(
                options.endpoints(),
                options.namespace(),
                options.actor(),
                options.callTimeout(),
                options.tryTimeout(),
                options.streamIdleTimeout(),
                options.pageSize(),
                options.answerBytesMax(),
                options.retry(),
                options.observer(),
                options.access(),
                options.transport());

        assertThat(same).isEqualTo(options);
    }
}
