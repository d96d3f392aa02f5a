/** Checks strict serializability of transactions on lists by cycle detection. */
@NullMarked
package io.statehouse.cluster.check.cycle;

import org.jspecify.annotations.NullMarked;
