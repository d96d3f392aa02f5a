/**
 * Checkers for individual workloads: no lost or phantom writes, conserved sums, stable outcomes and complete watches.
 */
@NullMarked
package io.statehouse.cluster.check.workload;

import org.jspecify.annotations.NullMarked;
