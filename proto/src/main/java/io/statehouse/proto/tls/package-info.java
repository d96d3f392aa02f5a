/** Certificate and key loading and TLS failure diagnosis, shared by the node and the CLI. */
@NullMarked
package io.statehouse.proto.tls;

import org.jspecify.annotations.NullMarked;
