/** The Model Context Protocol server, independent of the transport. */
@NullMarked
package io.statehouse.node.mcp;

import org.jspecify.annotations.NullMarked;
