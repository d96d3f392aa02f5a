/** The load with which {@code scripts/warm} trains the JVM's AOT cache. It runs as a client, in its own process. */
@NullMarked
package io.statehouse.node.grpc.training;

import org.jspecify.annotations.NullMarked;
