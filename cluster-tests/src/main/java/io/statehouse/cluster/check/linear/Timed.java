package io.statehouse.cluster.check.linear;

/**
 * An operation and its time window.
 *
 * @param isRequired whether it certainly happened; otherwise it may happen at any time after its call, or never
 */
record Timed<O>(O operation, long callNanos, long returnNanos, boolean isRequired) {}
