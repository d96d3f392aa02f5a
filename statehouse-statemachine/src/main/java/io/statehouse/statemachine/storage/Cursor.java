package io.statehouse.statemachine.storage;

/** An iterator over the rows of a range. It is not thread-safe and holds store resources until it is closed. */
public interface Cursor extends AutoCloseable {
    /** Moves to the next row, or to the first row on the first call; returns false at the end of the range. */
    boolean advance();

    /** Positions the next {@link #advance} on the nearest row at or past a key, in the cursor's direction. */
    void seek(byte[] key);

    /** Returns the key of the row that the last {@link #advance} moved to. */
    byte[] key();

    /** Returns the value of the row that the last {@link #advance} moved to. */
    byte[] value();

    @Override
    void close();
}
