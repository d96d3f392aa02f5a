/** Measures historical reads and memory use of a large store on one node. */
@NullMarked
package io.statehouse.cluster.bench.time;

import org.jspecify.annotations.NullMarked;
