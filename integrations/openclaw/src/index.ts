/** The OpenClaw plugin. */

import { buildMemorySystemPromptAddition, delegateCompactionToRuntime } from "openclaw/plugin-sdk/core";
import type { Statehouse } from "statehouse-client";
import type { Api } from "./host.js";
import { register } from "./plugin.js";

/** A plugin definition, as OpenClaw loads it. */
export interface Plugin {
  readonly id: string;
  readonly name: string;
  readonly description: string;
  register(api: Api): void;
}

/** Returns the plugin. It uses `client` if one is given, and otherwise creates one from its configuration. */
export function createPlugin(client?: Statehouse): Plugin {
  return {
    id: "statehouse",
    name: "Statehouse",
    description: "Stores conversations in Statehouse, and never silently repeats a tool call that a restart interrupted",
    register: (api) => register(api, { buildMemorySystemPromptAddition, delegateCompactionToRuntime }, client),
  };
}

// biome-ignore lint/style/noDefaultExport: OpenClaw loads the default export
export default createPlugin();
