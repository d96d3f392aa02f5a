/** The session of the calling code, and what it has read. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { ReadPlace } from "../../ambient.js";
import { hooks } from "../../calls.js";
import { sharedState } from "../../copies.js";
import type { Entry } from "../../values.js";
import { dropOldest } from "../common/values.js";
import type { Reads } from "../events/events.js";
import { isRerun } from "./active-rerun.js";
import { currentTool, startingTools } from "./frames.js";

const WAITING_SESSIONS_MAX = 1024;
const WAITING_READS_MAX = 10_000;
const TOOL_COMMITS_MAX = 32;

export const namedSession = sharedState("context/namedSession", () => new AsyncLocalStorage<string | undefined>());

const locators = sharedState("context/locators", () => new Set<() => string | undefined>());
/** The reads outside tools, by session, until its next model request. */
const waiting = sharedState("context/waiting", () => new Map<string, Reads>());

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
export function observeReads(): void {
  hooks.committed = (id: string): void => {
    const commits = startingTools()[0]?.commits;
    if (commits !== undefined && commits.length < TOOL_COMMITS_MAX) {
      commits.push(id);
    }
  };
  hooks.observe = (place: ReadPlace, agent: string, entries: readonly Entry<unknown>[]): void => {
    const session = isRerun() ? undefined : currentSession();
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
