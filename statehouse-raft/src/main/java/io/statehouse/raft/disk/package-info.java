/** The checks that a node's disk must pass before the node may vote. */
@NullMarked
package io.statehouse.raft.disk;

import org.jspecify.annotations.NullMarked;
