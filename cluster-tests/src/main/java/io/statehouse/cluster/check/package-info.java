/** Checks recorded histories, and produces verdicts with witnesses. */
@NullMarked
package io.statehouse.cluster.check;

import org.jspecify.annotations.NullMarked;
