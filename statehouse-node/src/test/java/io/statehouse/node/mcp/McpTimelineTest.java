package io.statehouse.node.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.TestNode;
import io.statehouse.node.contract.V1Client;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.statemachine.json.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tools, resources and subscriptions work on the timeline that the header names. */
@Timeout(60)
class McpTimelineTest {
    private static final String HEADER = "Statehouse-Timeline";

    private static TestNode node;
    private static McpClient main;
    private static McpClient branch;

    @BeforeAll
    static void start() {
        node = TestNode.start();
        main = new McpClient(node.httpPort(), HEADER, "main");
        branch = new McpClient(node.httpPort(), HEADER, "try");
        remember(main, "ada", "plan", "before");
        try (var client = new V1Client(node.address(), "default")) {
            var _ = client.timelines()
                    .createTimeline(CreateTimelineRequest.newBuilder()
                            .setNamespace("default")
                            .setName("try")
                            .setTxnId(UUID.randomUUID().toString())
                            .build());
        }
    }

    @AfterAll
    static void stop() {
        main.close();
        branch.close();
        node.close();
    }

    private static void remember(McpClient client, String agent, String key, String value) {
        client.tool("remember", "{\"agent\":\"" + agent + "\",\"key\":\"" + key + "\",\"value\":\"" + value + "\"}");
    }

    private static String tool(McpClient client, String name, String arguments) {
        return JsonWriter.text(client.tool(name, arguments).toNode());
    }

    @Test
    void toolsSeeTheParentAsOfTheForkAndWriteToTheBranch() {
        String plan = "{\"agent\":\"ada\",\"key\":\"plan\"}";
        remember(main, "ada", "plan", "on main");
        assertThat(tool(branch, "recall", plan)).contains("before");

        remember(branch, "ada", "plan", "on try");

        assertThat(tool(main, "recall", plan)).contains("on main");
        assertThat(tool(branch, "recall", plan)).contains("on try");
        assertThat(tool(branch, "explain", plan)).contains("on try");
        assertThat(tool(branch, "changes", "{\"agent\":\"ada\"}"))
                .contains("on try")
                .doesNotContain("on main");
    }

    @Test
    void resourcesAreThoseOfTheBranch() {
        String uri = "statehouse://agents/bob";
        remember(branch, "bob", "plan", "on try");

        assertThat(branch.ask("resources/list", "", "").body()).contains(uri);
        assertThat(main.ask("resources/list", "", "").body()).doesNotContain(uri);
        assertThat(branch.ask("resources/read", uri, "\"uri\":\"" + uri + "\"").body())
                .contains("on try");
    }

    @Test
    void aSubscriptionHearsOfTheBranchAloneAlsoWhenItIsResumed() {
        String agent = "statehouse://agents/cy";
        String acknowledged;
        try (var events = branch.subscribe(agent + "/of-main", agent + "/of-try")) {
            var heard = events.iterator();
            acknowledged = heard.next().id();
            remember(main, "cy", "of-main", "x");
            remember(branch, "cy", "of-try", "x");
            assertThat(heard.next().data()).contains("/of-try");
        }

        // The id names the timeline, as it names the namespace.
        try (var events = main.resume(acknowledged)) {
            assertThat(events.filter(event -> !event.data().isEmpty())
                            .findFirst()
                            .orElseThrow()
                            .data())
                    .contains("/of-try");
        }
    }

    @Test
    void anEventIdWithAnImpossibleTimelineIsRefused() {
        for (String timeline : new String[] {"-1", "0", "1.5", "99999999999"}) {
            byte[] stream = ("[" + timeline + ",\"default\",7]").getBytes(StandardCharsets.UTF_8);

            assertThat(main.behind("1-0-" + Base64.getUrlEncoder().encodeToString(stream))
                            .statusCode())
                    .as(timeline)
                    .isEqualTo(400);
        }
    }

    @Test
    void aTimelineThatIsNotThereIsNamed() {
        try (var elsewhere = new McpClient(node.httpPort(), HEADER, "gone")) {
            assertThat(elsewhere.ask("tools/list", "", "").body()).contains("\"id\":7", "\"error\"", "timeline gone");
        }
    }
}
