package io.statehouse.statemachine;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes SHA-256, the core's only hash function, over concatenated byte arrays. */
public final class Sha256 {
    public static final int BYTES = 32;

    /** Reused for every hash, because a provider lookup costs more than hashing a short input. */
    private static final ThreadLocal<MessageDigest> DIGEST = ThreadLocal.withInitial(Sha256::copy);

    private static final MessageDigest PROTOTYPE = prototype();

    private Sha256() {}

    public static byte[] of(byte[]... parts) {
        MessageDigest digest = begin();
        for (byte[] part : parts) {
            digest.update(part);
        }
        return digest.digest();
    }

    /** Hashes the first {@code length} bytes of an array. */
    static byte[] ofFirst(int length, byte[] bytes) {
        MessageDigest digest = begin();
        digest.update(bytes, 0, length);
        return digest.digest();
    }

    private static MessageDigest begin() {
        MessageDigest digest = DIGEST.get();
        // Discard any input left by an earlier call that failed.
        digest.reset();
        return digest;
    }

    private static MessageDigest copy() {
        try {
            return (MessageDigest) PROTOTYPE.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("this JVM's SHA-256 cannot be cloned", e);
        }
    }

    private static MessageDigest prototype() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
