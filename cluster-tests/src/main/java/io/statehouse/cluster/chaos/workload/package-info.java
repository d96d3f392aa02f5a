/** The workloads that call the cluster, and the recording of their calls. */
@NullMarked
package io.statehouse.cluster.chaos.workload;

import org.jspecify.annotations.NullMarked;
