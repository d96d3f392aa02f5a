package io.statehouse.statemachine.state;

import java.util.Arrays;

/** A short hash of a request, used to distinguish a retry from a different request with the same transaction id. */
public final class Fingerprint {
    /** The fingerprint of an id that was aborted before any request used it. */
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
