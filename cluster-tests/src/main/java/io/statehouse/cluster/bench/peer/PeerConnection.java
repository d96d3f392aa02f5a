package io.statehouse.cluster.bench.peer;

/** What one caller asks a system under comparison. Each method returns when the answer is there, and fails if it is a wrong one. */
interface PeerConnection extends AutoCloseable {
    /** Writes a value, kept with its event. */
    void put(String agent, String key, String value) throws Exception;

    /** Reads a value that is there. */
    void get(String agent, String key) throws Exception;

    /** Reads all events of an agent, from the first on; returns how many there are. */
    long replay(String agent) throws Exception;

    /**
     * Writes two keys of an agent if the first one has a version.
     *
     * @param version as this method returned it; 0 = the key does not exist
     * @return the new version
     */
    long putBoth(String agent, long version, String value) throws Exception;

    @Override
    default void close() {}
}
