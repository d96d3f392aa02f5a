/** The node's side of the agent layer: reads, and commits that retry on conflict. */
@NullMarked
package io.statehouse.node.host;

import org.jspecify.annotations.NullMarked;
