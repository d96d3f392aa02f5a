/** Forwards requests to the leader or to the home node of a staged transaction. */
@NullMarked
package io.statehouse.node.grpc.forward;

import org.jspecify.annotations.NullMarked;
