/** The ambient state of a run: the running tool, the session, and what they have read. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { ReadPlace } from "../../ambient.js";
import { hooks } from "../../calls.js";
import { sharedState } from "../../copies.js";
import type { Entry } from "../../values.js";

/** A key version that a step read, and the snapshot from which it first read it. */
export interface KeyRead extends ReadPlace {
  readonly agent: string;
  readonly key: string;
  readonly version: number;
  readonly readTs: number;
}

/** Distinct reads in the order of reading. */
export type Reads = Map<string, KeyRead>;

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

/** A tool while it runs. */
export interface RunningTool {
  readonly key: string;
  readonly info: CallInfo;
  /** Set once its code has called `currentCall`. */
  isInfoRead?: boolean;
  readonly reads: Reads;
  /** The ids of its transactions. */
  readonly commits?: string[];
  /** Returns whether its run has completed, so that a task which it started is no longer part of it. */
  isLeft(): boolean;
}

const WAITING_SESSIONS_MAX = 1024;
const WAITING_READS_MAX = 10_000;
const TOOL_COMMITS_MAX = 32;

export const runningTool = sharedState("context/runningTool", () => new AsyncLocalStorage<RunningTool | undefined>());
export const namedSession = sharedState("context/namedSession", () => new AsyncLocalStorage<string | undefined>());

const locators = sharedState("context/locators", () => new Set<() => string | undefined>());
/** The reads outside tools, by session, until its next model request. */
const waiting = sharedState("context/waiting", () => new Map<string, Reads>());

/** Returns the current tool call. Throws if it is called outside a tool or a `reconcile` function. */
export function currentCall(): CallInfo {
  const tool = runningTool.getStore();
  if (tool === undefined) {
    throw new Error("currentCall() is available only inside a guarded function or a tool of a recorded agent");
  }
  tool.isInfoRead = true;
  return tool.info;
}

/** Returns the tool that the calling code is part of. */
export function currentTool(): RunningTool | undefined {
  const tool = runningTool.getStore();
  return tool?.isLeft() ? undefined : tool;
}

/** For bindings: returns the session of the tool that the calling code is part of. */
export function toolSession(): string | undefined {
  return currentTool()?.info.sessionId;
}

/** For bindings: returns the session of the calling code. A subagent inside a tool records into that tool's session. */
export function currentSession(): string | undefined {
  return toolSession() ?? [...locators].map((locate) => locate()).find(Boolean) ?? namedSession.getStore();
}

/** For bindings: registers a function that returns the session of the calling code, or undefined outside a run. */
export function locateSessionWith(locate: () => string | undefined): void {
  locators.add(locate);
}

/** Removes and returns the reads that a session made outside its tools. */
export function takeWaiting(session: string): Reads {
  const reads = waiting.get(session) ?? new Map();
  waiting.delete(session);
  return reads;
}

/** Starts recording the client's reads and commits. */
export function observeReads(isSuspended: () => boolean): void {
  hooks.committed = (id: string): void => {
    const commits = runningTool.getStore()?.commits;
    if (commits !== undefined && commits.length < TOOL_COMMITS_MAX) {
      commits.push(id);
    }
  };
  hooks.observe = (place: ReadPlace, agent: string, entries: readonly Entry<unknown>[]): void => {
    const session = isSuspended() ? undefined : currentSession();
    if (session === undefined) {
      return;
    }
    const tool = currentTool();
    const reads = tool?.reads ?? waitingOf(session);
    for (const { key, version, readTs } of entries) {
      const name = JSON.stringify([place.namespace, place.timelineNumber, agent, key, version]);
      // A graph that never calls a recorded model would otherwise collect reads without end.
      if (!reads.has(name) && (tool !== undefined || reads.size < WAITING_READS_MAX)) {
        reads.set(name, { ...place, agent, key, version, readTs });
      }
    }
  };
}

function waitingOf(session: string): Reads {
  const reads = takeWaiting(session);
  waiting.set(session, reads);
  dropOldest(waiting, WAITING_SESSIONS_MAX);
  return reads;
}

/** Removes the oldest entry of a map that has exceeded its size. */
export function dropOldest(map: Map<string, unknown>, sizeMax: number): void {
  const [oldest] = map.keys();
  if (oldest !== undefined && map.size > sizeMax) {
    map.delete(oldest);
  }
}
