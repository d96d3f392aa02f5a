/** The checker interface and its results. */
@NullMarked
package io.statehouse.cluster.check.verdict;

import org.jspecify.annotations.NullMarked;
