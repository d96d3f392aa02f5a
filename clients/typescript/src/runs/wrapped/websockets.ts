/** Refuses the WebSockets of OpenAI's client, which reach a model without its HTTP requests. */

import { isInsideModelCall } from "../core/model-abort.js";
import { GuardError } from "../guards/guard.js";
import { refusal } from "./endpoints.js";

/** From this version on, every WebSocket class calls `_buildWebSocketHeaders`. They have no public method in common. */
const [MAJOR_MIN, MINOR_MIN] = [7, 60];

/** The methods of OpenAI's client that its WebSocket classes call, and that name its version. */
export interface SocketMethods {
  _buildWebSocketHeaders(...args: unknown[]): unknown;
  getUserAgent?(): string;
}

/** Returns further overrides for a client whose WebSockets could escape, or throws. */
export type OnOldClient = (problem: string, client: object) => object;

/** Returns the overrides for a client. By default, a version whose WebSockets could escape throws `GuardError`. */
export function refusingSockets(client: SocketMethods, onOld: OnOldClient = refuseClient): Partial<SocketMethods> {
  const inherited = (): SocketMethods => Object.getPrototypeOf(client);
  const overrides: Partial<SocketMethods> = {
    _buildWebSocketHeaders(...args) {
      refuseSocket();
      return inherited()._buildWebSocketHeaders.apply(client, args);
    },
  };
  const [version = "of an unknown version", major, minor] = /(\d+)\.(\d+)\S*$/.exec(client.getUserAgent?.() ?? "") ?? [];
  const isOld = Number(major) < MAJOR_MIN || (Number(major) === MAJOR_MIN && Number(minor) < MINOR_MIN);
  if (!isOld && typeof inherited()._buildWebSocketHeaders === "function") {
    return overrides;
  }
  const problem =
    `openai ${version} is not supported, since its WebSockets can escape the budgets; ` +
    `wrap needs openai ${MAJOR_MIN}.${MINOR_MIN} or later`;
  return { ...overrides, ...onOld(problem, client) };
}

/** Throws `GuardError`, unless a binding is recording the call. */
export function refuseSocket(): void {
  if (!isInsideModelCall()) {
    throw refusal("a WebSocket connection");
  }
}

function refuseClient(problem: string): never {
  throw new GuardError(problem);
}
