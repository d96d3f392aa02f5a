/** Renders a run's history as a self-contained HTML page. */
@NullMarked
package io.statehouse.cluster.chaos.report;

import org.jspecify.annotations.NullMarked;
