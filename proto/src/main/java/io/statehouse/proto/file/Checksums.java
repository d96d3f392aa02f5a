package io.statehouse.proto.file;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash function that verifies backups, snapshots, exports and parts of values. */
public final class Checksums {
    private Checksums() {}

    /** Returns a new SHA-256 digest, which is not thread-safe. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
