/** Converts between wire messages and service types. */
@NullMarked
package io.statehouse.node.grpc.mapping;

import org.jspecify.annotations.NullMarked;
