/** Injects network, disk and clock faults into a cluster from outside. */
@NullMarked
package io.statehouse.cluster.fault;

import org.jspecify.annotations.NullMarked;
