package io.statehouse.cluster.bench.load;

/**
 * Fractions of the machine's total CPU time, from 0 to 1, or NaN if unavailable.
 *
 * @param driver the share of the load generator, including its child processes
 * @param machine the share of all processes, including the driver
 */
public record CpuShare(double driver, double machine) {}
