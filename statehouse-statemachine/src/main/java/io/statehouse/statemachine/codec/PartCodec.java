package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.storage.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Builds the row keys for the parts of large values. The rows are in the readers table, after those of all timelines,
 * because an earlier release could not open a store with an additional table.
 *
 * <p>Each key begins with {@code kind · namespace · sha256}.
 */
public final class PartCodec {
    /** An unused timeline number that sorts after all real ones. */
    private static final int AFTER_TIMELINES = -1;

    private static final byte CONTENT = 1;
    private static final byte UPLOAD = 2;
    private static final byte USE = 3;
    private static final byte RELEASED = 4;

    /** Greater than the first byte of any version row key. */
    private static final byte AFTER_VERSIONS = (byte) 0xFF;

    private static final int KIND_BYTES = Integer.BYTES + 1;

    private PartCodec() {}

    /** A part within a namespace. */
    public record Place(String namespace, PartId part) {
        private byte[] row(byte kind) {
            return KeyCodec.concat(KeyCodec.append(of(kind), namespace), part.toHash());
        }

        /** Returns the key of the row that holds the part's content. */
        public byte[] ofContent() {
            return row(CONTENT);
        }

        /** Returns the key of the row that records when the part expires if no version uses it. */
        public byte[] ofUpload() {
            return row(UPLOAD);
        }

        /** Returns the key of the row that records that a version uses the part. */
        public byte[] ofUse(byte[] version) {
            return KeyCodec.concat(row(USE), version);
        }

        /** Returns the key of the version row that a row of {@link #uses} names. */
        public byte[] versionOfUse(byte[] use) {
            return Arrays.copyOfRange(use, row(USE).length, use.length);
        }

        /** Returns the range of the rows for all versions that use the part. */
        public KeyRange uses() {
            return KeyRange.ofPrefix(row(USE));
        }

        /** Returns a key after all uses of this part and before those of the next. */
        public byte[] afterUses() {
            return KeyCodec.concat(row(USE), new byte[] {AFTER_VERSIONS});
        }
    }

    private static byte[] of(byte kind) {
        return ByteBuffer.allocate(KIND_BYTES).putInt(AFTER_TIMELINES).put(kind).array();
    }

    public static KeyRange allContents() {
        return KeyRange.ofPrefix(of(CONTENT));
    }

    public static KeyRange contents(String namespace) {
        return KeyRange.ofPrefix(KeyCodec.append(of(CONTENT), namespace));
    }

    public static KeyRange allUploads() {
        return KeyRange.ofPrefix(of(UPLOAD));
    }

    /** Returns the rows of removed versions whose parts still exist, ordered by when the parts are to be deleted. */
    public static KeyRange allReleased() {
        return KeyRange.ofPrefix(of(RELEASED));
    }

    /** Returns the rows of removed versions whose parts are to be deleted after a time. */
    public static KeyRange releasedAfter(long millis) {
        return allReleased().startingAt(ofReleased(millis + 1, new byte[0]));
    }

    /** Returns the row key for a removed version. The version's own row key already includes its namespace. */
    public static byte[] ofReleased(long untilMillis, byte[] version) {
        return KeyCodec.concat(of(RELEASED), KeyCodec.ofNumber(untilMillis), version);
    }

    public static long untilOfReleased(byte[] row) {
        return ByteBuffer.wrap(row).getLong(KIND_BYTES);
    }

    public static byte[] versionOfReleased(byte[] row) {
        return Arrays.copyOfRange(row, KIND_BYTES + Long.BYTES, row.length);
    }

    public static KeyRange allUses() {
        return KeyRange.ofPrefix(of(USE));
    }

    public static Place placeOf(byte[] row) {
        int hashAt = KeyCodec.textEnd(row, KIND_BYTES);
        String namespace = KeyCodec.lastText(Arrays.copyOf(row, hashAt), KIND_BYTES);
        return new Place(namespace, PartId.ofHash(Arrays.copyOfRange(row, hashAt, hashAt + Sha256.BYTES)));
    }

    /** Returns the namespace in a row key of the version table. */
    public static String namespaceOf(byte[] version) {
        return KeyCodec.lastText(Arrays.copyOf(version, KeyCodec.textEnd(version, Integer.BYTES)), Integer.BYTES);
    }
}
