/** Decides whether a member may stop without costing the cluster its majority. */
@NullMarked
package io.statehouse.raft.stop;

import org.jspecify.annotations.NullMarked;
