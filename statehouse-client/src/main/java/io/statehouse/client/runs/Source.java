package io.statehouse.client.runs;

import io.statehouse.client.Json;
import io.statehouse.client.StateKey;
import org.jspecify.annotations.Nullable;

/**
 * A value that a conversation had read.
 *
 * @param key the key, with its namespace
 * @param version the version that was read
 * @param value the value; null if the key had none, or if that version is no longer stored
 * @param sequence the sequence number of the event whose step read the value
 * @param tool the tool that read it; empty for a read outside tools
 */
public record Source(StateKey key, long version, @Nullable Json value, long sequence, String tool) {}
