package io.statehouse.proto.agent;

import java.util.HexFormat;
import java.util.function.Consumer;

/** Walks JSON text that is known to be valid. Unlike a general parser, it can return the exact text of a nested value. */
final class JsonCursor {
    private static final int HEX_DIGITS = 4;

    private final String text;
    private int at;

    JsonCursor(String text) {
        this.text = text;
    }

    /** Calls {@code reader} with the cursor before each member's value, which it must consume. */
    void forEachMember(Consumer<String> reader) {
        expect('{');
        while (!skip('}')) {
            String name = string();
            expect(':');
            reader.accept(name);
            skip(',');
        }
    }

    /** Calls {@code reader} with the cursor before each item, which it must consume. */
    void forEachItem(Runnable reader) {
        expect('[');
        while (!skip(']')) {
            reader.run();
            skip(',');
        }
    }

    /** Consumes the next value if it is {@code null}, and returns whether it was. */
    boolean skipNull() {
        boolean isNull = peek() == 'n';
        at += isNull ? "null".length() : 0;
        return isNull;
    }

    /** Consumes a string and returns its contents. */
    String string() {
        expect('"');
        StringBuilder out = new StringBuilder();
        for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
            out.append(c == '\\' ? unescape() : c);
        }
        return out.toString();
    }

    private char unescape() {
        char c = text.charAt(at++);
        if (c == 'u') {
            at += HEX_DIGITS;
            return (char) HexFormat.fromHexDigits(text, at - HEX_DIGITS, at);
        }
        int named = "bfnrt".indexOf(c);
        return named < 0 ? c : "\b\f\n\r\t".charAt(named);
    }

    /** Consumes any value and returns its text. */
    String value() {
        peek();
        int start = at;
        int depth = 0;
        while (at < text.length() && (depth > 0 || ",]} \t\r\n".indexOf(text.charAt(at)) < 0)) {
            switch (text.charAt(at++)) {
                case '"' -> skipRestOfString();
                case '{', '[' -> depth++;
                case '}', ']' -> depth--;
                default -> {}
            }
        }
        return text.substring(start, at);
    }

    private void skipRestOfString() {
        for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
            at += c == '\\' ? 1 : 0;
        }
    }

    private void expect(char wanted) {
        if (!skip(wanted)) {
            throw new IllegalArgumentException("expected " + wanted + " at character " + at + " of the result");
        }
    }

    private boolean skip(char wanted) {
        boolean isNext = peek() == wanted;
        at += isNext ? 1 : 0;
        return isNext;
    }

    private char peek() {
        while (text.charAt(at) <= ' ') {
            at++;
        }
        return text.charAt(at);
    }
}
