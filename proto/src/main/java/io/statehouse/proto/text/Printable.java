package io.statehouse.proto.text;

import java.text.Normalizer;
import java.util.HexFormat;

/**
 * Escapes text for a terminal or a log line. Characters that control a terminal, break a line, reorder text or are
 * invisible are written as JSON escapes.
 *
 * <p>For example, {@code plan} followed by a zero-width space becomes {@code plan\u005cu200b}, which JSON, Java, Python
 * and bash's {@code $'...'} quoting all read back.
 */
public final class Printable {
    private Printable() {}

    /** Returns the text with unsafe characters escaped. Applied to JSON text, it changes no value. */
    public static String of(String text) {
        int first = 0;
        while (first < text.length() && isPlain(text.charAt(first))) {
            first++;
        }
        return first == text.length() ? text : escaped(text);
    }

    /** Formats a name for use in other text, as a JSON string if it could be mistaken for another name. */
    public static String name(String text) {
        boolean isClear = !text.startsWith(" ")
                && !text.endsWith(" ")
                && !text.startsWith("\"")
                && !text.contains("  ")
                && text.indexOf('\\') < 0;
        return isClear ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static boolean isPlain(char c) {
        return c >= ' ' && c < 0x7f;
    }

    private static String escaped(String text) {
        boolean isComposed = Normalizer.isNormalized(text, Normalizer.Form.NFC);
        var shown = new StringBuilder(text.length());
        boolean isEscaped = false;
        for (int i = 0; i < text.length(); ) {
            int end = endOfLetter(text, i);
            String letter = text.substring(i, end);
            boolean isDecomposed = !isComposed && isDecomposed(letter);
            for (int at = i; at < end; ) {
                int c = text.codePointAt(at);
                int next = at + Character.charCount(c);
                boolean isHidden = (isDecomposed && at > i) || HiddenCharacters.isHidden(text, at);
                if (isHidden) {
                    append(shown, text, at, next);
                } else {
                    shown.appendCodePoint(c);
                }
                isEscaped |= isHidden;
                at = next;
            }
            i = end;
        }
        return isEscaped ? shown.toString() : text;
    }

    /** Returns the index after the letter at {@code from} and its combining marks or Hangul vowels and finals. */
    private static int endOfLetter(String text, int from) {
        int end = from + Character.charCount(text.codePointAt(from));
        while (end < text.length() && HiddenCharacters.isDrawnIntoLetter(text.codePointAt(end))) {
            end += Character.charCount(text.codePointAt(end));
        }
        return end;
    }

    /** Returns whether the letter has a shorter precomposed form that looks identical. */
    private static boolean isDecomposed(String letter) {
        return Normalizer.normalize(letter, Normalizer.Form.NFC).length() < letter.length();
    }

    private static void append(StringBuilder shown, String text, int from, int to) {
        for (int i = from; i < to; i++) {
            shown.append("\\u").append(HexFormat.of().toHexDigits(text.charAt(i)));
        }
    }
}
