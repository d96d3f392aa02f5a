package io.statehouse.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.statehouse.raft.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline commands on an archive that the Raft module's tests recorded. */
class ArchiveCommandsTest {
    private static final Path RECORDED = Path.of("../statehouse-raft/src/test/resources/archive-1/encrypted.zip");

    @TempDir
    Path directory;

    private String archive;
    private String keys;

    private record Result(ExitCode code, String out, String err) {}

    @BeforeEach
    void unpack() throws IOException {
        Path root = directory.resolve("archive");
        try (var zip = FileSystems.newFileSystem(RECORDED);
                Stream<Path> paths = Files.walk(zip.getPath("/"))) {
            for (Path path : paths.toList()) {
                Files.copy(path, root.resolve(path.toString().substring(1)));
            }
        }
        archive = root.toString();
        keys = Files.writeString(directory.resolve("keys"), "0123456789abcdef".repeat(4))
                .toString();
    }

    @Test
    void listingNeedsNoKeyButARestoreDoes() {
        assertThat(run("restore", "file://" + archive, "--list").out())
                .contains("2 bases, encrypted with key ", "no drill", "  commit_ts 0 to ");

        Result refused = run("restore", archive, "--data-dir", data("n1"), "--node-id", "n1");

        assertThat(refused.code()).isEqualTo(ExitCode.BACKUP_REFUSED);
        assertThat(refused.err())
                .contains("/bases/", "no key is configured", "archive.key.file")
                .hasLineCount(1);
        assertThat(Path.of(data("n1"))).doesNotExist();
    }

    @Test
    void listingWarnsOfEachLostLogObjectThatLeavesAGap() throws IOException {
        assertThat(run("restore", archive, "--list").err()).isEmpty();
        List<Path> log;
        try (Stream<Path> paths = Files.walk(Path.of(archive))) {
            log = paths.filter(path -> Files.isRegularFile(path)
                            && directory.relativize(path).toString().contains("/log/"))
                    .sorted()
                    .toList();
        }
        assertThat(log).hasSizeGreaterThan(3);

        // The names do not show the loss of the newest object.
        for (Path object : List.of(log.get(1), log.get(log.size() - 2))) {
            Path aside = Files.move(object, directory.resolve("aside"));
            Result listed = run("restore", archive, "--list");
            assertThat(listed.code()).isEqualTo(ExitCode.OK);
            assertThat(listed.out()).contains("  commit_ts 0 to ");
            assertThat(listed.err())
                    .as(listed.out())
                    .contains("Warning: ", "gap after commit_ts ", "log entries ")
                    .hasLineCount(1);
            Files.move(aside, object);
        }
    }

    @Test
    void refusalOfAUsedDirectoryNamesOnlyItsFirstFiles() throws IOException {
        for (char name = 'a'; name <= 'z'; name++) {
            Files.createDirectories(directory.resolve("n1/" + name));
        }

        assertThat(restore("n1", "--to-commit-ts", "1").err()).contains("[a, b, c, d, e] and 21 more;");
    }

    @Tag("cluster")
    @Test
    void drillWarnsIfTheNewestBaseIsOlderThanTwoIntervals() {
        Result stale = drill("1s");

        assertThat(stale.code()).isEqualTo(ExitCode.OK);
        assertThat(stale.err()).contains("Warning: the newest base is from 20", "still archives to " + archive);
        assertThat(drill("36500d").err()).contains("Verifying").doesNotContain("Warning");
    }

    private Result drill(String baseInterval) {
        return run(
                "drill",
                archive,
                "--scratch",
                data("scratch"),
                "--archive-key-file",
                keys,
                "--archive-base-interval",
                baseInterval);
    }

    @Test
    void contradictoryFlagsAreRefused() {
        for (String flags : List.of(
                "--follow --promote",
                "--follow --to-commit-ts 1",
                "--list --erasures x",
                "--point 1 --to-commit-ts 1")) {
            Result refused = run(("restore archive " + flags).split(" "));
            assertThat(refused.code()).as(flags).isEqualTo(ExitCode.BAD_CONFIGURATION);
            assertThat(refused.err()).contains("not both");
        }
        assertThat(run("restore", archive, "--point", "17").err()).contains("is not a point");
        assertThat(run("restore", archive, "--list", "--cluster", "x").err()).contains("no cluster whose id starts");
        assertThat(run("restore", data("nothing"), "--list").err()).contains("holds no archive");
        assertThat(run("restore", archive, "--promote", "--data-dir", data("n1"))
                        .err())
                .contains("is not a standby");
    }

    @Tag("cluster")
    @Test
    void printedPointRestoresTheSameStateAndADrillIsListed() {
        Result first = restore("n1", "--to-commit-ts", "3");
        assertThat(first.err()).contains("Downloading the base", "Applying 1 later erasures");
        assertThat(first.out()).contains("Later erasures that found data: 1");
        String point = first.out().replaceFirst("(?s).*--point ([^,]+),.*", "$1");

        assertThat(restore("n2", "--point", point).out())
                .isEqualTo(first.out().replace("n1 in", "n2 in").replace(data("n1"), data("n2")));

        assertThat(run("drill", archive, "--scratch", directory.toString(), "--archive-key-file", keys)
                        .out())
                .startsWith("Restored and verified up to commit_ts ");
        assertThat(run("restore", archive, "--list").out()).contains("last drill passed");
    }

    @Test
    void timeMayHaveAZoneNameOrBeUnixTime() {
        // The archive is younger than these times, so a time that is understood is refused as a point.
        for (String time : List.of("2020-01-01 10:00 CET", "2020-01-01 10:00 Europe/Berlin", "1577869200")) {
            assertThat(restore("n1", "--to-time", time).err()).as(time).contains("no such point");
        }
        assertThat(restore("n1", "--to-time", "2020-01-01 10:00").err()).contains("not a time with a zone");
        assertThat(restore("n1", "--to-time", "2020-01-01 10:00 CST").err()).contains("several time zones");
        assertThat(restore("n1", "--to-time", "9026112110").err()).contains("in the future");
    }

    @Test
    void failedDrillIsListed() {
        assertThat(run("drill", archive, "--scratch", data("scratch")).code()).isEqualTo(ExitCode.BACKUP_REFUSED);

        assertThat(run("restore", archive, "--list").out()).contains("last drill failed 20");
    }

    private Result restore(String node, String flag, String value) {
        return run(
                "restore",
                archive,
                "--data-dir",
                data(node),
                "--node-id",
                node,
                "--archive-key-file",
                keys,
                flag,
                value);
    }

    private String data(String name) {
        return directory.resolve(name).toString();
    }

    private static Result run(String... arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        ExitCode code = new NodeMain(
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8))
                .run(arguments, Map.of());
        return new Result(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
