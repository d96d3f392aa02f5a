package io.statehouse.cli.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.cli.CommandShell;
import io.statehouse.cli.SteppedClockNode;
import io.statehouse.cli.command.CommandExit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What is named by {@code -o} and is no file stays what it is, and gets the data. Devices are reached by links, which a mistake may replace. */
@Timeout(60)
class CompleteFileTest {
    private final SteppedClockNode node = SteppedClockNode.start();
    private final CommandShell shell = CommandShell.on(node.address());

    @TempDir
    private Path folder;

    private String dump = "";

    @BeforeEach
    void write() {
        shell.run("put", "ada", "plan", "{\"step\": 1}");
        dump = shell.run("dump", "ada").out();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void stdoutByAnotherNameGetsTheDataAndNothingElse() throws IOException {
        Path stdout = Files.createSymbolicLink(folder.resolve("out"), Path.of("/dev/stdout"));
        shell.runWith("PNG", "put", "bob", "photo", "-", "--content-type", "image/png");

        for (String name : new String[] {stdout.toString(), "/proc/self/fd/1", "-"}) {
            var run = shell.run("dump", "ada", "-o", name);
            var get = shell.run("get", "bob", "photo", "-o", name);

            assertThat(run.out()).as(run.err()).isEqualTo(dump);
            assertThat(get.out()).as(get.err()).isEqualTo("PNG");
        }
        assertThat(stdout).isSymbolicLink();
    }

    @Test
    void aPipeGetsTheDataAndStaysAPipe() throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        var read = CompletableFuture.supplyAsync(() -> read(pipe));

        var run = shell.run("dump", "ada", "-o", pipe.toString());

        assertThat(run.code()).as(run.err()).isEqualTo(CommandExit.OK);
        assertThat(read.join()).isEqualTo(dump);
        assertThat(Files.isRegularFile(pipe)).isFalse();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    void aDeviceThatTakesNothingIsAnError() throws IOException {
        Path full = Files.createSymbolicLink(folder.resolve("full"), Path.of("/dev/full"));

        var run = shell.run("dump", "ada", "-o", full.toString());

        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
        assertThat(run.err()).contains("No space left").hasLineCount(1);
        assertThat(full).isSymbolicLink();
    }

    @Test
    void aLinkLeadsToTheFileThatIsWrittenWhetherItIsThereOrNot() throws IOException {
        Path disk = Files.createDirectory(folder.resolve("disk"));
        Path link = Files.createSymbolicLink(folder.resolve("latest.json"), Path.of("disk/ada.json"));

        for (int i = 0; i < 2; i++) {
            assertThat(shell.run("dump", "ada", "-o", link.toString()).code()).isEqualTo(CommandExit.OK);

            assertThat(link).isSymbolicLink();
            assertThat(disk.resolve("ada.json")).content().isEqualTo(dump);
            assertThat(Files.isRegularFile(disk.resolve("ada.json"), LinkOption.NOFOLLOW_LINKS))
                    .isTrue();
        }
        assertThat(disk).isDirectoryNotContaining("glob:**.part");
    }

    /** One that is mounted into a container cannot be replaced. */
    @Test
    void aValueIsWrittenIntoTheFileThatIsThere() throws IOException {
        Path file = Files.writeString(folder.resolve("plan.json"), "old");
        Path same = Files.createLink(folder.resolve("same"), file);

        var run = shell.run("get", "ada", "plan", "-o", file.toString());

        assertThat(run.code()).as(run.err()).isEqualTo(CommandExit.OK);
        assertThat(same).content().startsWith("{\"step\"");
    }

    @Test
    void aDirectoryIsNotReplaced() {
        var run = shell.run("dump", "ada", "-o", folder.toString());

        assertThat(run.code()).isEqualTo(CommandExit.ERROR);
        assertThat(run.err()).contains("is a directory, not a file");
        assertThat(folder).isEmptyDirectory();
    }
}
