package io.statehouse.node.erasure;

import io.statehouse.node.error.Refusals;
import io.statehouse.node.limit.LimitGuard;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes a text within stored JSON: as is, behind JSON escapes, and within Base64, which adapters use for binary formats.
 *
 * <p>It has no {@code toString}, and its errors do not quote the text.
 */
final class TextPattern {
    private static final int BYTES_MAX = 8 << 10;

    /** Shorter texts would match Base64 by chance. */
    private static final int BASE64_BYTES_MIN = 8;

    /** JSON within a JSON string is escaped once more. */
    private static final int ESCAPE_LEVELS_MAX = 3;

    /** The longest form of one byte: a Unicode escape whose backslash is escaped at each further level. */
    private static final int ESCAPED_BYTES_MAX = 9;

    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|[\"\\\\/bfnrt])");
    private static final int GROUP_BYTES = 3;
    private static final int BITS_PER_DIGIT = 6;
    private static final int HEX = 16;

    private final List<String> forms = new ArrayList<>();
    private final int bytes;

    TextPattern(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        if (utf8.length == 0) {
            throw Refusals.invalid("text", "is empty");
        }
        LimitGuard.atMost("findTextBytesMax", BYTES_MAX, utf8.length);
        bytes = utf8.length;
        forms.add(text);
        for (int offset = 0; offset < GROUP_BYTES && bytes >= BASE64_BYTES_MIN; offset++) {
            forms.add(base64(utf8, offset));
        }
    }

    /** Returns how many bytes of one part must be searched again with the next, so that no match is split. */
    int overlap() {
        return ESCAPED_BYTES_MAX * bytes;
    }

    boolean isIn(byte[] json) {
        return isIn(new String(json, StandardCharsets.UTF_8));
    }

    boolean isIn(String stored) {
        String text = stored;
        for (int level = 0; level <= ESCAPE_LEVELS_MAX; level++) {
            if (forms.stream().anyMatch(text::contains)) {
                return true;
            }
            if (text.indexOf('\\') < 0) {
                break;
            }
            text = ESCAPE.matcher(text).replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group(1))));
        }
        return false;
    }

    private static String unescape(String escape) {
        return switch (escape.charAt(0)) {
            case 'u' -> String.valueOf((char) Integer.parseInt(escape.substring(1), HEX));
            case 'b' -> "\b";
            case 'f' -> "\f";
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            default -> escape;
        };
    }

    /** Returns the digits that depend only on the text, when it starts at an offset within a group of three bytes. */
    private static String base64(byte[] text, int offset) {
        byte[] shifted = new byte[offset + text.length];
        System.arraycopy(text, 0, shifted, offset, text.length);
        return Base64.getEncoder()
                .encodeToString(shifted)
                .substring(
                        Math.ceilDiv(offset * Byte.SIZE, BITS_PER_DIGIT), shifted.length * Byte.SIZE / BITS_PER_DIGIT);
    }
}
