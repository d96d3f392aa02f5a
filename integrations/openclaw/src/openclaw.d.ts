/** The functions that the plugin imports from OpenClaw at run time. */
declare module "openclaw/plugin-sdk/core" {
  import type { Host } from "./host.js";

  export const buildMemorySystemPromptAddition: Host["buildMemorySystemPromptAddition"];
  export const delegateCompactionToRuntime: Host["delegateCompactionToRuntime"];
}
