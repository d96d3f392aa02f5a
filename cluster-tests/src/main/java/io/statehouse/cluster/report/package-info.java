/** Summarizes the results of a test run. */
@NullMarked
package io.statehouse.cluster.report;

import org.jspecify.annotations.NullMarked;
