/** The Prometheus metrics of a node. */
@NullMarked
package io.statehouse.node.metrics;

import org.jspecify.annotations.NullMarked;
