package io.statehouse.statemachine.codec;

import io.statehouse.statemachine.PartId;
import io.statehouse.statemachine.Sha256;
import io.statehouse.statemachine.storage.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of the rows about parts of large values. They lie in the table of readers, behind those of all timelines: a member of a
 * release that knows no parts could not open a store with one table more.
 *
 * <p>Each begins with {@code kind · namespace · sha256}.
 */
public final class PartCodec {
    /** No timeline has this number. */
    private static final int BEHIND_TIMELINES = -1;

    private static final byte CONTENT = 1;
    private static final byte UPLOAD = 2;
    private static final byte USE = 3;
    private static final byte RELEASED = 4;

    /** More than a version's row begins with. */
    private static final byte BEHIND_VERSIONS = (byte) 0xFF;

    private static final int KIND_BYTES = Integer.BYTES + 1;

    private PartCodec() {}

    /** A part of a namespace. */
    public record Place(String namespace, PartId part) {
        private byte[] row(byte kind) {
            return KeyCodec.concat(KeyCodec.append(of(kind), namespace), part.toHash());
        }

        /** The row that has the part itself. */
        public byte[] ofContent() {
            return row(CONTENT);
        }

        /** The row that says until when the part is kept without a use. */
        public byte[] ofUpload() {
            return row(UPLOAD);
        }

        /** The row that says that a version has the part. */
        public byte[] ofUse(byte[] version) {
            return KeyCodec.concat(row(USE), version);
        }

        /** Returns the key of the version row that a row of {@link #uses} names. */
        public byte[] versionOfUse(byte[] use) {
            return Arrays.copyOfRange(use, row(USE).length, use.length);
        }

        /** The rows of all versions that have the part. */
        public KeyRange uses() {
            return KeyRange.ofPrefix(row(USE));
        }

        /** Where the uses of the next part begin. */
        public byte[] behindUses() {
            return KeyCodec.concat(row(USE), new byte[] {BEHIND_VERSIONS});
        }
    }

    private static byte[] of(byte kind) {
        return ByteBuffer.allocate(KIND_BYTES)
                .putInt(BEHIND_TIMELINES)
                .put(kind)
                .array();
    }

    public static KeyRange allContents() {
        return KeyRange.ofPrefix(of(CONTENT));
    }

    public static KeyRange allUploads() {
        return KeyRange.ofPrefix(of(UPLOAD));
    }

    /** The rows of versions that are gone and whose parts are not, by the time at which those go. */
    public static KeyRange allReleased() {
        return KeyRange.ofPrefix(of(RELEASED));
    }

    /** Those of them whose parts go after a time. */
    public static KeyRange releasedAfter(long millis) {
        return allReleased().startingAt(ofReleased(millis + 1, new byte[0]));
    }

    /** The row of a version that is gone; a row of the version table begins with its namespace. */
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

    /** The namespace of a row of the version table. */
    public static String namespaceOf(byte[] version) {
        return KeyCodec.lastText(Arrays.copyOf(version, KeyCodec.textEnd(version, Integer.BYTES)), Integer.BYTES);
    }
}
