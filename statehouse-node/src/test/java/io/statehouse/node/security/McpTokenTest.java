package io.statehouse.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.node.mcp.McpClient;
import io.statehouse.proto.v1.AccessRole;
import io.statehouse.proto.v1.CreateTimelineRequest;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import io.statehouse.statemachine.Grant;
import io.statehouse.statemachine.json.JsonWriter;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tokens that are shown to the Model Context Protocol. */
class McpTokenTest {
    @Test
    void aTokenGivesModelsWhatItsRolesSay() {
        try (var node = new SecuredNode()) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
            String reader = node.token(root, "reader", AccessRole.ACCESS_ROLE_READER, "own");
            String writer = node.token(root, "writer", AccessRole.ACCESS_ROLE_WRITER, "own");
            String save = "{\"key\":\"plan\",\"value\":1}";

            assertThat(ask(node, writer, "own", "remember", save)).contains("\"version\":1");
            assertThat(ask(node, reader, "own", "recall", "{}")).contains("\"value\":1");
            assertThat(ask(node, reader, "own", "changes", "{}")).contains("\"by\":\"writer\"");
            assertThat(ask(node, reader, "own", "remember", save))
                    .contains("PERMISSION_DENIED", "the token does not grant writer in own");
            assertThat(status(node, reader, "other")).isEqualTo(403);
            assertThat(statusBehindAnEvent(node, root, reader)).isEqualTo(403);
            assertThat(status(node, "sh1.nobody.secret", "own")).isEqualTo(401);
        }
    }

    @Test
    void aTimelineGrantsNothingThatTheTokenDoesNot() {
        try (var node = new SecuredNode()) {
            String root = node.token(SecuredNode.BOOTSTRAP, "root", AccessRole.ACCESS_ROLE_ADMIN, Grant.EVERYWHERE);
            String reader = node.token(root, "reader", AccessRole.ACCESS_ROLE_READER, "own");
            String save = "{\"key\":\"plan\",\"value\":1}";
            for (String namespace : List.of("own", "other")) {
                assertThat(ask(node, root, namespace, "remember", save)).contains("\"version\":1");
                var _ = TimelineServiceGrpc.newBlockingStub(node.as(root))
                        .createTimeline(CreateTimelineRequest.newBuilder()
                                .setNamespace(namespace)
                                .setName("try")
                                .setTxnId(UUID.randomUUID().toString())
                                .build());
            }

            try (var own = onTimeline(node, reader, "own");
                    var other = onTimeline(node, reader, "other")) {
                assertThat(own.tool("recall", "{}").toText()).contains("\"value\":1");
                assertThat(own.tool("remember", save).toText()).contains("PERMISSION_DENIED");
                assertThat(other.ask("tools/list", "", "").statusCode()).isEqualTo(403);
            }
        }
    }

    private static McpClient onTimeline(SecuredNode node, String token, String namespace) {
        return new McpClient(
                node.httpPort(),
                "Authorization",
                "Bearer " + token,
                "Statehouse-Namespace",
                namespace,
                "Statehouse-Timeline",
                "try");
    }

    /** Whose header names the own namespace, and whose event is of another one. */
    private static int statusBehindAnEvent(SecuredNode node, String subscriber, String other) {
        try (var first = client(node, subscriber, "other");
                var events = first.subscribe("statehouse://agents/ada");
                var second = client(node, other, "own")) {
            return second.behind(events.iterator().next().id()).statusCode();
        }
    }

    private static McpClient client(SecuredNode node, String token, String namespace) {
        return new McpClient(node.httpPort(), "Authorization", "Bearer " + token, "Statehouse-Namespace", namespace);
    }

    private static String ask(SecuredNode node, String token, String namespace, String tool, String arguments) {
        try (var client = client(node, token, namespace)) {
            return JsonWriter.text(client.tool(tool, arguments).toNode());
        }
    }

    private static int status(SecuredNode node, String token, String namespace) {
        try (var client = client(node, token, namespace)) {
            return client.ask("tools/list", "", "").statusCode();
        }
    }
}
