/** The tool calls that enclose the calling code. */

import { AsyncLocalStorage } from "node:async_hooks";
import { sharedState } from "../../copies.js";
import type { Lane, Reads } from "../events/events.js";
import type { Run } from "./run.js";
import type { Settings } from "./settings.js";

/** Identifies the running tool call. */
export interface CallInfo {
  readonly sessionId: string;
  readonly callId: string;
  readonly tool: string;
  /**
   * A key shared by all attempts at this effect with these arguments, until one ends in a safe error. Pass it to providers that
   * deduplicate requests.
   */
  readonly idempotencyKey: string;
}

/** A tool call while its tool runs. */
export interface Frame {
  readonly key: string;
  readonly name: string;
  readonly lane: Lane;
  readonly run: Run;
  readonly settings: Settings;
  readonly info: CallInfo;
  /** Set once its code has called `currentCall`. */
  isInfoRead?: boolean;
  readonly reads: Reads;
  /** The ids of its transactions. */
  readonly commits: string[];
  /** The response that planned the call, or else an enclosing one. */
  readonly plan: string | undefined;
  readonly isGuarded: boolean;
  /** The model's id for the call, and the response that has it. */
  readonly planned: { readonly id: string; readonly plan: string | undefined };
  /** The object that the framework has passed to the tool's function, until a guarded function joins the call. */
  input?: unknown;
  /** The ledger key of the guarded function that has joined the call. */
  ledger?: string | undefined;
  /** The guarded functions that are running inside the call. Its own claim lasts until they have ended. */
  readonly functions: Set<Promise<unknown>>;
  /** The calls of guarded functions with its own name, which may share its claim. */
  readonly sharers: Sharer[];
  /** The guarded functions that have succeeded inside it, each with its masked arguments. */
  readonly succeeded: Set<string>;
  /** Set if a guarded tool or the whole run was stopped inside this one. */
  violation?: Error;
  /** The error with which another guard of the same call has reported that the tool had no unrecorded effect. */
  harmless?: { readonly error: unknown };
  /** The latest refusal of a guarded function inside it. */
  refusal?: Error;
  /** The executions under its claim that may have had an effect. The claim is then never released as failed. */
  sharedEffects: number;
  /** Set once the tool has ended. A task that it started may still have it in its context. */
  isOver?: boolean;
}

/** The equal calls of one function under a claim. */
export interface Sharer {
  readonly origin: object;
  readonly id: string;
  /** The server lets one token execute under a claim. */
  readonly token: string;
  /** Set while a call runs, and from when one may have had the effect. */
  result?: Promise<unknown> | undefined;
}

export const frames = sharedState("frames/frames", () => new AsyncLocalStorage<readonly Frame[]>());

/** Returns the current tool call. Throws if it is called outside a tool or a `reconcile` function. */
export function currentCall(): CallInfo {
  const [tool] = startingTools();
  if (tool === undefined) {
    throw new Error("currentCall() is available only inside a guarded function or a tool of a recorded agent");
  }
  tool.isInfoRead = true;
  return tool.info;
}

/** Returns the tool that has started the calling code, unless its run has completed. */
export function currentTool(): Frame | undefined {
  const [tool] = startingTools();
  return tool && !isLeft(tool) ? tool : undefined;
}

/** Returns the tool calls that the calling code is part of, innermost first. */
export function enclosingTools(): readonly Frame[] {
  return startingTools().filter((tool) => !isLeft(tool));
}

/** Returns the tool calls from which the calling code was started, even if their run has completed. Their guards still apply. */
export function startingTools(): readonly Frame[] {
  return frames.getStore() ?? [];
}

/** Only a guarded tool that is still executing outlives its run. */
export function isLeft({ run, isOver, isGuarded }: Frame): boolean {
  return (run.state.ended ?? run.state.suspended) === "completed" && (isOver === true || !isGuarded);
}

/** Returns the lane of the calling code. */
export function currentLane({ journals }: Settings, branch: string | undefined): Lane {
  return { agent: journals.agent, parent: currentTool()?.key, branch };
}
