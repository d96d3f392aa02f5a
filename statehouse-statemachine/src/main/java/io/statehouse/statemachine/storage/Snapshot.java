package io.statehouse.statemachine.storage;

/**
 * A point-in-time view of a store that can be read for any length of time. Later writes and deletes are not visible.
 *
 * <p>Not thread-safe. It prevents the store from reclaiming space, so it must be closed. If the store is closed first,
 * every later read throws an {@link IllegalStateException} and the caller must start over.
 */
public interface Snapshot extends Rows, AutoCloseable {
    /**
     * Verifies every block of the store's next file, including blocks that reads do not touch, such as filters.
     *
     * @return false if all files have been verified
     * @throws io.statehouse.statemachine.StoreFailedException if a checksum does not match
     */
    boolean verifyNextFile();

    @Override
    void close();
}
