package io.statehouse.client;

import java.time.Instant;

/**
 * A preview of an entry, with only the beginning of its value.
 *
 * @param key the key
 * @param start the requested leading bytes of the value's JSON text; a truncated final character becomes the
 *     replacement character
 * @param valueBytes the size of the whole text, in bytes
 * @param version the key's version
 * @param commitTs the commit that created this version
 * @param committedAt the wall-clock time of the commit, with millisecond precision
 */
public record EntryOutline(
        String key, String start, long valueBytes, long version, long commitTs, Instant committedAt) {}
