package io.statehouse.raft.archive;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bucket or directory that holds an archive. Implementations are thread-safe, and their calls may block.
 *
 * <p>Names are relative to the archive's URL. They consist of ASCII letters, digits and hyphens, in segments separated by slashes.
 */
public interface ObjectStore extends AutoCloseable {
    /** The size limit of an object. {@link #get} fails instead of reading a larger one. */
    int OBJECT_BYTES_MAX = 64 << 20;

    /**
     * An object in a listing.
     *
     * @param modifiedMillis when it was written, by the store's clock
     */
    record Listed(String name, long bytes, long modifiedMillis) {}

    /**
     * A part of the search for deleted objects that a versioned store still keeps.
     *
     * @param oldestMillis when the first of them was deleted, by the store's clock; {@link Long#MAX_VALUE} if this part has none, and 0
     *     if the store does not tell
     * @param next the name after which the search continues, or empty at its end
     */
    record Retained(long oldestMillis, String next) {
        public static final Retained NONE = new Retained(Long.MAX_VALUE, "");
        public static final Retained UNKNOWN = new Retained(0, "");
    }

    /** Returns the URL or path for messages, without credentials. */
    String location();

    /** Creates or replaces an object atomically, and returns once it is durable. */
    void put(String name, byte[] contents) throws IOException;

    /**
     * Creates an object unless it exists. Without conditional writes, a concurrent call may replace it, so callers read the object back
     * to learn the outcome.
     */
    default void create(String name, byte[] contents) throws IOException {
        if (get(name) == null) {
            put(name, contents);
        }
    }

    /** Returns an object's contents, or null if it does not exist. */
    byte @Nullable [] get(String name) throws IOException;

    /**
     * Lists objects at any depth in lexicographic order. Fewer than {@code max} results mean that there are no more.
     *
     * @param prefix empty, or ending with a slash
     * @param after only greater names are listed; it may be empty, and need not name an object
     * @param max at most 1,000
     */
    List<Listed> list(String prefix, String after, int max) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String name) throws IOException;

    /** Returns whether a delete may only hide an object. To find out, the store may write and delete the object {@code probe}. */
    default boolean isVersioned(String probe) throws IOException {
        return false;
    }

    /** Searches one page of names for deleted objects that are still stored. The parameters are those of {@link #list}. */
    default Retained retained(String prefix, String after) throws IOException {
        return Retained.NONE;
    }

    /** Releases connections without waiting for calls in flight. */
    @Override
    default void close() {}
}
