/** Peer RPCs outside Raft, and the connections that they use. */
@NullMarked
package io.statehouse.raft.peer;

import org.jspecify.annotations.NullMarked;
