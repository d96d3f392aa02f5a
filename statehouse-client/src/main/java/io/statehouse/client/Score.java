package io.statehouse.client;

import org.jspecify.annotations.Nullable;

/**
 * A rating of a run.
 *
 * @param name the name, such as {@code thumbs}
 * @param value the value; a thumbs up is 1 and a thumbs down is 0
 * @param comment free text, which is not masked
 * @param author the person or program that rates; when scoring, null for the name of the client's token
 */
public record Score(
        String name,
        double value,
        @Nullable String comment,
        @Nullable String author) {
    /** Rejects a value that is not finite. */
    public Score {
        if (!Double.isFinite(value)) {
            throw new IllegalArgumentException("score " + name + " is " + value + "; use a finite number");
        }
    }

    /**
     * {@return a score without a comment or an author}
     *
     * @param name the name
     * @param value the value
     */
    public static Score of(String name, double value) {
        return new Score(name, value, null, null);
    }
}
