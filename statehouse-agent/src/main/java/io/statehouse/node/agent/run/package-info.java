/** Runs as records: starting, acquiring, superseding and releasing them. */
@NullMarked
package io.statehouse.node.agent.run;

import org.jspecify.annotations.NullMarked;
