/** The HTTP server of a node: probes, metrics, the dashboard, JSON-RPC, and routing to Connect and MCP. */
@NullMarked
package io.statehouse.node.http;

import org.jspecify.annotations.NullMarked;
