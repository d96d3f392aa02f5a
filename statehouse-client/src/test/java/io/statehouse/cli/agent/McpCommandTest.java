package io.statehouse.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.Json;
import io.statehouse.client.StatehouseClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code mcp}, as a desktop agent uses it. */
class McpCommandTest {
    private static final String META =
            "\"_meta\":{\"io.modelcontextprotocol/protocolVersion\":\"2026-07-28\",\"io.modelcontextprotocol/clientCapabilities\":{}}";

    private static SteppedClockNode node;

    @BeforeAll
    static void start() {
        node = SteppedClockNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String message(int id, String method, String params) {
        return "{\"jsonrpc\":\"2.0\",\"id\":" + id + ",\"method\":\"" + method + "\",\"params\":{" + params + "}}";
    }

    @Test
    void eachLineIsAMessageAndEachRequestIsAnswered() {
        String remember = "\"name\":\"remember\",\"arguments\":{\"key\":\"plan\",\"value\":\"find it\"}";
        var run = CommandShell.on(node.address())
                .runWith(
                        message(1, "initialize", "\"protocolVersion\":\"2025-11-25\"") + "\n"
                                + "{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}\n\n"
                                + message(2, "tools/call", remember) + "\n"
                                + "no message\n",
                        "mcp",
                        "--namespace",
                        "desk");

        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isEqualTo(CommandExit.OK);
        assertThat(run.out().lines())
                .hasSize(3)
                .anyMatch(line ->
                        line.startsWith("{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":{\"protocolVersion\":\"2025-11-25\""))
                .anyMatch(line -> line.startsWith("{\"jsonrpc\":\"2.0\",\"id\":2,\"result\":{\"content\":"))
                .anyMatch(line -> line.contains("\"code\":-32700"));
        try (var client =
                StatehouseClient.connect(ClientOptions.of(node.address()).namespace("desk"))) {
            assertThat(client.get("shared", "plan").value()).isEqualTo(Json.of("find it"));
        }
    }

    @Test
    void aMessageInACodePageIsRefusedAndTheNextOneIsAnswered() {
        String remember = "\"name\":\"remember\",\"arguments\":{\"key\":\"city\",\"value\":\"Z\u00fcrich\"}";
        String messages = message(1, "tools/call", remember) + "\n"
                + message(2, "initialize", "\"protocolVersion\":\"2025-11-25\"") + "\n";

        var run = CommandShell.on(node.address())
                .runWith(messages.getBytes(StandardCharsets.ISO_8859_1), "mcp", "--namespace", "pages");

        assertThat(run.out().lines())
                .hasSize(2)
                .anyMatch(line -> line.contains("\"code\":-32700") && line.contains("line 1 is not UTF-8"))
                .anyMatch(line -> line.startsWith("{\"jsonrpc\":\"2.0\",\"id\":2,\"result\":"));
    }

    @Test
    void aModelWorksOnTheTimelineOfTheCommand() {
        String remember = "\"name\":\"remember\",\"arguments\":{\"key\":\"plan\",\"value\":2}";
        try (var client =
                StatehouseClient.connect(ClientOptions.of(node.address()).namespace("plans"))) {
            client.put("shared", "plan", Json.of(1));
            var shell = CommandShell.on(node.address());
            shell.runWith("", "timeline", "create", "try", "--namespace", "plans");

            shell.runWith(message(1, "tools/call", remember), "mcp", "--namespace", "plans", "--timeline", "try");

            assertThat(client.onTimeline("try").get("shared", "plan").value()).isEqualTo(Json.of(2));
            assertThat(client.get("shared", "plan").value()).isEqualTo(Json.of(1));
        }
    }

    @Test
    void aSubscriptionIsHeardUntilItIsCancelled() throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        String watched = "\"notifications\":{\"resourceSubscriptions\":[\"statehouse://agents/ada\"]}," + META;
        try (var client = StatehouseClient.connect(node.address());
                var bridge = client.agentLayer().mcp(heard::add)) {
            bridge.take(message(3, "subscriptions/listen", watched));
            assertThat(next(heard)).contains("notifications/subscriptions/acknowledged");

            client.put("bob", "plan", Json.of(1));
            client.put("ada", "plan", Json.of(1));
            assertThat(next(heard)).contains("notifications/resources/updated", "subscriptionId\":3");

            bridge.take("{\"jsonrpc\":\"2.0\",\"method\":\"notifications/cancelled\",\"params\":{\"requestId\":3}}");
            client.put("ada", "plan", Json.of(2));
            bridge.take(message(4, "server/discover", META));
            assertThat(next(heard)).contains("supportedVersions");
        }
    }

    @Test
    void aSubscriptionMayBeCancelledBeforeItIsAnswered() throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        String watched = "\"notifications\":{\"resourceSubscriptions\":[\"statehouse://agents/eve\"]}," + META;
        try (var client = StatehouseClient.connect(node.address());
                var bridge = client.agentLayer().mcp(heard::add)) {
            bridge.take(message(6, "subscriptions/listen", watched));
            bridge.take("{\"jsonrpc\":\"2.0\",\"method\":\"notifications/cancelled\",\"params\":{\"requestId\":6}}");
            bridge.take(message(7, "subscriptions/listen", watched));
            skipToSubscription(heard, 7);

            List<String> updates = new ArrayList<>();
            for (int value = 1; value <= 3; value++) {
                client.put("eve", "plan", Json.of(value));
                updates.addAll(skipToSubscription(heard, 7));
            }
            assertThat(updates)
                    .filteredOn(message -> message.contains("notifications/resources/updated"))
                    .hasSize(3);
        }
    }

    /** Takes messages up to the next one of a subscription. */
    private static List<String> skipToSubscription(BlockingQueue<String> heard, int id) throws InterruptedException {
        List<String> taken = new ArrayList<>();
        String message;
        do {
            message = next(heard);
            assertThat(message).isNotEqualTo("null");
            taken.add(message);
        } while (!message.contains("subscriptionId\":" + id));
        return taken;
    }

    @Test
    void aSubscriptionThatIsRefusedSaysWhy() throws InterruptedException {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        String agent = "statehouse://agents/" + "a".repeat(2_000);
        try (var client = StatehouseClient.connect(node.address());
                var bridge = client.agentLayer().mcp(heard::add)) {
            bridge.take(message(
                    8,
                    "subscriptions/listen",
                    "\"notifications\":{\"resourceSubscriptions\":[\"" + agent + "\"]}," + META));

            assertThat(next(heard)).contains("\"id\":8,\"error\":", "idBytesMax is 1024");
        }
    }

    @Test
    void whenNoNodeAnswersTheRequestIsTold() {
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        var nowhere = ClientOptions.of("127.0.0.1:1").callTimeout(Duration.ofMillis(200));
        try (var client = StatehouseClient.connect(nowhere);
                var bridge = client.agentLayer().mcp(heard::add)) {
            bridge.take(message(5, "server/discover", META));
        }
        assertThat(heard).singleElement().asString().startsWith("{\"jsonrpc\":\"2.0\",\"id\":5,\"error\":{");
    }

    private static String next(BlockingQueue<String> heard) throws InterruptedException {
        return String.valueOf(heard.poll(30, TimeUnit.SECONDS));
    }
}
