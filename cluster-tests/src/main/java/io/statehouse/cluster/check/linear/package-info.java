/** Checks linearizability of single keys by search. */
@NullMarked
package io.statehouse.cluster.check.linear;

import org.jspecify.annotations.NullMarked;
