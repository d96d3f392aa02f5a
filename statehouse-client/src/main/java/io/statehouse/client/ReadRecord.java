package io.statehouse.client;

/**
 * A version that a transaction read, recorded with its event.
 *
 * @param key the key
 * @param version the version read, or 0 if the key had never been written
 */
public record ReadRecord(StateKey key, long version) {}
