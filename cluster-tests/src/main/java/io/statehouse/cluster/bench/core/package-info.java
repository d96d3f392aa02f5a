/** Single-threaded benchmarks of the state machine, without a cluster. An embedded node uses only loopback. */
@NullMarked
package io.statehouse.cluster.bench.core;

import org.jspecify.annotations.NullMarked;
