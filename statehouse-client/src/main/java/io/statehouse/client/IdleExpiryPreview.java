package io.statehouse.client;

/**
 * The conversations that an idle time would delete now.
 *
 * @param conversations the number of sessions and adapter threads
 * @param partial whether the count ran out of time, and is a lower bound
 */
public record IdleExpiryPreview(long conversations, boolean partial) {}
