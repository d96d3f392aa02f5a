package io.statehouse.statemachine.json;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Validates streamed UTF-8 text as one JSON value by the rules of {@link JsonParser}, without buffering it.
 *
 * <p>Unlike the parser, it does not detect duplicate member names.
 */
public final class JsonCheck {
    private static final int END = -1;
    private static final int HEX_DIGITS = 4;
    private static final int HEX_RADIX = 16;
    private static final int BYTE = 0xFF;
    private static final int ASCII_MAX = 0x7F;
    private static final int CONTINUED_MIN = 0x80;
    private static final int CONTINUED_MAX = 0xBF;

    private final Supplier<byte @Nullable []> pieces;
    private final int depthMax;
    private byte[] piece = new byte[0];
    private int next;
    private int passed;

    private JsonCheck(Supplier<byte @Nullable []> pieces, int depthMax) {
        this.pieces = pieces;
        this.depthMax = depthMax;
    }

    /**
     * Validates a whole text.
     *
     * @param pieces supplies the next chunk of the text, or null at the end
     * @param depthMax how deeply arrays and objects may nest; a scalar has depth 0
     */
    public static void require(Supplier<byte @Nullable []> pieces, int depthMax) throws JsonSyntaxException {
        JsonCheck check = new JsonCheck(pieces, depthMax);
        check.skipSpace();
        check.value(0);
        check.skipSpace();
        if (check.peek() != END) {
            throw check.error("more text after the value");
        }
    }

    private int peek() {
        while (next == piece.length) {
            passed += piece.length;
            next = 0;
            byte[] more = pieces.get();
            if (more == null) {
                piece = new byte[0];
                return END;
            }
            piece = more;
        }
        return piece[next] & BYTE;
    }

    /** Consumes and returns the next byte. Throws at the end of the text. */
    private int take() throws JsonSyntaxException {
        int taken = peek();
        if (taken == END) {
            throw error("the text ends early");
        }
        next++;
        return taken;
    }

    private void value(int depth) throws JsonSyntaxException {
        switch (peek()) {
            case END -> throw error("the text ends early");
            case '{' -> object(nested(depth));
            case '[' -> array(nested(depth));
            case '"' -> string();
            case 't' -> literal("true");
            case 'f' -> literal("false");
            case 'n' -> literal("null");
            default -> number();
        }
    }

    private int nested(int depth) throws JsonSyntaxException {
        if (depth >= depthMax) {
            throw error("nested deeper than " + depthMax);
        }
        return depth + 1;
    }

    private void object(int depth) throws JsonSyntaxException {
        expect('{');
        skipSpace();
        if (peek() == '}') {
            next++;
            return;
        }
        do {
            skipSpace();
            string();
            skipSpace();
            expect(':');
            skipSpace();
            value(depth);
            skipSpace();
        } while (continues('}'));
    }

    private void array(int depth) throws JsonSyntaxException {
        expect('[');
        skipSpace();
        if (peek() == ']') {
            next++;
            return;
        }
        do {
            skipSpace();
            value(depth);
            skipSpace();
        } while (continues(']'));
    }

    private boolean continues(char end) throws JsonSyntaxException {
        if (peek() == end) {
            next++;
            return false;
        }
        expect(',');
        return true;
    }

    private void literal(String word) throws JsonSyntaxException {
        for (int index = 0; index < word.length(); index++) {
            if (peek() != word.charAt(index)) {
                throw error("not a JSON value");
            }
            next++;
        }
    }

    private void number() throws JsonSyntaxException {
        int length = 0;
        if (peek() == '-') {
            next++;
            length++;
        }
        if (peek() == '0') {
            next++;
            length++;
        } else {
            length += digits();
        }
        if (peek() == '.') {
            next++;
            length += 1 + digits();
        }
        if (peek() == 'e' || peek() == 'E') {
            next++;
            length++;
            if (peek() == '+' || peek() == '-') {
                next++;
                length++;
            }
            length += digits();
        }
        if (length > JsonParser.NUMBER_CHARS_MAX) {
            throw error("a number of more than " + JsonParser.NUMBER_CHARS_MAX + " characters");
        }
    }

    private int digits() throws JsonSyntaxException {
        int count = 0;
        while (peek() >= '0' && peek() <= '9') {
            next++;
            count++;
        }
        if (count == 0) {
            throw error(peek() == END ? "the text ends early" : "not a JSON value");
        }
        return count;
    }

    private void string() throws JsonSyntaxException {
        expect('"');
        while (true) {
            int first = take();
            if (first == '\\') {
                int _ = escaped();
                continue;
            }
            if (first == '"') {
                return;
            }
            if (first < ' ') {
                throw error("a control character in a string");
            }
            if (first > ASCII_MAX) {
                character(first);
            }
        }
    }

    private int escaped() throws JsonSyntaxException {
        int escape = take();
        return switch (escape) {
            case '"', '\\', '/', 'b', 'f', 'n', 'r', 't' -> escape;
            case 'u' -> {
                int code = 0;
                for (int index = 0; index < HEX_DIGITS; index++) {
                    int digit = Character.digit(take(), HEX_RADIX);
                    if (digit < 0) {
                        throw error("an unknown escape");
                    }
                    code = code * HEX_RADIX + digit;
                }
                yield code;
            }
            default -> throw error("an unknown escape");
        };
    }

    /**
     * Validates the rest of a multibyte character. The second byte reveals overlong encodings, surrogates and code
     * points beyond Unicode.
     */
    private void character(int first) throws JsonSyntaxException {
        switch (first) {
            case 0xE0 -> continued(0xA0, CONTINUED_MAX, 1);
            case 0xED -> continued(CONTINUED_MIN, 0x9F, 1);
            case 0xF0 -> continued(0x90, CONTINUED_MAX, 2);
            case 0xF4 -> continued(CONTINUED_MIN, 0x8F, 2);
            default -> {
                if (first < 0xC2 || first > 0xF4) {
                    throw error("not UTF-8");
                }
                continued(CONTINUED_MIN, CONTINUED_MAX, first < 0xE0 ? 0 : first < 0xF0 ? 1 : 2);
            }
        }
    }

    private void continued(int min, int max, int more) throws JsonSyntaxException {
        int second = take();
        boolean isRight = second >= min && second <= max;
        for (int index = 0; index < more; index++) {
            int further = take();
            isRight &= further >= CONTINUED_MIN && further <= CONTINUED_MAX;
        }
        if (!isRight) {
            throw error("not UTF-8");
        }
    }

    private void skipSpace() {
        while (peek() == ' ' || peek() == '\t' || peek() == '\n' || peek() == '\r') {
            next++;
        }
    }

    private void expect(char wanted) throws JsonSyntaxException {
        if (take() != wanted) {
            throw error("'" + wanted + "' expected");
        }
    }

    private JsonSyntaxException error(String reason) {
        return new JsonSyntaxException(reason, passed + next);
    }
}
