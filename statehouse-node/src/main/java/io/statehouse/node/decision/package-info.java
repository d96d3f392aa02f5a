/** Read-decide-commit loops that retry on conflict, for the agent layer. */
@NullMarked
package io.statehouse.node.decision;

import org.jspecify.annotations.NullMarked;
