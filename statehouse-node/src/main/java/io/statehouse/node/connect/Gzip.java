package io.statehouse.node.connect;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Implements gzip, the only supported compression. */
public final class Gzip {
    static final String NAME = "gzip";

    /** Smaller bodies do not benefit from compression. */
    static final int BYTES_MIN = 1 << 10;

    private Gzip() {}

    public static byte[] compress(byte[] plain) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(plain.length / 2);
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(plain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }

    /** Decompresses the input and returns at most its first {@code bytesMax} bytes. */
    static byte[] expand(byte[] compressed, int bytesMax) throws IOException {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            return in.readNBytes(bytesMax);
        }
    }
}
