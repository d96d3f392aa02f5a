package io.statehouse.client;

/**
 * The result of applying a {@link Reducer} to a session's events up to a sequence number.
 *
 * @param <S> the type of the state
 * @param state the accumulated state
 * @param sequence the sequence number of the last event included, or 0 if none
 */
public record Folded<S>(S state, long sequence) {
    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if {@code sequence} is negative
     */
    public Folded {
        if (sequence < 0) {
            throw new IllegalArgumentException("sequence is " + sequence + "; it must be 0 or more");
        }
    }
}
