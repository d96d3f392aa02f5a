/** The two implementations of the replicated log, and the assembly of a running member. */
@NullMarked
package io.statehouse.raft.server;

import org.jspecify.annotations.NullMarked;
