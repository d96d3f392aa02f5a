package io.statehouse.cluster.check.verdict;

/**
 * One violation of a guarantee.
 *
 * @param witness a readable description of the calls that contradict each other
 */
public record Finding(Anomaly anomaly, String witness) {}
