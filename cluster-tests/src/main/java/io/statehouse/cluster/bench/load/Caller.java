package io.statehouse.cluster.bench.load;

/** One caller of a load, which performs operations sequentially. */
public interface Caller extends AutoCloseable {
    /**
     * Performs one operation and waits for its response.
     *
     * @return the units of work done: 1, or the number of events replayed
     */
    long call() throws Exception;

    /** Closes the caller's own connection, if it has one. */
    @Override
    default void close() {}
}
