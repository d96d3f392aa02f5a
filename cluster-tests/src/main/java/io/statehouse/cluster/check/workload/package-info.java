/** Checks of what single workloads promise: no lost or invented writes, kept sums and outcomes, complete watches. */
@NullMarked
package io.statehouse.cluster.check.workload;

import org.jspecify.annotations.NullMarked;
