/** RPC handlers, one for each gRPC service. */
@NullMarked
package io.statehouse.node.grpc.endpoint;

import org.jspecify.annotations.NullMarked;
