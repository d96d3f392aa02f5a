package io.statehouse.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.command.CommandEnvironment;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.cli.output.DataStream;
import io.statehouse.proto.v1.AccessServiceGrpc;
import io.statehouse.proto.v1.CreateTokenResponse;
import io.statehouse.proto.v1.RevokeTokenResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command whose data could not be written does not say that all is well. */
@Timeout(60)
@Tag("cluster")
class UnwrittenOutputTest {
    private static final String FULL = "No space left on device";

    private static SteppedClockNode node;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeAll
    static void start() {
        node = SteppedClockNode.start();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get ada plan",
                "get ada plan --json",
                "put ada more 1",
                "delete ada plan --json",
                "keys ada",
                "scan ada",
                "agents",
                "namespaces",
                "replay ada",
                "tail ada",
                "watch ada --from 1 --limit 1",
                "history ada plan",
                "diff ada --from 1",
                "dump ada",
                "export",
                "inspect ada",
                "health",
                "version",
                "cluster status",
                "cluster members",
                "retention get default",
                "completion bash",
                "--help",
                "get --help",
                "--version"
            })
    void aFullDiskIsAnErrorOfEveryCommand(String command) {
        CommandExit code = run(command, FULL);

        assertThat(code).isEqualTo(CommandExit.ERROR);
        assertThat(err.toString(UTF_8)).contains("✗ cannot write to stdout: " + FULL);
    }

    @Test
    void aReaderThatHasEndedEndsTheCommandQuietly() {
        assertThat(run("keys ada", "Broken pipe")).isEqualTo(CommandExit.OK);
        assertThat(err.toString(UTF_8)).isEmpty();
    }

    /** Its secret is told once. */
    @Test
    void aTokenThatNobodyCouldReadIsRevoked(@TempDir Path folder) throws IOException {
        Path full = Files.createSymbolicLink(folder.resolve("full"), Path.of("/dev/full"));
        List<String> revoked = new CopyOnWriteArrayList<>();
        try (var server = new ScriptedServer()
                .answer(AccessServiceGrpc.getCreateTokenMethod(), request -> CreateTokenResponse.getDefaultInstance())
                .answer(AccessServiceGrpc.getRevokeTokenMethod(), request -> {
                    revoked.add(request.getName());
                    return RevokeTokenResponse.getDefaultInstance();
                })
                .start()) {
            assertThat(run(server.address(), "token create one --grant reader:*", FULL))
                    .isEqualTo(CommandExit.ERROR);
            assertThat(run(server.address(), "token create two --grant reader:* -o " + full, FULL))
                    .isEqualTo(CommandExit.ERROR);
        }
        assertThat(revoked).containsExactly("one", "two");
    }

    private CommandExit run(String command, String failure) {
        // Another command may have deleted it.
        CommandShell.on(node.address()).run("put", "ada", "plan", "{\"step\": 1}");
        return run(node.address(), command, failure);
    }

    private CommandExit run(String address, String command, String failure) {
        var surroundings = new CommandEnvironment(
                Map.of("STATEHOUSE_ADDRESS", address, "NO_COLOR", "1"),
                new ByteArrayInputStream(new byte[0]),
                new DataStream(new Unwritable(failure)),
                new PrintStream(err, true, UTF_8));
        return Statehousectl.run(surroundings, command.split(" "));
    }

    /** Takes nothing. */
    private static final class Unwritable extends OutputStream {
        private final String failure;

        Unwritable(String failure) {
            this.failure = failure;
        }

        @Override
        public void write(int octet) throws IOException {
            throw new IOException(failure);
        }
    }
}
