/** Cluster membership, leadership transfer and feature levels. */
@NullMarked
package io.statehouse.raft.membership;

import org.jspecify.annotations.NullMarked;
