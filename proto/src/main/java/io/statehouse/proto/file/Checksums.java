package io.statehouse.proto.file;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The hash by which backups, snapshots, exports and parts of values are checked. */
public final class Checksums {
    private Checksums() {}

    /** A new digest, for one thread. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
