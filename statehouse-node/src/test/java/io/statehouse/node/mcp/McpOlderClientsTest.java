package io.statehouse.node.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.TestNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of the revisions that begin with a handshake get the errors and batches that their revision specifies. */
class McpOlderClientsTest {
    private static final String VERSION = "MCP-Protocol-Version";
    private static final String NOTIFICATION = "{\"jsonrpc\":\"2.0\",\"method\":\"notifications/initialized\"}";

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

    private static String request(int id, String method, String params) {
        return "{\"jsonrpc\":\"2.0\",\"id\":" + id + ",\"method\":\"" + method + "\",\"params\":{" + params + "}}";
    }

    @ParameterizedTest
    @ValueSource(strings = {"2024-11-05", "2025-03-26", "2025-06-18", "2025-11-25"})
    void errorsArriveWithStatus200(String revision) {
        var noMethod = client.raw(request(1, "prompts/list", ""), VERSION, revision);
        var noResource =
                client.raw(request(2, "resources/read", "\"uri\":\"statehouse://agents/a/b\""), VERSION, revision);

        assertThat(noMethod.statusCode()).isEqualTo(200);
        assertThat(noMethod.body()).contains("\"id\":1", "\"code\":-32601");
        assertThat(noResource.statusCode()).isEqualTo(200);
        assertThat(noResource.body()).contains("\"code\":-32002");
    }

    @Test
    void batchIsAnsweredInOrderWithoutItsNotifications() {
        String remember = request(1, "tools/call", "\"name\":\"remember\",\"arguments\":{\"key\":\"k\",\"value\":7}");
        String recall = request(2, "tools/call", "\"name\":\"recall\",\"arguments\":{\"key\":\"k\"}");
        String batch = String.join(",", remember, NOTIFICATION, recall, request(3, "prompts/list", ""), "4");

        var response = client.raw("[" + batch + "]");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body())
                .startsWith("[{")
                .containsSubsequence("\"id\":1", "\"id\":2", "\\\"value\\\":7", "\"id\":3", "-32601", "-32600");
        assertThat(client.raw("[" + NOTIFICATION + "]", VERSION, "2025-03-26").statusCode())
                .isEqualTo(202);
    }

    @Test
    void laterRevisionsHaveNoBatches() {
        var response = client.raw("[" + request(1, "ping", "") + "]", VERSION, "2025-06-18");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("revision 2025-06-18 does not support batches");
        assertThat(client.raw("[" + request(1, "tools/list", McpClient.META) + "]")
                        .body())
                .contains("\"error\"")
                .doesNotContain("\"result\"");
    }

    @Test
    void rememberIsMarkedDestructiveBecauseItOverwritesAndForgets() {
        assertThat(client.raw(request(1, "tools/list", "")).body())
                .contains("\"title\":\"Remember\",\"readOnlyHint\":false,\"destructiveHint\":true");
    }
}
