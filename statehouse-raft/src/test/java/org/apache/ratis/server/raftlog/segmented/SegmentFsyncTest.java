package org.apache.ratis.server.raftlog.segmented;

import static org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogTest.append;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Observes the log's fsyncs with the flight recorder. In each case, the last one makes the appended entry durable. */
@Tag("cluster")
class SegmentFsyncTest {
    private static final String DIRECTORY = "current";

    @TempDir
    private Path directory;

    @TempDir
    private Path recordings;

    private SegmentedRaftLog log;

    @BeforeEach
    void create() throws IOException {
        log = open(StartupOption.FORMAT);
    }

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    @Test
    void newSegmentIsDurableBeforeItsFirstEntry() throws Exception {
        assertThat(fsyncsOf(() -> append(log, 1, 0, 0).join()))
                .containsExactly("log_inprogress_0", DIRECTORY, "log_inprogress_0");
    }

    @Test
    void rolledSegmentIsRenamedDurablyBeforeTheNextIsCreated() throws Exception {
        append(log, 1, 0, 9).join();

        assertThat(fsyncsOf(() -> append(log, 2, 10, 10).join()))
                .containsExactly(DIRECTORY, "log_inprogress_10", DIRECTORY, "log_inprogress_10");
    }

    @Test
    void truncationIsDurableBeforeTheReplacingEntry() throws Exception {
        append(log, 1, 0, 9).join();
        append(log, 2, 10, 12).join();

        assertThat(fsyncsOf(() -> append(log, 3, 5, 5).join()))
                .containsExactly(DIRECTORY, "log_0-9", DIRECTORY, "log_inprogress_5", DIRECTORY, "log_inprogress_5");
    }

    /** The previous process may have been killed between creating the segment and fsyncing the directory. */
    @Test
    void reopenedSegmentIsDurableBeforeItsNextEntry() throws Exception {
        append(log, 1, 0, 9).join();
        log.close();

        assertThat(fsyncsOf(() -> {
                    log = open(StartupOption.RECOVER);
                    return append(log, 1, 10, 10).join();
                }))
                .containsExactly(DIRECTORY, "log_inprogress_0");
    }

    private SegmentedRaftLog open(StartupOption option) throws IOException {
        return SegmentedRaftLogTest.open(directory, option, CompletableFuture.completedFuture(null));
    }

    /** Returns the names of the log's files that the action fsyncs, in order. */
    private List<String> fsyncsOf(Callable<?> action) throws Exception {
        Path file = recordings.resolve("fsyncs.jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            var _ = action.call();
            recording.stop();
            recording.dump(file);
        }
        return RecordingFile.readAllEvents(file).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(Objects.requireNonNullElse(event.getString("path"), "")))
                .filter(path -> path.startsWith(directory))
                .map(path -> String.valueOf(path.getFileName()))
                .toList();
    }
}
