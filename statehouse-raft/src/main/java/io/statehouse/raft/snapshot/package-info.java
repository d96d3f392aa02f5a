/** Retains, sends and installs checkpoints of the state. */
@NullMarked
package io.statehouse.raft.snapshot;

import org.jspecify.annotations.NullMarked;
