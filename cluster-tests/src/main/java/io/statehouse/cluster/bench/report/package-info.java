/** Formats a comparison as a table, JSON and plots. */
@NullMarked
package io.statehouse.cluster.bench.report;

import org.jspecify.annotations.NullMarked;
