/** Clock agreement between members, and the log time derived from it. */
@NullMarked
package io.statehouse.raft.clock;

import org.jspecify.annotations.NullMarked;
