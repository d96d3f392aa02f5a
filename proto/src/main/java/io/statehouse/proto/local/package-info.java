/** Direct calls between a node and the clients in the same JVM. */
package io.statehouse.proto.local;
