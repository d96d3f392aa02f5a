package io.statehouse.cli.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.client.AgentClient;
import io.statehouse.client.ClientOptions;
import io.statehouse.client.StatehouseClient;
import io.statehouse.client.TextMatch;
import io.statehouse.node.EmbeddedStatehouse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** A real node with a client and a command line. Each test has its own namespace. */
abstract class ErasureFixture {
    static final String SECRET = "sk-\"M\u00e4rker-7f3a9c";
    static final String MARKER = "7f3a9c";
    private static @Nullable EmbeddedStatehouse node;

    final String namespace = "n" + UUID.randomUUID();
    final StatehouseClient db =
            StatehouseClient.connect(ClientOptions.of(address()).namespace(namespace));
    final AgentClient agents = db.agentLayer();

    @BeforeAll
    static void startNode() {
        node = EmbeddedStatehouse.inMemory();
    }

    @AfterEach
    void closeClient() {
        db.close();
    }

    @AfterAll
    static void closeNode() {
        Objects.requireNonNull(node).close();
    }

    private static String address() {
        return Objects.requireNonNull(node).address();
    }

    CommandShell.Run shell(String stdin, String... args) {
        return CommandShell.on(address())
                .runWith(
                        stdin,
                        Stream.concat(Stream.of(args), Stream.of("--namespace", namespace))
                                .toArray(String[]::new));
    }

    String ok(String... args) {
        CommandShell.Run run = shell("", args);
        assertThat(run.code()).as(run.screen()).isEqualTo(CommandExit.OK);
        return run.out();
    }

    List<TextMatch> find(String text) {
        List<TextMatch> found = new ArrayList<>();
        db.erasures().find(text, found::add, (timeline, commit, last) -> {});
        return found;
    }

    CommandShell.Run eraseFound(String... flags) {
        return shell(
                shell(SECRET, "find", "--text", "-", "--json").out(),
                Stream.concat(Stream.of("erase", "--from", "-", "--reason", "leak", "--yes"), Stream.of(flags))
                        .toArray(String[]::new));
    }

    Map<?, ?> call(String method, Map<String, ?> params) {
        return (Map<?, ?>) Objects.requireNonNull(agents.execute(method, params).toJava());
    }

    static Map<String, ?> record(String session, String key, Object payload) {
        return Map.of(
                "session_id",
                session,
                "create",
                Map.of("labels", Map.of("user", session)),
                "events",
                List.of(Map.of("key", key, "type", "tool_result", "payload", Map.of("text", payload))));
    }
}
