package io.statehouse.raft.disk;

import io.statehouse.statemachine.LogPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of scanning the records of one segment file.
 *
 * @param last the last intact entry, or the entry before the segment if there is none
 * @param intactBytes the length of the valid prefix
 * @param problem null if the whole file is valid
 * @param crc the checksum of the whole file
 */
record SegmentScan(
        SegmentFile segment,
        LogPosition last,
        long fileBytes,
        long intactBytes,
        @Nullable Problem problem,
        String crc) {
    static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    /**
     * The first defect in a file.
     *
     * @param damage null if a crash during a write explains the defect
     */
    record Problem(long offset, long index, @Nullable String damage) {
        boolean isTorn() {
            return damage == null;
        }
    }

    /**
     * Scans a segment. Loads the whole file into memory, as Ratis does with its entries at this stage of startup.
     *
     * @param before the last log entry before this segment
     * @param visitor receives every intact entry in order
     */
    static SegmentScan of(SegmentFile segment, LogPosition before, Consumer<LogPosition> visitor) throws IOException {
        byte[] file = Files.readAllBytes(segment.path());
        LogPosition last = new LogPosition(before.term(), segment.first() - 1);
        String crc = ChecksummedLines.crcOf(file);
        if (!startsWithHeader(file)) {
            return new SegmentScan(segment, last, file.length, 0, headerProblem(file, segment), crc);
        }
        int offset = HEADER.length;
        // Computed once: the padding is megabytes long, and scanning it for every entry would take minutes.
        int padding = BadRecord.zerosFrom(file, offset);
        Problem problem = null;
        while (problem == null && offset < padding) {
            LogRecord record = LogRecord.intactAt(file, offset);
            problem = problemWith(record, file, offset, last);
            if (record != null && problem == null) {
                last = record.position();
                offset = record.end();
                visitor.accept(last);
            }
        }
        return new SegmentScan(segment, last, file.length, offset, problem, crc);
    }

    private static boolean startsWithHeader(byte[] file) {
        return file.length >= HEADER.length && Arrays.equals(HEADER, Arrays.copyOf(file, HEADER.length));
    }

    /** Classifies a bad header. It is fsynced before the first entry, so only zeros can follow a torn one. */
    private static Problem headerProblem(byte[] file, SegmentFile segment) {
        int matching = 0;
        while (matching < Math.min(file.length, HEADER.length) && file[matching] == HEADER[matching]) {
            matching++;
        }
        boolean isTorn = BadRecord.zerosFrom(file, matching) == matching;
        return new Problem(0, segment.first(), isTorn ? null : "it does not start with a Raft log header");
    }

    private static @Nullable Problem problemWith(
            @Nullable LogRecord record, byte[] file, int offset, LogPosition last) {
        long expected = last.index() + 1;
        if (record == null) {
            return new Problem(offset, expected, new BadRecord(file, offset, last).damage());
        }
        LogPosition found = record.position();
        if (found.index() != expected) {
            return new Problem(
                    offset, expected, "found entry " + found.index() + " where " + expected + " was expected");
        }
        if (found.term() < last.term()) {
            return new Problem(
                    offset, expected, "its term " + found.term() + " is lower than the preceding term " + last.term());
        }
        return null;
    }
}
