/** Direct calls between a node and the clients in the same JVM. */
@NullMarked
package io.statehouse.proto.local;

import org.jspecify.annotations.NullMarked;
