/** Erases a conversation. This is a separate entry point, because it runs without OpenClaw. */

import type { EraseOptions, Erasure, ForgetUserOptions, LabelErasure, Statehouse } from "statehouse-client";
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

/**
 * Erases the event sessions with the label `user`, OpenClaw's sessions with the same ids, and the user's budgets and
 * totals from all history. Needs the operator role, and cannot be undone. Repeat it after any failure.
 */
export function forgetUser(
  client: Statehouse,
  user: string,
  options: ForgetUserOptions & ForgetSessionOptions,
): Promise<LabelErasure> {
  const { erasures } = client.with({ namespace: options.namespace ?? NAMESPACE });
  const runsNamespace = options.runsNamespace ?? client.erasures.namespace;
  return erasures.forgetUser(user, { ...options, runsNamespace }, (id) => [{ agent: agentOf(id), all: true }]);
}
