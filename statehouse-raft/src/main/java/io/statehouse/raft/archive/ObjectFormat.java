package io.statehouse.raft.archive;

import io.statehouse.proto.file.Checksums;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The envelope of every object, which binds its contents to its name.
 *
 * <pre>
 * header      "SHAR" · format (1 byte) · key id (8 bytes, zero if not encrypted)
 * plain       header · contents · SHA-256(name · header · contents)
 * encrypted   header · salt (32 bytes) · AES-256-GCM(contents), with name · header as associated data
 * </pre>
 *
 * <p>Each object has its own AES key, derived from the salt, so the nonce is constant.
 */
final class ObjectFormat {
    private static final byte[] MAGIC = "SHAR".getBytes(StandardCharsets.US_ASCII);
    private static final byte FORMAT = 1;
    private static final int HEADER_BYTES = MAGIC.length + 1 + ArchiveKeys.Key.ID_BYTES;
    private static final int CHECKSUM_BYTES = 32;
    private static final int SALT_BYTES = 32;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    private ObjectFormat() {}

    /** Returns how much larger an object is than its contents. */
    static int overhead(ArchiveKeys.Key key) {
        return HEADER_BYTES + (key.isPlain() ? CHECKSUM_BYTES : SALT_BYTES + TAG_BYTES);
    }

    static byte[] seal(String name, byte[] contents) {
        byte[] object = allocate(ArchiveKeys.Key.PLAIN, contents.length, contents);
        System.arraycopy(checksum(name, object), 0, object, object.length - CHECKSUM_BYTES, CHECKSUM_BYTES);
        return object;
    }

    static byte[] seal(String name, byte[] contents, ArchiveKeys.Key key, RandomGenerator random) {
        if (key.isPlain()) {
            return seal(name, contents);
        }
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        byte[] object = allocate(key, contents.length, salt);
        try {
            cipher(Cipher.ENCRYPT_MODE, name, object, key)
                    .doFinal(contents, 0, contents.length, object, HEADER_BYTES + SALT_BYTES);
            return object;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available", e);
        }
    }

    /** Verifies an object and returns its contents. */
    static byte[] open(String name, byte[] object, ArchiveKeys keys) throws BadObjectException {
        if (object.length < HEADER_BYTES || !Arrays.equals(MAGIC, Arrays.copyOf(object, MAGIC.length))) {
            throw new BadObjectException(name, "is damaged: it does not start with an archive header");
        }
        if (object[MAGIC.length] != FORMAT) {
            throw new BadObjectException(
                    BadObjectException.Kind.UNREADABLE,
                    name,
                    "has format " + object[MAGIC.length] + "; this release reads format " + FORMAT);
        }
        String keyId = HexFormat.of().formatHex(object, MAGIC.length + 1, HEADER_BYTES);
        ArchiveKeys.Key key = keys.find(keyId);
        if (key == null) {
            throw new BadObjectException(BadObjectException.Kind.UNREADABLE, name, unknownKey(keyId, keys));
        }
        if (object.length < overhead(key)) {
            throw damaged(name);
        }
        return key.isPlain() ? verify(name, object) : decrypt(name, object, key);
    }

    private static String unknownKey(String keyId, ArchiveKeys keys) {
        if (keyId.equals(ArchiveKeys.Key.PLAIN.id())) {
            return "is not encrypted; to accept it, add the line 'none' to the key file (archive.key.file)";
        }
        return "is encrypted with key " + keyId
                + (keys.hasSecret()
                        ? ", which is not in the key file (archive.key.file)"
                        : ", but no key is configured; set archive.key.file (--archive-key-file)");
    }

    private static byte[] verify(String name, byte[] object) throws BadObjectException {
        int end = object.length - CHECKSUM_BYTES;
        if (!Arrays.equals(checksum(name, object), Arrays.copyOfRange(object, end, object.length))) {
            throw damaged(name);
        }
        return Arrays.copyOfRange(object, HEADER_BYTES, end);
    }

    private static byte[] decrypt(String name, byte[] object, ArchiveKeys.Key key) throws BadObjectException {
        int start = HEADER_BYTES + SALT_BYTES;
        try {
            return cipher(Cipher.DECRYPT_MODE, name, object, key).doFinal(object, start, object.length - start);
        } catch (AEADBadTagException e) {
            throw damaged(name);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available", e);
        }
    }

    private static BadObjectException damaged(String name) {
        return new BadObjectException(name, "is damaged: it was truncated, altered or renamed");
    }

    /** Returns an object that so far has its header and the bytes that follow it. */
    private static byte[] allocate(ArchiveKeys.Key key, int contentBytes, byte[] afterHeader) {
        byte[] object = new byte[contentBytes + overhead(key)];
        ByteBuffer.wrap(object)
                .put(MAGIC)
                .put(FORMAT)
                .put(HexFormat.of().parseHex(key.id()))
                .put(afterHeader);
        return object;
    }

    private static byte[] checksum(String name, byte[] object) {
        MessageDigest sha256 = Checksums.sha256();
        sha256.update(name.getBytes(StandardCharsets.UTF_8));
        sha256.update(object, 0, object.length - CHECKSUM_BYTES);
        return sha256.digest();
    }

    private static Cipher cipher(int mode, String name, byte[] object, ArchiveKeys.Key key)
            throws GeneralSecurityException {
        byte[] salt = Arrays.copyOfRange(object, HEADER_BYTES, HEADER_BYTES + SALT_BYTES);
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(key.derive("object", salt), "AES"),
                new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        cipher.updateAAD(object, 0, HEADER_BYTES);
        return cipher;
    }
}
