package io.statehouse.client.runs;

/**
 * The tokens of one model call.
 *
 * @param input the input tokens, including cached ones
 * @param output the output tokens, including reasoning
 * @param cacheRead the input tokens that were read from the provider's cache
 * @param cacheWrite the input tokens that were written to it
 */
public record Usage(long input, long output, long cacheRead, long cacheWrite) {}
