/** Traces one commit by method and thread, across the processes of a cluster and its client. */
@NullMarked
package io.statehouse.cluster.bench.trace;

import org.jspecify.annotations.NullMarked;
