package io.statehouse.statemachine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A reference to a value that is too large for a log entry and is stored in parts.
 *
 * <p>All parts but the last have {@link Limits#partBytes()} bytes. They are stored before the commit that refers to
 * them, so the log, the journal and the version rows hold only a few kilobytes for a value of any size.
 *
 * @param bytes the size of the JSON text
 * @param parts the parts in order; equal contents have the same id, regardless of their position
 */
public record LargeValue(long bytes, List<PartId> parts) {
    /** The first byte of a stored reference. No JSON text starts with it. */
    static final byte MARK = 1;

    /** The size of the header that precedes the part hashes: the mark and the value's length. */
    public static final int HEAD_BYTES = 1 + Long.BYTES;

    /** The cost of writing or looking up one part, in bytes of a log entry's work budget. */
    static final long WEIGHT_PER_PART = 4 << 10;

    /** Returns the number of parts in a stored reference. */
    static int partsIn(byte[] stored) {
        return (stored.length - HEAD_BYTES) / Sha256.BYTES;
    }

    public LargeValue {
        parts = List.copyOf(parts);
    }

    /** Returns the number of parts that a value of the given size needs. */
    public static long partsOf(long bytes, int partBytes) {
        return Math.ceilDiv(bytes, (long) partBytes);
    }

    byte[] toBytes() {
        ByteBuffer stored = ByteBuffer.allocate(HEAD_BYTES + Sha256.BYTES * parts.size());
        stored.put(MARK).putLong(bytes);
        parts.forEach(part -> stored.put(part.toHash()));
        return stored.array();
    }

    /** Reads only the value's length from a stored reference. */
    static long bytesOf(byte[] stored) {
        return ByteBuffer.wrap(stored).getLong(1);
    }

    static LargeValue ofBytes(byte[] stored) {
        if (stored.length < HEAD_BYTES || (stored.length - HEAD_BYTES) % Sha256.BYTES != 0) {
            throw new StoreFailedException("the reference to a large value has " + stored.length + " bytes");
        }
        ByteBuffer rest = ByteBuffer.wrap(stored, HEAD_BYTES, stored.length - HEAD_BYTES);
        List<PartId> parts = new ArrayList<>();
        while (rest.hasRemaining()) {
            byte[] hash = new byte[Sha256.BYTES];
            rest.get(hash);
            parts.add(PartId.ofHash(hash));
        }
        return new LargeValue(bytesOf(stored), parts);
    }
}
