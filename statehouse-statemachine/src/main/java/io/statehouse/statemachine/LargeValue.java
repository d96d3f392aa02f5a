package io.statehouse.statemachine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A value that is too large for a log entry: it is kept in parts, and this stands in its place.
 *
 * <p>All parts but the last have {@link Limits#partBytes()} bytes. They were stored before the commit that refers to them, so the
 * log, the journal and the versions hold a few kilobytes of a value of any size.
 *
 * @param bytes of the JSON text
 * @param parts in their order; one content is one part, wherever it stands
 */
public record LargeValue(long bytes, List<PartId> parts) {
    /** No JSON text begins so. */
    static final byte MARK = 1;

    /** What comes before the parts where it is stored: the length is in it. */
    public static final int HEAD_BYTES = 1 + Long.BYTES;

    /** What it costs to write a part or to look for it, in the bytes by which the work of a log entry is counted. */
    static final long WEIGHT_PER_PART = 4 << 10;

    /** How many parts are named by what is stored. */
    static int partsIn(byte[] stored) {
        return (stored.length - HEAD_BYTES) / Sha256.BYTES;
    }

    public LargeValue {
        parts = List.copyOf(parts);
    }

    /** How many parts a value of a size has. */
    public static long partsOf(long bytes, int partBytes) {
        return Math.ceilDiv(bytes, (long) partBytes);
    }

    byte[] toBytes() {
        ByteBuffer stored = ByteBuffer.allocate(HEAD_BYTES + Sha256.BYTES * parts.size());
        stored.put(MARK).putLong(bytes);
        parts.forEach(part -> stored.put(part.toHash()));
        return stored.array();
    }

    /** Reads the length alone. */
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
