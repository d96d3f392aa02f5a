/** Closed-loop load generation and statistics across rounds. */
@NullMarked
package io.statehouse.cluster.bench.load;

import org.jspecify.annotations.NullMarked;
