/** Offline operations on data directories: restore, salvage and rebuild. */
@NullMarked
package io.statehouse.raft.backup;

import org.jspecify.annotations.NullMarked;
