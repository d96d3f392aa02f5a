/** Offline operations on data directories: restore from a backup or an archive, drill, standby, salvage and rebuild. */
@NullMarked
package io.statehouse.raft.backup;

import org.jspecify.annotations.NullMarked;
