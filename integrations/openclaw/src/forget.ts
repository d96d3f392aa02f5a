/** Erases a conversation. This is a separate entry point, because it runs without OpenClaw. */

import type { EraseOptions, Erasure, Statehouse } from "statehouse-client";
import { NAMESPACE } from "./plugin.js";
import { agentOf } from "./texts.js";

/** Options for forgetting a session. */
export interface ForgetSessionOptions extends Omit<EraseOptions, "names"> {
  /** The plugin's namespace. Defaults to `openclaw`. */
  namespace?: string | undefined;
}

/** Erases a session's turns and tool call records from all history. Needs the operator role, and cannot be undone. */
export function forgetSession(client: Statehouse, sessionId: string, options: ForgetSessionOptions): Promise<Erasure[]> {
  const { erasures } = client.with({ namespace: options.namespace ?? NAMESPACE });
  const runsNamespace = client.erasures.namespace;
  return erasures.forget(sessionId, [{ agent: agentOf(sessionId), all: true }], { ...options, runsNamespace });
}
