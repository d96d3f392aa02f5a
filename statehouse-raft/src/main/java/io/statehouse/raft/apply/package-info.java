/** Applies committed log entries to the state, and flushes the state to disk. */
@NullMarked
package io.statehouse.raft.apply;

import org.jspecify.annotations.NullMarked;
