/** The interface through which the agent layer reaches the node, and the threads on which its calls wait. */
@NullMarked
package io.statehouse.node.decision;

import org.jspecify.annotations.NullMarked;
