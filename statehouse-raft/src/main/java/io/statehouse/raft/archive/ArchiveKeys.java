package io.statehouse.raft.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The encryption keys of an archive. The first one writes, and all of them read.
 *
 * <p>A key file has one key per line: 32 bytes in hex or Base64. Blank lines and lines that start with {@code #} are ignored. The line
 * {@code none} stands for no encryption; without it, unencrypted objects are refused, because anyone who can write to the store could
 * have forged them.
 */
public final class ArchiveKeys {
    /** No encryption. */
    public static final ArchiveKeys NONE = new ArchiveKeys(List.of(Key.PLAIN));

    private static final int KEY_BYTES = 32;
    private static final int FILE_BYTES_MAX = 1 << 16;

    private final List<Key> keys;

    private ArchiveKeys(List<Key> keys) {
        this.keys = List.copyOf(keys);
    }

    /** One key. Its id is public, and is stored in each object. */
    static final class Key {
        static final int ID_BYTES = 8;
        static final Key PLAIN = new Key();

        private static final String HMAC = "HmacSHA256";

        private final byte[] secret;
        private final String id;

        private Key() {
            this.secret = new byte[0];
            this.id = "00".repeat(ID_BYTES);
        }

        private Key(byte[] secret) {
            this.secret = secret;
            this.id = HexFormat.of().formatHex(derive("id", new byte[0]), 0, ID_BYTES);
        }

        String id() {
            return id;
        }

        boolean isPlain() {
            return secret.length == 0;
        }

        /** Returns 32 bytes that depend on the key, a purpose and an input. */
        byte[] derive(String purpose, byte[] input) {
            try {
                Mac mac = Mac.getInstance(HMAC);
                mac.init(new SecretKeySpec(secret, HMAC));
                mac.update(("statehouse archive " + purpose + "\0").getBytes(StandardCharsets.US_ASCII));
                return mac.doFinal(input);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(HMAC + " is not available", e);
            }
        }
    }

    /** Reads a key file. The message of a failure never contains a key. */
    public static ArchiveKeys read(Path file) throws IOException {
        byte[] text;
        try (InputStream in = Files.newInputStream(file)) {
            text = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        if (text.length > FILE_BYTES_MAX) {
            throw new IOException(file + " is larger than " + FILE_BYTES_MAX + " bytes, so it is not a key file");
        }
        List<String> lines = new String(text, StandardCharsets.UTF_8)
                .replace("\uFEFF", "")
                .lines()
                .map(String::strip)
                .toList();
        List<Key> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
                continue;
            }
            Key key = parse(lines.get(i));
            if (key == null) {
                throw new IOException("line " + (i + 1) + " of " + file + " is not " + KEY_BYTES
                        + " bytes in hex or Base64; create a key with: openssl rand -hex 32");
            }
            keys.add(key);
        }
        if (keys.isEmpty()) {
            throw new IOException(file + " contains no key; create one with: openssl rand -hex 32");
        }
        return new ArchiveKeys(keys);
    }

    private static @Nullable Key parse(String line) {
        if (line.equals("none")) {
            return Key.PLAIN;
        }
        try {
            byte[] secret = line.length() == 2 * KEY_BYTES
                    ? HexFormat.of().parseHex(line)
                    : Base64.getDecoder().decode(line);
            return secret.length == KEY_BYTES ? new Key(secret) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns whether new objects are encrypted. */
    public boolean isEncrypting() {
        return !writer().isPlain();
    }

    /** Returns whether there is any key other than {@code none}. */
    boolean hasSecret() {
        return keys.stream().anyMatch(key -> !key.isPlain());
    }

    Key writer() {
        return keys.getFirst();
    }

    @Nullable
    Key find(String id) {
        return keys.stream().filter(key -> key.id().equals(id)).findFirst().orElse(null);
    }

    /** Returns these keys, also accepting unencrypted objects. */
    ArchiveKeys orPlain() {
        List<Key> all = new ArrayList<>(keys);
        all.add(Key.PLAIN);
        return new ArchiveKeys(all);
    }
}
