package io.statehouse.raft.disk;

import io.statehouse.proto.file.FileProblem;
import io.statehouse.raft.ExitCode;
import io.statehouse.raft.StartRefusedException;
import io.statehouse.raft.disk.ChecksummedLines.Line;
import io.statehouse.raft.disk.ChecksummedLines.UnreadableException;
import io.statehouse.statemachine.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records outside the log where the log ends, so that a damaged log is not mistaken for a shorter one.
 *
 * @param committed a committed entry that the log once held; it must be in the log or in the state
 * @param installed the state reached this position without this log, which may end earlier
 * @param cutFrom entries from this index on may have been truncated for a new leader, perhaps only partially
 * @param stop the end of the log at the last clean shutdown; null once the node runs again
 */
record LogMarks(
        LogPosition committed,
        LogPosition installed,
        long cutFrom,
        @Nullable CleanStop stop) {
    static final LogMarks NONE = new LogMarks(LogPosition.NONE, LogPosition.NONE, Long.MAX_VALUE, null);

    private static final String KIND = "statehouse-marks";
    private static final int FORMAT = 1;
    private static final String COMMITTED = "committed";
    private static final String INSTALLED = "installed";
    private static final String CUT = "cut";
    private static final String STOP = "stop";
    private static final int STOP_WORDS = 5;

    /** The last entry, and the name, size and checksum of its segment file. */
    record CleanStop(LogPosition end, String segment, long bytes, String crc) {}

    /** Advances the committed mark. It never decreases, because committed entries are never truncated. */
    LogMarks withCommitted(LogPosition position) {
        return position.index() <= committed.index() ? this : new LogMarks(position, installed, cutFrom, stop);
    }

    LogMarks withInstalled(LogPosition position) {
        return position.index() <= installed.index() ? this : new LogMarks(committed, position, cutFrom, stop);
    }

    LogMarks withCut(long index) {
        return index >= cutFrom ? this : new LogMarks(committed, installed, index, stop);
    }

    LogMarks withStop(CleanStop at) {
        return new LogMarks(committed, installed, cutFrom, at);
    }

    /** Returns the marks for a verified log that is about to be written to. */
    LogMarks running() {
        return new LogMarks(committed, installed, Long.MAX_VALUE, null);
    }

    void write(Path file) throws IOException {
        List<Line> lines = new ArrayList<>();
        lines.add(Line.of(COMMITTED, committed.term(), committed.index()));
        lines.add(Line.of(INSTALLED, installed.term(), installed.index()));
        lines.add(Line.of(CUT, cutFrom));
        if (stop != null) {
            lines.add(Line.of(STOP, stop.end().term(), stop.end().index(), stop.segment(), stop.bytes(), stop.crc()));
        }
        DurableFile.replace(file, new ChecksummedLines(KIND, FORMAT, lines).toBytes());
    }

    static LogMarks read(Path file) {
        try {
            ChecksummedLines sealed = ChecksummedLines.parse(Files.readAllBytes(file), KIND, FORMAT);
            return new LogMarks(
                    position(words(sealed, COMMITTED, 2)),
                    position(words(sealed, INSTALLED, 2)),
                    Long.parseLong(sealed.word(CUT)),
                    sealed.find(STOP) == null ? null : stop(words(sealed, STOP, STOP_WORDS)));
        } catch (UnreadableException | IOException | NumberFormatException e) {
            throw new StartRefusedException(
                    ExitCode.METADATA_DAMAGED,
                    file + " cannot be read: " + FileProblem.of(e)
                            + ". It records where the log must end; without it a truncated log would be accepted. "
                            + IdentityCheck.REPAIR,
                    e);
        }
    }

    private static List<String> words(ChecksummedLines sealed, String name, int count) throws UnreadableException {
        List<String> words = sealed.find(name);
        if (words == null || words.size() != count) {
            throw new UnreadableException("it is missing " + name, false);
        }
        return words;
    }

    private static LogPosition position(List<String> words) {
        return new LogPosition(Long.parseLong(words.get(0)), Long.parseLong(words.get(1)));
    }

    private static CleanStop stop(List<String> words) {
        return new CleanStop(position(words), words.get(2), Long.parseLong(words.get(3)), words.get(4));
    }
}
