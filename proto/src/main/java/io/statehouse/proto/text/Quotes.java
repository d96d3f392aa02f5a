package io.statehouse.proto.text;

/** Removes the quotes that a shell would remove but that files and container variables keep. */
public final class Quotes {
    private static final String PLAIN = "\"'";

    /** Typographic quotes from word processors and chat tools. The closing quote depends on the language. */
    private static final String OPENING = "\u201c\u2018\u201e\u201a\u201d\u2019";

    private static final String CLOSING = "\u201d\u2019\u201c\u2018";

    private Quotes() {}

    /**
     * Strips one pair of enclosing quotes and surrounding whitespace, including no-break spaces and invisible format
     * characters.
     */
    public static String without(String text) {
        String value = stripped(text);
        int last = value.length() - 1;
        boolean isQuoted = last > 0 && isPair(value.charAt(0), value.charAt(last));
        return isQuoted ? stripped(value.substring(1, last)) : value;
    }

    private static boolean isPair(char first, char last) {
        return (first == last && PLAIN.indexOf(first) >= 0)
                || (OPENING.indexOf(first) >= 0 && CLOSING.indexOf(last) >= 0);
    }

    private static String stripped(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT;
    }
}
