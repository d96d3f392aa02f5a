/** Streaming RPCs with flow control. */
@NullMarked
package io.statehouse.node.grpc.stream;

import org.jspecify.annotations.NullMarked;
