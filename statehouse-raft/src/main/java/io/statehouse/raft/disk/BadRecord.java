package io.statehouse.raft.disk;

import io.statehouse.raft.disk.LogRecord.Length;
import io.statehouse.statemachine.LogPosition;
import java.io.IOException;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a record torn by a crash from a complete record that is corrupt.
 *
 * <p>Both fail the checksum, but they need different handling. A torn record was never acknowledged, because
 * acknowledgment waits for the fsync. A corrupt one may be the last copy of an acknowledged commit. Ratis zero-fills
 * segments in advance, so data lost in a crash reads as zeros, either up to the end of the file or in whole sectors.
 * Bit rot flips bits instead. If it hits the length field, the rest of the record is intact but ends elsewhere.
 */
final class BadRecord {
    /** The unit that disks write atomically. Pages and file system blocks are multiples of it. */
    static final int SECTOR_BYTES = 512;

    private static final int ENTRY_BYTES_MAX = 64 << 20;
    private static final long INDEX_AHEAD_MAX = 1 << 20;

    private final byte[] file;
    private final int start;
    private final LogPosition before;
    private final int zerosFrom;

    /**
     * Examines the record at an offset.
     *
     * @param start the offset at which a complete record should begin
     * @param before the position of the preceding record
     */
    BadRecord(byte[] file, int start, LogPosition before) {
        this.file = file;
        this.start = start;
        this.before = before;
        this.zerosFrom = zerosFrom(file, start);
    }

    /** Returns the offset at which the file's trailing zeros begin. */
    static int zerosFrom(byte[] file, int start) {
        int from = file.length;
        while (from > start && file[from - 1] == 0) {
            from--;
        }
        return from;
    }

    /** Returns the evidence that this record was corrupted after it was written, or null if a crash explains it. */
    @Nullable
    String damage() {
        LogRecord behind = intactRecordAfter();
        if (behind != null) {
            return "an intact entry " + behind.position().index() + " follows at offset " + behind.start();
        }
        Length length = LogRecord.lengthAt(file, start);
        Length actual = lengthThatFits();
        if (actual != null) {
            return "its length field is " + (length == null ? "nothing" : length.value())
                    + ", but its checksum matches a length of " + actual.value();
        }
        return isCutShort(length) ? null : "no part of it is missing, and its checksum does not match";
    }

    private @Nullable LogRecord intactRecordAfter() {
        for (int offset = start + 1; offset < zerosFrom; offset++) {
            if (mayBeginEntry(offset)) {
                LogRecord record = LogRecord.intactAt(file, offset);
                if (record != null) {
                    return record;
                }
            }
        }
        return null;
    }

    /** A cheap filter that avoids computing a checksum at every offset. */
    private boolean mayBeginEntry(int offset) {
        Length length = LogRecord.lengthAt(file, offset);
        if (length == null || !length.isCanonical() || length.endFrom(offset) > file.length) {
            return false;
        }
        int from = offset + length.bytes();
        LogPosition position = LogRecord.positionAt(file, from, (int) (from + length.value()));
        return position != null
                && position.term() >= before.term()
                && position.index() > before.index() + 1
                && position.index() <= before.index() + INDEX_AHEAD_MAX;
    }

    /** Returns the length that makes this a valid last record, or null. Its checksum may end in up to four zeros. */
    private @Nullable Length lengthThatFits() {
        int latest = Math.min(file.length, zerosFrom + LogRecord.CRC_BYTES);
        for (int end = zerosFrom; end <= latest; end++) {
            for (int bytes = 1; bytes <= LogRecord.VARINT_BYTES_MAX; bytes++) {
                Length length = new Length(bytes, (long) end - LogRecord.CRC_BYTES - start - bytes);
                if (length.isCanonical() && fits(length, end)) {
                    return length;
                }
            }
        }
        return null;
    }

    private boolean fits(Length length, int end) {
        byte[] record = new byte[end - start];
        System.arraycopy(file, start, record, 0, record.length);
        writeLength(record, length);
        return LogRecord.crcOf(record, 0, record.length - LogRecord.CRC_BYTES) == LogRecord.crcAt(file, end);
    }

    private static void writeLength(byte[] record, Length length) {
        try {
            CodedOutputStream.newInstance(record, 0, length.bytes()).writeUInt32NoTag((int) length.value());
        } catch (IOException e) {
            throw new IllegalStateException("a canonical length fits its bytes", e);
        }
    }

    private boolean isCutShort(@Nullable Length length) {
        if (file[start] == 0) {
            // The record's first sector was never written, but later ones were.
            return firstNonZero() >= sectorEnd(start);
        }
        if (length == null || !length.isCanonical()) {
            int lengthEnd = start + (length == null ? LogRecord.VARINT_BYTES_MAX : length.bytes());
            return lengthEnd > file.length || lengthEnd > zerosFrom;
        }
        long end = length.endFrom(start);
        if (end > file.length) {
            return length.value() <= ENTRY_BYTES_MAX;
        }
        return isZeroToTheEnd((int) end) || hasMissingSector((int) end);
    }

    /** Returns whether the record's last bytes and everything after them are zeros. */
    private boolean isZeroToTheEnd(int end) {
        int crcFrom = end - LogRecord.CRC_BYTES;
        return zerosFrom <= crcFrom || (zerosFrom < end && isCutInChecksum(end, sectorEnd(zerosFrom - 1)));
    }

    /** Checks a record torn inside its checksum: the body is complete, so the checksum bytes written must match. */
    private boolean isCutInChecksum(int end, int cut) {
        int crcFrom = end - LogRecord.CRC_BYTES;
        if (cut <= crcFrom || cut >= end) {
            return false;
        }
        int lostBits = (end - cut) * Byte.SIZE;
        return LogRecord.crcOf(file, start, crcFrom) >>> lostBits == LogRecord.crcAt(file, end) >>> lostBits;
    }

    private boolean hasMissingSector(int end) {
        int crcFrom = end - LogRecord.CRC_BYTES;
        for (int from = sectorEnd(start); from < end; from += SECTOR_BYTES) {
            if (isZeroSector(from) && (from <= crcFrom || isCutInChecksum(end, from))) {
                return true;
            }
        }
        return false;
    }

    private boolean isZeroSector(int from) {
        int to = Math.min(from + SECTOR_BYTES, file.length);
        for (int i = from; i < to; i++) {
            if (file[i] != 0) {
                return false;
            }
        }
        return true;
    }

    private int firstNonZero() {
        int at = start;
        while (at < file.length && file[at] == 0) {
            at++;
        }
        return at;
    }

    /** Returns the first sector boundary after an offset. */
    private static int sectorEnd(int offset) {
        return (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }
}
