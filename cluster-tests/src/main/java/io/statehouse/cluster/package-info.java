/** The harness that starts real clusters, injects faults and checks the results. */
@NullMarked
package io.statehouse.cluster;

import org.jspecify.annotations.NullMarked;
