package io.statehouse.node.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.statehouse.raft.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of a directory, taken while its node runs, must not lead to that node. */
class LocalDirectoryTest {
    private static final String TOKEN = "a".repeat(64);
    private static final String OTHER_TOKEN = "b".repeat(64);
    private static final LocalPorts PORTS = new LocalPorts(20_000);

    @TempDir
    private Path parent;

    private Path data;
    private Path copy;
    private LocalDirectory original;

    @BeforeEach
    void announce() throws IOException {
        data = parent.resolve("my 'state' 100%");
        copy = parent.resolve("copy");
        original = locked(data);
        original.remember(PORTS);
        var handshake = new Users.Handshake(1, "request", "response");
        original.announce(
                new Announcement(1, "host:1", "http://host:2", original.token(() -> TOKEN), handshake, false));
    }

    @AfterEach
    void close() throws IOException {
        original.close();
    }

    @Test
    void copyGetsItsOwnTokenAndPortsAndTheOriginalKeepsBoth() throws IOException {
        copy(Files::copy);
        original.close();

        try (LocalDirectory copied = locked(copy);
                LocalDirectory again = locked(Files.createSymbolicLink(parent.resolve("link"), data))) {
            assertThat(copied.announcement()).isNull();
            assertThat(copied.previousPorts()).isNull();
            assertThat(copied.token(() -> OTHER_TOKEN)).isEqualTo(OTHER_TOKEN);
            assertThat(again.previousPorts()).isEqualTo(PORTS);
            assertThat(again.token(() -> OTHER_TOKEN)).isEqualTo(TOKEN);
        }
    }

    @Test
    void proofCountsOnlyInTheNodesOwnDirectory() throws IOException {
        copy(Files::copy);
        String nonce = "c".repeat(64);
        String proof =
                "local/" + LocalDirectory.proofPrefix(ProcessHandle.current().pid());

        Files.createFile(copy.resolve(proof + nonce));
        assertThat(original.hasProof(nonce)).isFalse();

        Files.createFile(data.resolve(proof + nonce));
        Files.createFile(data.resolve(proof + "short"));
        assertThat(original.hasProof(nonce)).isTrue();
        assertThat(original.hasProof("short")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void linkedCopyIsRefusedAndTheOriginalIsNot(boolean isSymbolic) throws IOException {
        copy((from, to) -> isSymbolic ? Files.createSymbolicLink(to, from) : Files.createLink(to, from));
        original.close();

        assertThatThrownBy(() -> LocalDirectory.open(copy))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("was copied from " + data.toRealPath() + " with links");
        locked(data).close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "sh"})
    void copiedShellScriptExportsNothing(String shell) throws Exception {
        assumeTrue(shell.equals("bash") || Files.exists(Path.of("/proc/self/fd")));
        copy(Files::copy);

        assertThat(run(shell, ". \"$1/local/env\"", data)).isEqualTo("host:1 " + TOKEN);
        assertThat(run(shell, "cd \"$1/local\" && . ./env", data)).isEqualTo("host:1 " + TOKEN);
        assertThat(run(shell, "eval \"$(cat \"$1/local/env\")\"", data)).isEqualTo("host:1 " + TOKEN);
        assertThat(run(shell, ". \"$1/local/env\"", copy))
                .contains("was copied from")
                .doesNotContain(TOKEN);
    }

    private static String run(String shell, String source, Path directory) throws IOException {
        String script = source + " && echo \"$STATEHOUSE_ADDRESS $STATEHOUSE_TOKEN\"";
        Process process = new ProcessBuilder(shell, "-euc", script, shell, directory.toString())
                .redirectErrorStream(true)
                .start();
        return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    }

    private static LocalDirectory locked(Path data) throws IOException {
        LocalDirectory directory = LocalDirectory.open(data);
        assertThat(directory.tryLock()).isTrue();
        return directory;
    }

    private interface FileCopy {
        Path make(Path from, Path to) throws IOException;
    }

    private void copy(FileCopy method) throws IOException {
        Files.createDirectories(copy.resolve("local"));
        for (String name : List.of("lock", "home", "token", "ports", "node", "env")) {
            var _ = method.make(data.resolve("local/" + name), copy.resolve("local/" + name));
        }
    }
}
