package io.statehouse.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.Statehousectl;
import io.statehouse.cluster.Ports;
import io.statehouse.node.NodeMain;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that lack a right name it in one line, with the file or the address. */
@Tag("cluster")
class MissingRightsTest {
    /** Nobody but root may listen there. */
    private static final String PRIVILEGED = "127.0.0.1:1";

    @TempDir
    private Path directory;

    @Test
    void toADirectory() throws Exception {
        Path closed = Files.createDirectory(directory.resolve("closed"));
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("---------"));
        String told = "the user " + System.getProperty("user.name") + " has no permission for " + closed;

        assertThat(refused("--init", "--data-dir=" + closed.resolve("n1"), "--raft-addr=127.0.0.1:" + Ports.freeRun(1)))
                .contains("cannot be used: " + told);
        assertThat(Unprivileged.said(Statehousectl.class, "put", "a", "k", "@" + closed.resolve("x.json")))
                .contains(told)
                .hasLineCount(1);
    }

    @Test
    void toAPort() throws Exception {
        assertThat(refused("--init", "--data-dir=" + directory, "--raft-addr=" + PRIVILEGED))
                .contains("the Raft address " + PRIVILEGED + " cannot be used: permission denied");
        for (String setting : new String[] {"--addr=", "--http-addr="}) {
            assertThat(refused("--use-memory", setting + PRIVILEGED)).contains(PRIVILEGED + ", permission denied");
        }
    }

    /** The line of the log that says why a node does not start; no stack is below it. */
    private static String refused(String... arguments) throws Exception {
        // Other nodes of this machine may have the usual ports.
        List<String> all = new ArrayList<>(List.of("--addr=127.0.0.1:0", "--http-addr=127.0.0.1:0"));
        for (String argument : arguments) {
            all.removeIf(usual -> usual.split("=", 2)[0].equals(argument.split("=", 2)[0]));
            all.add(argument);
        }
        String log = Unprivileged.said(NodeMain.class, all.toArray(String[]::new));
        assertThat(log).doesNotContain("\tat ", "Exception", "in use");
        return log.lines()
                .filter(line -> line.contains("cannot start: "))
                .findFirst()
                .orElse(log);
    }
}
