/** Small agents that survive their own crash and the loss of the leader. The model is a stub. */
@NullMarked
package io.statehouse.examples;

import org.jspecify.annotations.NullMarked;
