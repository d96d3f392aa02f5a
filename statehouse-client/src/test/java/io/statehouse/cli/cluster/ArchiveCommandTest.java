package io.statehouse.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.command.CommandExit;
import io.statehouse.node.BuildInfo;
import io.statehouse.node.StatehouseNode;
import io.statehouse.node.config.NodeConfig;
import io.statehouse.node.config.Setting;
import io.statehouse.node.config.Settings;
import io.statehouse.node.local.LocalPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that report on the archive, against a real node that archives to a directory. */
class ArchiveCommandTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Tag("cluster")
    @Test
    void aFailingArchiveIsReportedAndCatchesUp(@TempDir Path directory) throws Exception {
        Path mount = Files.createFile(directory.resolve("mount"));
        Map<Setting, String> settings = Map.of(
                Setting.ADDR,
                "127.0.0.1:0",
                Setting.HTTP_ADDR,
                "127.0.0.1:0",
                Setting.INIT,
                "true",
                Setting.RAFT_ADDR,
                "127.0.0.1:" + LocalPorts.free(1, new Random()).get(0),
                Setting.ELECTION_TIMEOUT_MIN_MS,
                "100ms",
                Setting.DATA_DIR,
                directory.resolve("data").toString(),
                Setting.ARCHIVE_URL,
                mount.resolve("archive").toString(),
                Setting.ARCHIVE_INTERVAL,
                "100ms");
        try (var node =
                StatehouseNode.of(NodeConfig.from(Settings.resolve(settings, Map.of(), null)), BuildInfo.read())) {
            node.start();
            await().atMost(TIMEOUT).until(node::isReady);
            var shell = CommandShell.on("127.0.0.1:" + node.apiPort());
            assertThat(shell.run("put", "ada", "plan", "1").code()).isEqualTo(CommandExit.OK);

            await().atMost(TIMEOUT)
                    .until(() -> shell.run("archive", "status").out().contains("Failing: "));
            assertThat(shell.run("doctor").out()).contains("WARNING n1 archive: the archive is failing", "mount");
            CommandShell.Run late = shell.run("archive", "sync", "--wait", "1200ms");
            assertThat(late.code()).isEqualTo(CommandExit.ERROR);
            assertThat(late.err()).contains("did not catch up in time", "mount").doesNotContain("is a node running");
            assertThat(shell.run("archive", "base", "--wait", "1200ms").err())
                    .contains("was not complete in time", "mount")
                    .doesNotContain("is a node running");

            Files.delete(mount);

            assertThat(shell.run("archive", "sync").out()).contains("Archived up to commit_ts 1");
            assertThat(shell.run("archive", "status", "--json").out())
                    .contains("\"enabled\":true", "\"archived_commit_ts\":1,", "\"gaps\":0", "\"last_base\":{");
            assertThat(shell.run("archive", "status").out())
                    .contains("Archived: commit_ts 1, ", "no gaps", "Restorable: ", "Last drill: none");
            assertThat(shell.run("archive", "base", "--full").out()).contains("Uploaded a base at commit_ts 1, sent ");

            assertThat(shell.run("erase", "ada", "plan", "--reason", "test", "--yes")
                            .code())
                    .isEqualTo(CommandExit.OK);
            await().atMost(TIMEOUT)
                    .until(() ->
                            shell.run("erasure", "show", "1", "--json").out().contains("\"archive\":\"recorded\""));
        }
    }
}
