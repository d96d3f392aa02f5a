package io.statehouse.raft.disk;

import io.statehouse.statemachine.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * One record of a Ratis segment file: a varint length, the entry, and a big-endian CRC-32C of both.
 *
 * @param start the offset of the length
 * @param end the offset just after the checksum
 */
record LogRecord(int start, int end, LogPosition position) {
    static final int CRC_BYTES = 4;
    static final int VARINT_BYTES_MAX = 5;

    private static final int TERM_TAG = 1 << 3;
    private static final int INDEX_TAG = 2 << 3;
    private static final int LOW_BITS = 0x7F;
    private static final int BITS = 7;

    /** A decoded length field: the size of the varint, and its value. */
    record Length(int bytes, long value) {
        /** Returns whether the length is encoded as Ratis writes it, in the fewest possible bytes. */
        boolean isCanonical() {
            return value > 0
                    && value <= Integer.MAX_VALUE
                    && CodedOutputStream.computeUInt32SizeNoTag((int) value) == bytes;
        }

        /** Returns the end offset of a record with this length that starts at the given offset. */
        long endFrom(int start) {
            return start + bytes + value + CRC_BYTES;
        }
    }

    /** Decodes the length at an offset. Returns null if the varint is unterminated. */
    static @Nullable Length lengthAt(byte[] file, int offset) {
        long value = 0;
        for (int i = 0; i < VARINT_BYTES_MAX && offset + i < file.length; i++) {
            value |= (long) (file[offset + i] & LOW_BITS) << (BITS * i);
            if (file[offset + i] >= 0) {
                return new Length(i + 1, value);
            }
        }
        return null;
    }

    /** Returns the record at an offset, or null if it is incomplete or fails its checksum. */
    static @Nullable LogRecord intactAt(byte[] file, int offset) {
        Length length = lengthAt(file, offset);
        if (length == null || !length.isCanonical() || length.endFrom(offset) > file.length) {
            return null;
        }
        int end = (int) length.endFrom(offset);
        if (crcOf(file, offset, end - CRC_BYTES) != crcAt(file, end)) {
            return null;
        }
        LogPosition position = positionAt(file, offset + length.bytes(), end - CRC_BYTES);
        return position == null ? null : new LogRecord(offset, end, position);
    }

    ByteBuffer entryIn(byte[] file) {
        Length length = Objects.requireNonNull(lengthAt(file, start), "the record was read before");
        return ByteBuffer.wrap(file, start + length.bytes(), (int) length.value());
    }

    /** Parses the term and index, which are an entry's first fields. Returns null if the bytes are not an entry. */
    static @Nullable LogPosition positionAt(byte[] file, int from, int to) {
        long term = 0;
        long index = 0;
        try {
            CodedInputStream in = CodedInputStream.newInstance(file, from, to - from);
            int tag = in.readTag();
            if (tag == TERM_TAG) {
                term = in.readUInt64();
                tag = in.readTag();
            }
            if (tag == INDEX_TAG) {
                index = in.readUInt64();
            }
            return new LogPosition(term, index);
        } catch (IOException e) {
            return null;
        }
    }

    static int crcOf(byte[] file, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(file, from, to - from);
        return (int) crc.getValue();
    }

    /** Returns the stored checksum that ends at an offset. */
    static int crcAt(byte[] file, int end) {
        return ByteBuffer.wrap(file).getInt(end - CRC_BYTES);
    }
}
