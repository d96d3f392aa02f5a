/** The decision on a guarded tool call of a run. */
@NullMarked
package io.statehouse.node.agent.guard;

import org.jspecify.annotations.NullMarked;
