/** Benchmarks that compare Statehouse with alternatives and measure the cost of its history. */
@NullMarked
package io.statehouse.cluster.bench;

import org.jspecify.annotations.NullMarked;
