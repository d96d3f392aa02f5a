/** A member's startup options, and the Ratis configuration derived from them. */
@NullMarked
package io.statehouse.raft.settings;

import org.jspecify.annotations.NullMarked;
