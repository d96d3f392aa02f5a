/** The chaos cases and their faults, grouped by target, and the registry of all cases. */
@NullMarked
package io.statehouse.cluster.chaos.cases;

import org.jspecify.annotations.NullMarked;
