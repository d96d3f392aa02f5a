/** Compound requests: several method calls and transactions that share one commit. */
@NullMarked
package io.statehouse.node.agent.compound;

import org.jspecify.annotations.NullMarked;
