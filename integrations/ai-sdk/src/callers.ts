/** Finds the recorded SDK call whose callback, such as `prepareStep`, is running. No run scope encloses those. */

import { AsyncLocalStorage } from "node:async_hooks";
import { tracingChannel } from "node:diagnostics_channel";
import type { ToolSet } from "ai";
import type { AsideCall, ModelRequest } from "statehouse-client/internal";
import { sharedState } from "statehouse-client/internal";

/** Starts a call outside the main loop of a wrapped agent. */
export type StartAside = (request: ModelRequest) => AsideCall;

interface SdkCall {
  readonly id: string;
  readonly outer: SdkCall | undefined;
  /** Set from when the call is known to be recorded until it ends. */
  startAside: StartAside | undefined;
}

const current = sharedState("ai-sdk/current", () => new AsyncLocalStorage<SdkCall | undefined>());
const byExecute = sharedState("ai-sdk/byExecute", () => new WeakMap<object, StartAside>());
/** Node collects a channel to which nothing refers. */
const channel = tracingChannel<object, SdkCall | undefined>("ai:telemetry");

/** Makes the SDK carry each call's identity into its callbacks. */
export function followCallbacks(): void {
  channel.start.bindStore(current, (message) => {
    const { type, event } = message as { type: string; event: { callId: string; tools?: ToolSet } };
    if (type !== "generateText" && type !== "streamText") {
      return current.getStore();
    }
    const [startAside] = Object.values(event.tools ?? {}).flatMap((tool) => byExecute.get(tool?.execute ?? Object) ?? []);
    return { id: event.callId, outer: current.getStore(), startAside };
  });
}

/** Notes that an SDK call with this tool is recorded. That is known before its first model call. */
export function markTool(execute: object, startAside: StartAside): void {
  byExecute.set(execute, startAside);
}

/** Notes that the running SDK call is recorded, or with undefined that it has ended. */
export function markCall(id: string | undefined, startAside: StartAside | undefined): void {
  const call = current.getStore();
  if (call !== undefined && call.id === id) {
    call.startAside = startAside;
  }
}

/** Returns the function of the nearest recorded SDK call, other than `except`. */
export function recordedCaller(except?: string): StartAside | undefined {
  let call = current.getStore();
  while (call !== undefined && (call.id === except || call.startAside === undefined)) {
    call = call.outer;
  }
  return call?.startAside;
}
