package io.statehouse.statemachine.state;

import java.util.Arrays;

/** Short hash of what was asked under a transaction id, by which a repetition is told from another request. */
public final class Fingerprint {
    /** An id that was aborted before anything was asked under it. */
    public static final Fingerprint NO_REQUEST = new Fingerprint(new byte[0]);

    private final byte[] bytes;

    private Fingerprint(byte[] bytes) {
        this.bytes = bytes;
    }

    public static Fingerprint ofBytes(byte[] bytes) {
        return new Fingerprint(bytes.clone());
    }

    public byte[] toBytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Fingerprint fingerprint && Arrays.equals(bytes, fingerprint.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
