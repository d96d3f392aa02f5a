package io.statehouse.statemachine;

import java.util.HexFormat;

/** The content address of a part of a large value: its SHA-256 as 64 hexadecimal digits. */
public record PartId(String sha256) {
    private static final HexFormat HEX = HexFormat.of();

    /** Returns the id of a part with this content. */
    public static PartId of(byte[] content) {
        return ofHash(Sha256.of(content));
    }

    /** Returns the id for a raw SHA-256 hash. */
    public static PartId ofHash(byte[] hash) {
        if (hash.length != Sha256.BYTES) {
            throw new IllegalArgumentException("a SHA-256 has " + Sha256.BYTES + " bytes, not " + hash.length);
        }
        return new PartId(HEX.formatHex(hash));
    }

    public byte[] toHash() {
        return HEX.parseHex(sha256);
    }
}
