package io.statehouse.cluster.cases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.statehouse.client.AgentClient;
import io.statehouse.client.Budgets;
import io.statehouse.client.Json;
import io.statehouse.client.Spend;
import io.statehouse.client.Spender;
import io.statehouse.cluster.Await;
import io.statehouse.cluster.Distribution;
import io.statehouse.cluster.ProcessCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code statehousectl notify} delivers every event, signed, although the leader and a notifier are killed. */
@Tag("cluster")
class NotifyCase {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String SECRET =
            "whsec_" + Base64.getEncoder().encodeToString("s".repeat(32).getBytes(UTF_8));

    /** The subjects of the events that the receiver acknowledged. */
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    /** By subject, the ids of all delivery attempts. */
    private final Map<String, List<String>> attempts = new ConcurrentHashMap<>();

    private final List<String> invalid = new CopyOnWriteArrayList<>();

    /** Killed in the middle of its next delivery. */
    private final AtomicReference<@Nullable Process> doomed = new AtomicReference<>();

    @TempDir
    private Path directory;

    @Test
    void everyEventArrivesWhileLeaderAndNotifierAreKilled() throws Exception {
        var receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", this::receive);
        receiver.start();
        List<Process> notifiers = new CopyOnWriteArrayList<>();
        try (var cluster = ProcessCluster.start("notify");
                var client = cluster.client()) {
            AgentClient agents = client.withTimeout(TIMEOUT).agentLayer();
            Set<String> expected = new HashSet<>(cause(agents, "before"));
            notifiers.add(notifier(cluster, receiver));
            await(expected);

            doomed.set(notifiers.getFirst());
            expected.addAll(cause(agents, "during"));
            Await.until(
                    "the notifier is killed",
                    TIMEOUT,
                    () -> !notifiers.getFirst().isAlive());
            // Decided before any notifier could see it pending.
            expected.addAll(cause(agents, "unwatched"));
            agents.approvals("dana").approve(agents.approvals("dana").get("unwatched"), "dana", "");
            notifiers.add(notifier(cluster, receiver));
            notifiers.add(notifier(cluster, receiver));
            await(expected);

            cluster.awaitLeader().kill();
            expected.addAll(cause(agents, "after"));
            await(expected);

            assertThat(invalid).isEmpty();
            // Nobody uses the granted approval, which is reported after 30 seconds.
            assertThat(acknowledged)
                    .filteredOn(subject ->
                            !subject.equals("approval.unused refund") && !subject.equals("approval.decided unwatched"))
                    .containsExactlyInAnyOrderElementsOf(expected);
            assertThat(attempts.values())
                    .allSatisfy(ids -> assertThat(Set.copyOf(ids)).hasSize(1));
            assertThat(attempts.values()).as("the interrupted delivery").anyMatch(ids -> ids.size() > 1);
        } finally {
            notifiers.forEach(Process::destroyForcibly);
            receiver.stop(0);
        }
    }

    /** Causes one event of each kind, and returns their subjects. */
    private static Set<String> cause(AgentClient agents, String name) {
        agents.approvals("support").request(name, "refund", Json.of(1), "", Duration.ofHours(1));
        agents.execute("tools.claim", Map.of("key", name, "tool", "refund", "input", 1, "holder", "w", "ttl_ms", 1));
        Spend all = Spend.NONE.money("1");
        agents.budgets().set("agent:" + name, Budgets.Period.TOTAL, all);
        agents.budgets().settle(agents.budgets().reserve(Spender.agent(name), all, TIMEOUT), all);
        return Set.of("approval.requested " + name, "tool.outcome_unknown " + name, "budget.exhausted agent:" + name);
    }

    private void await(Set<String> expected) {
        Await.until("the receiver has " + expected, TIMEOUT, () -> acknowledged.containsAll(expected));
    }

    private Process notifier(ProcessCluster cluster, HttpServer receiver) throws IOException {
        Path secret = Files.writeString(Files.createTempFile(directory, "secret", ""), SECRET + "\n");
        String url = "http://127.0.0.1:" + receiver.getAddress().getPort() + "/hook";
        return Distribution.assemble()
                .command(
                        "statehousectl",
                        "notify",
                        "--webhook",
                        url,
                        "--secret-file",
                        secret.toString(),
                        "--address",
                        cluster.endpoints())
                .redirectErrorStream(true)
                .redirectOutput(
                        Files.createTempFile(directory, "notify", ".log").toFile())
                .start();
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            Map<String, ?> event = Json.parse(body).toMap();
            Map<?, ?> data = (Map<?, ?>) Objects.requireNonNull(event.get("data"));
            String subject = event.get("type") + " " + data.values().iterator().next();
            attempts.computeIfAbsent(subject, _ -> new CopyOnWriteArrayList<>())
                    .add(exchange.getRequestHeaders().getFirst("webhook-id"));
            new Webhook(SECRET).verify(body, exchange.getRequestHeaders());
            Process victim = doomed.getAndSet(null);
            if (victim != null) {
                victim.destroyForcibly().onExit().join();
                return;
            }
            acknowledged.add(subject);
            exchange.sendResponseHeaders(204, -1);
        } catch (WebhookVerificationException | EmptyWebhookSecretException e) {
            invalid.add(e.toString());
        }
    }
}
