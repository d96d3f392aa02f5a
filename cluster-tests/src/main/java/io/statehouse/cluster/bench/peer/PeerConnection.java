package io.statehouse.cluster.bench.peer;

/**
 * One caller's connection to a system under comparison. Each method waits for the response, and fails if it is wrong.
 */
interface PeerConnection extends AutoCloseable {
    /** Writes a value and its event. */
    void put(String agent, String key, String value) throws Exception;

    /** Reads an existing value. */
    void get(String agent, String key) throws Exception;

    /** Reads all of an agent's events from the start, and returns their number. */
    long replay(String agent) throws Exception;

    /**
     * Writes two keys of an agent if the first has the given version.
     *
     * @param version the previous result of this method, or 0 if the key does not exist
     * @return the new version
     */
    long putBoth(String agent, long version, String value) throws Exception;

    @Override
    default void close() {}
}
