/** Judges a run: the timeline read from its history, the requirements, and their results. */
@NullMarked
package io.statehouse.cluster.chaos.verdict;

import org.jspecify.annotations.NullMarked;
