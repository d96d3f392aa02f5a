/**
 * Chaos tests: real nodes under faults and load, with every call recorded and a reproducible verdict.
 *
 * <p>A run ({@link io.statehouse.cluster.chaos.CaseRun}) builds the case's site and cluster, starts its workloads,
 * injects the planned faults, heals them, reads every node's state and journal, and judges the resulting history. Cases
 * are listed in {@link io.statehouse.cluster.chaos.cases.Registry}, and this module's README explains how to add one.
 */
@NullMarked
package io.statehouse.cluster.chaos;

import org.jspecify.annotations.NullMarked;
