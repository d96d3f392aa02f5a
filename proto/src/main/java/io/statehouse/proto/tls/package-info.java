/** Certificate and key loading and TLS failure diagnosis, shared by the node and the CLI. */
package io.statehouse.proto.tls;
