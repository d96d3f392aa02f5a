/** Finds the MCP servers that a model request lets the provider call, where no guard can intercept their tools. */

import { toJson } from "../common/digest.js";
import type { ModelRequest } from "../common/messages.js";

type Fields = Readonly<Record<string, unknown>>;

const MCP = /(?:^|[._])mcp(?:$|[._])/;

/** Returns the names by which `live` permits the request's servers. */
export function hostedServers({ tools = [], settings = {} }: ModelRequest): string[] {
  const servers = [...(tools as Fields[]).filter(isServer), ...inSettings(toJson(settings))];
  return servers.map((one) => String(one.server_label || one.mcp_server_name || one.name || one.type || "mcp"));
}

function isServer(tool: Fields): boolean {
  // Some bindings describe a hosted tool by its name alone.
  return MCP.test(String(Object.keys(tool).join() === "name" ? tool.name : tool.id || tool.type));
}

function inSettings(settings: unknown): Fields[] {
  return Object.entries(typeof settings === "object" ? (settings ?? {}) : {}).flatMap(([name, value]) =>
    ["mcp_servers", "mcpServers"].includes(name) && Array.isArray(value) ? value.map(Object) : inSettings(value),
  );
}
