/** Commands of the agent layer: sessions, tools, approvals, budgets, leases and MCP. */
@NullMarked
package io.statehouse.cli.agent;

import org.jspecify.annotations.NullMarked;
