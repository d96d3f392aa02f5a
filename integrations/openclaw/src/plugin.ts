/** Registers the plugin when OpenClaw loads it. */

import { adapterNamespace, Statehouse } from "statehouse-client";
import { ToolCalls } from "./calls.js";
import { contextEngine, ENGINE } from "./engine.js";
import type { Api, Host } from "./host.js";

/** The default namespace. */
export const NAMESPACE = "openclaw";

/** Registers the context engine and the hooks that record each tool call, on an existing client or a new one. */
export function register(api: Api, host: Host, client?: Statehouse): void {
  const options = { ...api.pluginConfig, namespace: adapterNamespace(client, api.pluginConfig?.namespace, NAMESPACE) };
  const db = client?.with(options) ?? new Statehouse(options);
  const calls = new ToolCalls(db);
  api.registerContextEngine(ENGINE, () => contextEngine(db, calls, host));
  api.on("before_tool_call", async (call, { sessionId }) =>
    sessionId === undefined ? undefined : calls.begin(sessionId, call),
  );
  api.on("tool_result_persist", ({ toolCallId }) => {
    if (toolCallId !== undefined) {
      // The hook is synchronous. If the delete fails, the worst case is one needless warning after a restart.
      calls.end(toolCallId).catch((error: unknown) => api.logger.warn(`statehouse: ${error}`));
    }
  });
}
