/** Finds the guard of a tool that is reached through a subagent, a nested run or another tool. */

import { type Guard, GuardError } from "../guards/guard.js";
import { currentRerun } from "./active-rerun.js";
import { enclosingTools } from "./frames.js";
import { enclosingRuns } from "./scope.js";
import type { Settings } from "./settings.js";

/** A guard, with the recorder and the session to which it belongs. */
export interface EnclosingGuard {
  readonly guard: Guard;
  readonly settings: Settings;
  readonly sessionId: string;
}

/**
 * Returns the guard that an enclosing recorder has for a tool. Inside a guarded call of that name, each implementation
 * (`tool`) may run once without passing the guard again; a second time throws `GuardError`.
 */
export function enclosingGuard(name: string, tool: object): EnclosingGuard | undefined {
  const tools = enclosingTools();
  const entered = tools.find((one) => one.name === name && one.entered !== undefined)?.entered;
  if (entered?.has(tool)) {
    throw violation(`${name} was called again inside its own guarded call; remove the retry below the guard`);
  }
  entered?.add(tool);
  return entered === undefined ? findGuard(name) : undefined;
}

/** For bindings: throws `GuardError` if an enclosing recorder guards a tool that is about to run without interception. */
export function refuseIfGuarded(name: string, remedy: string): void {
  if (hasEnclosingGuard(name)) {
    throw violation(`${name} is guarded, but was reached where its guard cannot apply; ${remedy}`);
  }
}

/** For bindings: returns whether an enclosing recorder guards a tool. */
export function hasEnclosingGuard(name: string): boolean {
  return findGuard(name) !== undefined;
}

/** For bindings: returns whether the calling code is part of a recorded run. */
export function isInsideRun(): boolean {
  return enclosingRuns().length > 0;
}

/** Returns an error that also fails the enclosing tool calls, since a subagent would show it to its model and continue. */
export function violation(message: string): GuardError {
  const error = new GuardError(message);
  for (const tool of enclosingTools()) {
    tool.violation ??= error;
  }
  return error;
}

function findGuard(name: string): EnclosingGuard | undefined {
  const recorders = [
    ...enclosingTools().map(({ settings, run }) => ({ settings, sessionId: run.sessionId })),
    ...enclosingRuns(),
  ];
  for (const { settings, sessionId } of recorders) {
    const guard = settings.guards.get(name);
    if (guard !== undefined) {
      return { guard, settings, sessionId };
    }
  }
  const [rerun, [nearest]] = [currentRerun.getStore(), recorders];
  // No recorder may see this call, and the tool would then be reported as unused.
  rerun?.permitTool(name);
  if (nearest === undefined) {
    rerun?.checkUnrecorded(name);
    return undefined;
  }
  // A rerun also withholds the tools that only its recording guards.
  return rerun?.guarded.has(name) ? { guard: {}, settings: nearest.settings, sessionId: nearest.sessionId } : undefined;
}
