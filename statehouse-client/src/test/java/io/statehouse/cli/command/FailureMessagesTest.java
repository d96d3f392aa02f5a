package io.statehouse.cli.command;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.statehouse.cli.CommandShell;
import io.statehouse.cli.ScriptedServer;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.ClusterServiceGrpc;
import io.statehouse.proto.v1.ErrorCode;
import io.statehouse.proto.v1.HistoryServiceGrpc;
import io.statehouse.proto.v1.QuotaServiceGrpc;
import io.statehouse.proto.v1.StatehouseServiceGrpc;
import io.statehouse.proto.v1.TimelineServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a command says when it fails: the cause, and what to do, once. */
@Timeout(60)
@Tag("cluster")
class FailureMessagesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "putt a k 1 | unknown command putt; did you mean put?",
                "cluster stauts | unknown command stauts; did you mean status?",
                "get a k --jsn | unknown option --jsn; did you mean --json?",
                "keys a —json | unknown option —json; did you mean --json?",
                "put a k {“step”:1} | the character '“' is valid only inside a string",
                "put a k {\"städte\":\u00a01} | the character '\\u00a0' is valid only inside a string",
                "get a k --address state_n1:50051 | endpoint 'state_n1:50051' has a host that gRPC does not accept",
                "get a k --address 127.0.0.1:1,127.0.0.300:1 | endpoint '127.0.0.300:1' has a host that gRPC does not accept",
                "dump a -o /no/such/folder/file | the directory /no/such/folder does not exist",
                "put a k @/ | / is a directory",
                "import / | / is a directory, not a file",
                "sessions --label a=b --timeout soon | --timeout is 'soon'; use seconds",
                "session export /dev/null/x --all --timeout soon | --timeout is 'soon'; use seconds",
                "session import /no/such --timeout soon | --timeout is 'soon'; use seconds",
                "get a k --address 127.0.0.1:1 --timeout 3 | connection refused",
                "get a k --address 127.0.0.1:1 | no node accepted a connection",
                "cluster add n4=a:1/a:2 --address 127.0.0.1:1 | no node accepted a connection",
                "get a k --address no-such-host.invalid:1 | the host name does not resolve"
            })
    void aMistakeIsNamed(String command, String words) {
        var run = new CommandShell(Map.of("NO_COLOR", "1")).run(command.split(" "));

        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
        assertThat(run.err()).contains(words).hasLineCount(1);
    }

    /** A shell makes it of a variable that nobody has set, and it would mean main, now, all, for everybody, or for ever. */
    @Test
    void whatIsBlankIsNotTakenForWhatIsLeftOut() {
        var shell = new CommandShell(Map.of("NO_COLOR", "1", "STATEHOUSE_ADDRESS", "127.0.0.1:1"));

        assertThat(shell.run("revert", "ada", "", "--to", "5").err()).contains("KEY is blank");
        assertThat(shell.run("put", "ada", "k", "1", "--ttl", "").err()).contains("--ttl is ''");
        assertThat(shell.run("token", "create", "ci", "--grant", "reader:*", "--expires-in", "")
                        .err())
                .contains("--expires-in is ''");
        assertThat(shell.run("--timeline", "", "delete", "ada", "--all").err()).contains("--timeline is ''");
        assertThat(shell.run("timeline", "create", "try", "--at", "").err()).contains("'' is neither a commit_ts");
        assertThat(shell.run("timeline", "create", "try", "--ttl", "").err()).contains("--ttl is ''");
        assertThat(shell.run("timeline", "compare", "try", "--agent", "").err()).contains("--agent is ''");
        assertThat(shell.run("token", "create", "ci", "--grant", "reader:*", "-o", "")
                        .err())
                .contains("--output is ''");
    }

    @ParameterizedTest
    @CsvSource({
        "UNAUTHENTICATED, this cluster asks for a token, --token-file",
        "QUOTA_EXCEEDED, 'too much; delete, or have it raised', statehousectl quota get",
        "TXN_EXPIRED, 'transaction expired, nothing was applied: x', start a new transaction"
    })
    void adviceIsGivenOnce(ErrorCode code, String said, String advice) {
        try (var server = new ScriptedServer()
                .answer(StatehouseServiceGrpc.getCommitMethod(), request -> {
                    throw ScriptedServer.error(Status.Code.FAILED_PRECONDITION, code, said, Map.of());
                })
                .start()) {
            String told =
                    CommandShell.on(server.address()).run("put", "a", "k", "1").err();

            assertThat(told).contains(said, advice);
            assertThat(told.split("nothing was applied|raised", -1)).hasSizeLessThanOrEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timeline create try",
                "quota set default --agents 5",
                "retention set default --max-age 30d",
                "token create ci --grant reader:default"
            })
    void aCommandWithoutATransactionIdIsNotToBeRepeatedUnderOne(String command) {
        try (var silent = new ScriptedServer()
                .ignore(TimelineServiceGrpc.getCreateTimelineMethod())
                .ignore(QuotaServiceGrpc.getSetQuotaMethod())
                .ignore(HistoryServiceGrpc.getSetRetentionMethod())
                .ignore(AccessServiceGrpc.getCreateTokenMethod())
                .start()) {
            var run = CommandShell.on(silent.address()).run((command + " --timeout 500ms").split(" ", -1));

            assertThat(run.err())
                    .contains("OUTCOME_UNKNOWN", "statehousectl txn resolve", "repeat the command unless")
                    .doesNotContain("--txn-id");
            assertThat(run.err().contains("token revoke ci")).isEqualTo(command.startsWith("token"));
        }
    }

    @Test
    void withoutATokenAClusterIsNotShownAsOneWithoutALeader() {
        try (var server = new ScriptedServer()
                .answer(ClusterServiceGrpc.getGetClusterStatusMethod(), request -> {
                    throw ScriptedServer.error(
                            Status.Code.UNAUTHENTICATED, ErrorCode.UNAUTHENTICATED, "no token", Map.of());
                })
                .start()) {
            var run = CommandShell.on(server.address()).run("cluster", "status");

            assertThat(run.code()).isEqualTo(CommandExit.ERROR);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains("--token-file").hasLineCount(1);
        }
    }

    @Test
    void aServerThatIsNoNodesApiIsNotCalledOld() {
        try (var other = new ScriptedServer().start()) {
            assertThat(CommandShell.on(other.address()).run("get", "a", "k").err())
                    .contains("raft.addr")
                    .doesNotContain("older");
        }
    }

    @Test
    void aPortThatDoesNotSpeakGrpcIsNamedSo() throws IOException {
        try (var http = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            var answering = new Thread(() -> answer(http));
            answering.setDaemon(true);
            answering.start();

            var run = new CommandShell(Map.of("STATEHOUSE_ADDRESS", "127.0.0.1:" + http.getLocalPort()))
                    .run("get", "a", "k", "--timeout", "2");

            assertThat(run.err()).contains("does not speak gRPC", "http.addr").hasLineCount(1);
        }
    }

    private static void answer(ServerSocket http) {
        while (!http.isClosed()) {
            try (Socket caller = http.accept()) {
                caller.getInputStream().readNBytes(24);
                caller.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
                // A socket that is closed with something unread takes its answer back.
                caller.shutdownOutput();
                caller.getInputStream().readAllBytes();
            } catch (IOException e) {
                return;
            }
        }
    }

    @Test
    void anAddressThatWasExportedForANodeIsNamed() {
        var unreachable = new CommandShell(Map.of("STATEHOUSE_ADDR", "127.0.0.1:1"));
        var unreadable = new CommandShell(Map.of("STATEHOUSE_ADDR", ":50051"));

        assertThat(unreachable.run("health", "--timeout", "300ms").err()).contains("$STATEHOUSE_ADDRESS");
        assertThat(unreadable.run("health").err()).contains("STATEHOUSE_ADDR", "STATEHOUSE_ADDRESS");
    }
}
