package io.statehouse.proto.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * A text encoding, detected from a byte-order mark or from the zero bytes around the first ASCII character.
 *
 * @param unitBytes the size of a code unit; a line terminator character is one unit
 * @param markBytes the length of the byte-order mark
 */
record TextEncoding(Charset charset, int unitBytes, boolean isBigEndian, int markBytes) {
    /** The number of leading bytes that {@link #of} needs. */
    static final int HEAD_BYTES = 4;

    private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
    private static final Charset UTF_32BE = Charset.forName("UTF-32BE");

    /** Detects the encoding from the first bytes. A legacy code page is treated as UTF-8 and rejected later. */
    static TextEncoding of(byte[] head) {
        if (startsWith(head, 0xEF, 0xBB, 0xBF)) {
            return new TextEncoding(StandardCharsets.UTF_8, 1, true, 3);
        }
        if (startsWith(head, 0xFF, 0xFE, 0, 0)) {
            return new TextEncoding(UTF_32LE, 4, false, 4);
        }
        if (startsWith(head, 0, 0, 0xFE, 0xFF)) {
            return new TextEncoding(UTF_32BE, 4, true, 4);
        }
        if (startsWith(head, 0xFF, 0xFE)) {
            return new TextEncoding(StandardCharsets.UTF_16LE, 2, false, 2);
        }
        if (startsWith(head, 0xFE, 0xFF)) {
            return new TextEncoding(StandardCharsets.UTF_16BE, 2, true, 2);
        }
        boolean isWide = head.length >= 2 && (head[0] == 0) != (head[1] == 0);
        if (isWide) {
            return head[0] == 0
                    ? new TextEncoding(StandardCharsets.UTF_16BE, 2, true, 0)
                    : new TextEncoding(StandardCharsets.UTF_16LE, 2, false, 0);
        }
        return new TextEncoding(StandardCharsets.UTF_8, 1, true, 0);
    }

    private static boolean startsWith(byte[] head, int... octets) {
        if (head.length < octets.length) {
            return false;
        }
        for (int i = 0; i < octets.length; i++) {
            if ((head[i] & 0xFF) != octets[i]) {
                return false;
            }
        }
        return true;
    }
}
