package io.statehouse.statemachine.command;

import io.statehouse.statemachine.Key;

/** Computes the sizes of command fields in bytes. */
public final class Sizes {
    /** An upper bound on the tag and length overhead of one element of a command in a log entry. */
    public static final int PART = 64;

    private static final int ASCII_MAX = 0x7F;
    private static final int TWO_BYTES_MAX = 0x7FF;

    private Sizes() {}

    /** Returns the size of a string in UTF-8. */
    public static long of(String text) {
        long bytes = text.length();
        for (int index = 0; index < text.length(); index++) {
            char unit = text.charAt(index);
            if (unit > ASCII_MAX) {
                // A surrogate pair is two chars and four bytes.
                bytes += unit > TWO_BYTES_MAX && !Character.isSurrogate(unit) ? 2 : 1;
            }
        }
        return bytes;
    }

    /** Returns the total UTF-8 size of an origin's strings. */
    public static long of(CommitOrigin origin) {
        long bytes = of(origin.actor()) + of(origin.traceId());
        for (CommitOrigin.Label label : origin.labels()) {
            bytes += of(label.name()) + of(label.value());
        }
        return bytes;
    }

    /** Returns an upper bound on an origin's size in a log entry. */
    static long logged(CommitOrigin origin) {
        return of(origin) + (long) PART * origin.labels().size();
    }

    public static long of(Key key) {
        return of(key.agent().namespace()) + of(key.agent().id()) + of(key.name());
    }
}
