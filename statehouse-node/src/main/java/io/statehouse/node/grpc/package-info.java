/** The gRPC servers of a node. Only this package and its subpackages convert wire messages. */
@NullMarked
package io.statehouse.node.grpc;

import org.jspecify.annotations.NullMarked;
