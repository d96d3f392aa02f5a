/** Removes erased data from the disks of all members, and records their progress. */
@NullMarked
package io.statehouse.raft.cleanup;

import org.jspecify.annotations.NullMarked;
