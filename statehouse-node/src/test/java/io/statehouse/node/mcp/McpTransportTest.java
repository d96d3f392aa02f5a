package io.statehouse.node.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.TestNode;
import io.statehouse.node.agent.method.DocumentBuilder;
import io.statehouse.node.config.Setting;
import io.statehouse.statemachine.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The protocol over HTTP: revisions, resources, subscriptions, and what breaks its rules. */
@Timeout(60)
class McpTransportTest {
    private static final String VERSION = "MCP-Protocol-Version";
    private static final String NEWEST = "2026-07-28";

    private static TestNode node;
    private static McpClient client;

    @BeforeAll
    static void start() {
        node = TestNode.start();
        client = new McpClient(node.httpPort());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static String message(String method) {
        return "{\"jsonrpc\":\"2.0\",\"id\":\"a\",\"method\":\"" + method + "\",\"params\":{" + McpClient.META + "}}";
    }

    @Test
    void aClientDiscoversWhatThereIs() {
        DocumentBuilder found = client.result("server/discover", "", "");

        assertThat(JsonWriter.text(found.node("supportedVersions"))).startsWith("[\"2026-07-28\",\"2025-11-25\"");
        assertThat(JsonWriter.text(found.node("capabilities")))
                .isEqualTo("{\"tools\":{},\"resources\":{\"subscribe\":true}}");
        assertThat(McpClient.each(client.result("tools/list", "", "").node("tools"))
                        .map(tool -> tool.text("name")))
                .containsExactly("remember", "recall", "changes", "explain", "claim", "finish");
    }

    @Test
    void anOlderClientShakesHands() {
        var hello =
                client.raw("{\"jsonrpc\":\"2.0\",\"id\":0,\"method\":\"initialize\",\"params\":{\"protocolVersion\":"
                        + "\"2025-06-18\",\"capabilities\":{},\"clientInfo\":{\"name\":\"old\",\"version\":\"1\"}}}");
        assertThat(hello.body())
                .contains("\"protocolVersion\":\"2025-06-18\"", "\"serverInfo\":{\"name\":\"statehouse\"");

        var ready = client.raw("{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}", VERSION, "2025-06-18");
        assertThat(ready.statusCode()).isEqualTo(202);
        assertThat(ready.body()).isEmpty();

        var called = client.raw(
                "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"tools/call\",\"params\":{\"name\":\"recall\"}}",
                VERSION,
                "2025-06-18");
        assertThat(called.body()).contains("\"isError\":false").doesNotContain("resultType");
        assertThat(client.raw("{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"ping\"}")
                        .body())
                .isEqualTo("{\"jsonrpc\":\"2.0\",\"id\":2,\"result\":{}}");
    }

    @Test
    void theStateOfAgentsIsListedAndRead() {
        client.tool("remember", "{\"agent\":\"Ada L.\",\"key\":\"a/b c+d\",\"value\":[1.50]}");

        assertThat(client.ask("resources/list", "", "").body()).contains("\"uri\":\"statehouse://agents/Ada%20L.\"");
        String agent = "statehouse://agents/Ada%20L.";
        assertThat(client.ask("resources/read", agent, "\"uri\":\"" + agent + "\"")
                        .body())
                .contains("\"text\":\"{\\\"a/b c+d\\\":[1.50]}\"");
        String key = agent + "/a/b%20c%2Bd";
        assertThat(client.ask("resources/read", key, "\"uri\":\"" + key + "\"").body())
                .contains("\"text\":\"[1.50]\"");
        assertThat(client.ask("resources/read", "file:///etc/hosts", "\"uri\":\"file:///etc/hosts\"")
                        .body())
                .contains("\"code\":-32602", "\"data\":{\"uri\":\"file:///etc/hosts\"}");
    }

    @Test
    void aSubscriberHearsOfChanges() {
        String watched = "\"notifications\":{\"toolsListChanged\":true,\"resourceSubscriptions\":"
                + "[\"statehouse://agents/bob/plan\",\"statehouse://agents/carl\",\"test://other\"]}";
        try (var events = client.events("subscriptions/listen", watched)) {
            var heard = events.iterator();
            assertThat(heard.next())
                    .contains("notifications/subscriptions/acknowledged", "subscriptionId\":7")
                    .contains("[\"statehouse://agents/bob/plan\",\"statehouse://agents/carl\"]}");

            client.tool("remember", "{\"agent\":\"bob\",\"key\":\"other\",\"value\":1}");
            client.tool("remember", "{\"agent\":\"carl\",\"key\":\"any\",\"value\":1}");
            client.tool("remember", "{\"agent\":\"bob\",\"key\":\"plan\",\"value\":1}");

            assertThat(heard.next()).contains("\"uri\":\"statehouse://agents/carl\"");
            assertThat(heard.next())
                    .contains("notifications/resources/updated", "\"uri\":\"statehouse://agents/bob/plan\"");
        }
    }

    @Test
    void aSubscriptionThatIsRefusedSaysWhy() {
        String watched =
                "\"notifications\":{\"resourceSubscriptions\":[\"statehouse://agents/" + "a".repeat(2_000) + "\"]}";
        try (var events = client.events("subscriptions/listen", watched)) {
            assertThat(events).singleElement().asString().contains("\"id\":7,\"error\":", "idBytesMax is 1024");
        }
    }

    @Test
    void aClientThatWasCutOffHearsWhatItMissedAndNothingTwice() {
        String all = "statehouse://agents/dora";
        String last;
        try (var events = client.subscribe(all, all + "/plan")) {
            var heard = events.iterator();
            String first = heard.next().id();
            client.tool("remember", "{\"agent\":\"dora\",\"key\":\"plan\",\"value\":1}");
            McpClient.Event second = heard.next();
            last = second.id();
            assertThat(second.data()).contains("\"uri\":\"" + all + "\"");
            assertThat(last).isNotEqualTo(first);
        }
        client.tool("remember", "{\"agent\":\"dora\",\"key\":\"other\",\"value\":1}");

        try (var events = client.resume(last)) {
            var heard = events.iterator();
            assertThat(heard.next()).isEqualTo(new McpClient.Event(last, ""));
            assertThat(heard.next().data()).contains("\"uri\":\"" + all + "/plan\"", "subscriptionId\":7");
            assertThat(heard.next().data()).contains("\"uri\":\"" + all + "\"");
        }
    }

    @Test
    void anEventThatThisStoreCannotHaveSentEndsTheStream() {
        String last;
        try (var events = client.subscribe("statehouse://agents/eve")) {
            last = events.iterator().next().id();
        }

        assertThat(client.behind(last.replaceFirst("[0-9]+", "999999999")).body())
                .startsWith("data: {")
                .contains("\"id\":7", "\"code\":-32602", "subscribe again");
        var unknown = client.behind("12");
        assertThat(unknown.statusCode()).isEqualTo(400);
        assertThat(unknown.body()).contains("Last-Event-ID is not the id of an event");
    }

    /** As after a restore: the cluster has a new id, and counts on from an earlier commit. */
    @Test
    void anEventOfAnotherClusterEndsTheStream() {
        EventId last;
        try (var events = client.subscribe("statehouse://agents/finn")) {
            last = Objects.requireNonNull(EventId.parse(events.iterator().next().id()));
        }
        String stream = new String(Base64.getUrlDecoder().decode(last.stream()), StandardCharsets.UTF_8);
        byte[] before = stream.replace("\"solo\"", "\"before\"").getBytes(StandardCharsets.UTF_8);
        var old = new EventId(
                last.next(),
                last.sent(),
                Base64.getUrlEncoder().withoutPadding().encodeToString(before));

        assertThat(client.behind(old.toString()).body())
                .startsWith("data: {")
                .contains("\"id\":7", "\"code\":-32602", "started in cluster before", "subscribe again");
    }

    @Test
    void aStreamGoesOnWithinTheLastMillionCommits() {
        assertThat(AgentResources.isRecent(1, 1_000_000)).isTrue();
        assertThat(AgentResources.isRecent(1, 1_000_001)).isFalse();
        assertThat(AgentResources.isRecent(5, 4)).isTrue();
        assertThat(AgentResources.isRecent(6, 4)).isFalse();
    }

    @Test
    void namespacesAreApart() {
        client.tool("remember", "{\"key\":\"apart\",\"value\":1}");
        try (var elsewhere = new McpClient(node.httpPort(), "Statehouse-Namespace", "elsewhere")) {
            assertThat(JsonWriter.text(
                            elsewhere.tool("recall", "{\"key\":\"apart\"}").toNode()))
                    .isEqualTo("{\"entries\":[]}");
        }
    }

    @Test
    void whatBreaksTheProtocolIsNamed() {
        var unknown = client.ask("prompts/list", "", "");
        assertThat(unknown.statusCode()).isEqualTo(404);
        assertThat(unknown.body()).contains("\"id\":7", "\"code\":-32601", "there is no method prompts/list");

        var torn = client.raw("{\"jsonrpc\":");
        assertThat(torn.statusCode()).isEqualTo(400);
        assertThat(torn.body()).contains("\"code\":-32700").doesNotContain("\"id\"");
        assertThat(client.raw("[]").body()).contains("\"code\":-32600", "a batch must have 1 to 100 messages, not 0");

        assertThat(client.raw(message("tools/list"), VERSION, NEWEST).body())
                .contains("\"code\":-32020", "the header Mcp-Method is missing");
        assertThat(client.raw(message("tools/list"), VERSION, "2025-11-25").body())
                .contains("\"code\":-32020", "MCP-Protocol-Version is 2025-11-25");
        assertThat(client.raw(
                                message("tools/list").replace(NEWEST, "1900-01-01"),
                                VERSION,
                                "1900-01-01",
                                "Mcp-Method",
                                "tools/list")
                        .body())
                .contains("\"code\":-32022", "\"requested\":\"1900-01-01\"");
        assertThat(client.raw("{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"tools/list\"}", VERSION, NEWEST)
                        .body())
                .contains("\"code\":-32602", "io.modelcontextprotocol/protocolVersion");
        assertThat(client.get().statusCode()).isEqualTo(405);
    }

    @Test
    void aPageOfAnotherOriginIsRefused() {
        var refused = client.raw(message("tools/list"), "Origin", "http://evil.example");

        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("http.origins");
    }

    @Test
    void itCanBeTurnedOff() {
        try (var bare = TestNode.start(Map.of(Setting.HTTP_MCP, "false"));
                var caller = new McpClient(bare.httpPort())) {
            var refused = caller.ask("tools/list", "", "");

            assertThat(refused.statusCode()).isEqualTo(404);
            assertThat(refused.body()).contains("http.mcp=true");
            assertThat(refused.headers().firstValue("connection"))
                    .as("its body was not read")
                    .hasValue("close");
        }
    }
}
