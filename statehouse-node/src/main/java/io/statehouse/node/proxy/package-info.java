/** The HTTP proxy that environment variables select for outgoing connections. */
@NullMarked
package io.statehouse.node.proxy;

import org.jspecify.annotations.NullMarked;
