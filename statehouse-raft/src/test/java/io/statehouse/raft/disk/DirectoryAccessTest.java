package io.statehouse.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.statehouse.raft.FirstStart;
import io.statehouse.raft.Member;
import io.statehouse.raft.settings.RaftOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Who may look into a data directory. */
class DirectoryAccessTest {
    private static final Member N1 = new Member("n1", "127.0.0.1:1", "127.0.0.1:2");
    private static final String OPEN = "rwxr-xr-x";
    private static final int SETGID_GROUP = 02775;
    private static final int STICKY = 01777;

    private final ListAppender<ILoggingEvent> said = new ListAppender<>();

    @TempDir
    private Path scratch;

    @BeforeEach
    void listen() {
        said.start();
        logger().setLevel(Level.INFO);
        logger().addAppender(said);
    }

    @AfterEach
    void stopListening() {
        logger().detachAppender(said);
        logger().setLevel(null);
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(DirectoryAccess.class);
    }

    private List<String> said() {
        return said.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void aNewDataDirectoryIsOpenToItsOwnerAlone() throws IOException {
        Path data = scratch.resolve("srv/n1");

        start(data);

        assertThat(mode(data)).isEqualTo("rwx------");
        assertThat(mode(data.resolve("identity"))).isEqualTo("rw-------");
        assertThat(said()).isEmpty();
    }

    @Test
    void oneOfAnEarlierReleaseIsClosedAndWhatIsNotOfTheNodeIsLeftAlone() throws IOException {
        Path data = scratch.resolve("data");
        start(data);
        Path page = Files.writeString(data.resolve("index.html"), "of somebody else");
        try (var all = Files.walk(data)) {
            for (Path each : all.toList()) {
                Files.setPosixFilePermissions(each, PosixFilePermissions.fromString(OPEN));
            }
        }

        start(data);

        assertThat(mode(page)).isEqualTo(OPEN);
        Files.delete(page);
        try (var all = Files.walk(data)) {
            assertThat(all).allSatisfy(each -> assertThat(mode(each)).endsWith("------"));
        }
        assertThat(said()).isEmpty();
    }

    @Test
    void aVolumeThatWasGivenToAGroupStaysTheGroups() throws IOException {
        Path volume = Files.createDirectory(scratch.resolve("volume"));
        Files.setAttribute(volume, "unix:mode", SETGID_GROUP);

        start(volume);

        assertThat(mode(volume)).isEqualTo("rwxrwx---");
        assertThat((Integer) Files.getAttribute(volume, "unix:mode") & SETGID_GROUP)
                .as("another start finds the same")
                .isEqualTo(SETGID_GROUP & ~07);
        assertThat(said()).singleElement().asString().contains("is shared with its group", "(rwx)");
    }

    @Test
    void aDirectoryThatIsSharedStaysAndTheLogSaysToWhomItIsOpen() throws IOException {
        Path shared = Files.createDirectory(scratch.resolve("tmp"));
        Files.setAttribute(shared, "unix:mode", STICKY);

        start(shared);

        assertThat(mode(shared)).isEqualTo("rwxrwxrwx");
        assertThat(mode(shared.resolve("raft"))).isEqualTo("rwx------");
        assertThat(said()).singleElement().asString().contains("all users (rwx)", "chmod go=");
    }

    private static void start(Path data) {
        RaftOptions options = RaftOptions.of(N1, List.of(N1), data, FirstStart.FOUND);
        DiskGuard.open(options, RatisMember.failing(), peer -> null, RatisMember.NO_FREE_BYTES_NEEDED)
                .close();
    }

    private static String mode(Path path) {
        try {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
