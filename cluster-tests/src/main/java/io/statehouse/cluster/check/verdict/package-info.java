/** What a checker is, and what it answers. */
@NullMarked
package io.statehouse.cluster.check.verdict;

import org.jspecify.annotations.NullMarked;
