package io.statehouse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.statehouse.cli.output.ShellWord;
import io.statehouse.client.Json;
import io.statehouse.proto.text.Printable;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.GetStateResponse;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class HostileDataTest {
    private static SteppedClockNode node;
    private static CommandShell shell;

    @BeforeAll
    static void store() {
        node = SteppedClockNode.start();
        shell = CommandShell.on(node.address());
        String evil = "\u001b]0;owned\u0007\u001b[2J\u009b31m\u202e\r\n\u200b\u00a0\ufeff";
        String json = "{\"" + "k\u009b\u202e" + "\":\"x\\u001b[31m\u007f\u009b\u2028y\"}";
        shell.run("put", "a", "k", json, "--actor", evil, "--label", evil + "=" + evil);
        shell.run("put", "a", evil, json);
        shell.run("put", "a" + evil, evil, json);
        shell.run("put", "a", evil, json, "--namespace", evil);
        for (String key : List.of("plan", "plan ", "plan\u200b", "plan\\u200b")) {
            shell.run("put", "a", key, "1", "--namespace", "alike");
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get a k",
                "get a k --json",
                "get a k --pretty",
                "scan a",
                "scan a --json",
                "keys a",
                "keys a --json",
                "replay a",
                "replay a --verbose",
                "replay a --json --verbose",
                "tail a",
                "dump a",
                "dump a --format text",
                "inspect a",
                "inspect a --json",
                "agents",
                "agents --json",
                "namespaces",
                "put a k bad\u001b[2J"
            })
    void storedTextNeverSteersTheTerminal(String command) {
        var run = shell.run(command.split(" "));

        assertThat(run.screen()).isNotEmpty();
        assertThat(run.screen().lines())
                .allSatisfy(line -> assertThat(Printable.of(line)).isEqualTo(line));
        if (command.contains("--json")) {
            assertThat(run.out().lines()).allSatisfy(line -> Json.parse(line).toMap());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys a", "scan a", "replay a", "inspect a", "dump a --format text"})
    void keysThatDifferByASpaceOrAnEscapeLookDifferent(String command) {
        assertThat(shell.run((command + " --namespace alike").split(" ")).screen())
                .contains("\"plan \"", "plan\\u200b", "\"plan\\\\u200b\"");
    }

    @Test
    void anErrorTextFromTheServerNeverSteersTheTerminal() {
        try (var server = new ScriptedServer()
                .answer(StatehouseServiceGrpc.getGetStateMethod(), request -> {
                    throw ScriptedServer.error(
                            Status.Code.INVALID_ARGUMENT, ErrorCode.INVALID_REQUEST, "\u001b[2J\nno\u202e", Map.of());
                })
                .start()) {
            var run = CommandShell.on(server.address()).run("get", "a", "k");

            assertThat(run.err().lines()).singleElement().asString().contains("\\u001b[2J\\u000ano\\u202e");
        }
    }

    @Test
    void aNameInAnAdvisedCommandIsOneWordOfTheShell() {
        assertThat(ShellWord.of("agent:buyer-7")).isEqualTo("agent:buyer-7");
        assertThat(ShellWord.of("")).isEqualTo("''");
        assertThat(ShellWord.of("=ls")).isEqualTo("'=ls'");
        assertThat(ShellWord.of("it's $(id)")).isEqualTo("'it'\\''s $(id)'");
        assertThat(ShellWord.of("it's\n\\n")).isEqualTo("$'it\\'s\\u000a\\\\n'");

        try (var server = new ScriptedServer()
                .answer(StatehouseServiceGrpc.getCommitMethod(), request -> {
                    throw ScriptedServer.error(
                            Status.Code.FAILED_PRECONDITION,
                            ErrorCode.QUOTA_EXCEEDED,
                            "too much",
                            Map.of("budget", "agent:$(id)"));
                })
                .start()) {
            assertThat(CommandShell.on(server.address())
                            .run("put", "a", "k", "1")
                            .err())
                    .contains("statehousectl budget show 'agent:$(id)'");
        }
    }

    @Test
    void aHugeAndDeepValueIsShownWhole() {
        String deep = "[".repeat(90_000) + "]".repeat(90_000);
        String json = "{\"deep\":" + deep + ",\"wide\":\"" + "x".repeat(1 << 20) + "\"}";
        try (var server = new ScriptedServer()
                .answer(
                        StatehouseServiceGrpc.getGetStateMethod(),
                        request -> GetStateResponse.newBuilder()
                                .setExists(true)
                                .setVersion(1)
                                .setJson(ByteString.copyFromUtf8(json))
                                .build())
                .start()) {
            assertThat(CommandShell.on(server.address()).run("get", "a", "k").out())
                    .endsWith("Value: " + json + "\n");
        }
    }
}
