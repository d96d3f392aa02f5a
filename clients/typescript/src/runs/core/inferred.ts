/** Infers runs from their steps, for bindings that open no run scope. */

import { dropOldest } from "../common/context.js";
import { endsInUserMessage } from "../common/messages.js";
import { GuardError } from "../guards/guard.js";
import type { RunInput } from "./ownership.js";
import { DROPPED, inBackground, Run } from "./run.js";
import { findRun, isResuming } from "./scope.js";
import type { Settings } from "./settings.js";

const SESSIONS_MAX = 1024;

/** By recorder and session, the latest inferred run. */
const latest = new WeakMap<Settings, Map<string, Run>>();

/** Returns the run of a step. `input` is given for a model request. */
export function runOfStep(settings: Settings, session: string, input?: RunInput): Run {
  const found = findRun(settings, session);
  if (found instanceof Run) {
    return found;
  }
  // The steps of a waiting invocation could not be told from those of the running one.
  if (settings.onMessage === "queue" || settings.onMessage === "interrupt") {
    const remedy = "make the call inside a function from house.entry";
    throw new GuardError(`the framework does not report the end of this call, so onMessage cannot apply; ${remedy}`);
  }
  const runs = latest.get(settings) ?? new Map<string, Run>();
  const last = runs.get(session);
  const isNewTurn = endsInUserMessage(input);
  if (last !== undefined && !isNewTurn && last.suspended === undefined && (last.isBusy || last.ownership.isOwned)) {
    return last;
  }
  if (last !== undefined && !last.isBusy) {
    inBackground(last.suspend(DROPPED));
  }
  const declared = { ...found.declared, takesTurns: false };
  const run = new Run(settings, session, {
    ...found,
    declared,
    isResuming: isResuming(),
    isInferred: true,
    mayBeDropped: true,
  });
  if (last?.suspended === "paused" && input === undefined && !run.invocation.isResuming) {
    // The next call of the same plan must not complete the run that its sibling has paused.
    run.pauses = last.pauses;
  }
  runs.delete(session);
  dropOldest(runs.set(session, run), SESSIONS_MAX);
  latest.set(settings, runs);
  return run;
}

/** Releases an inferred run after an outermost step that was its last, or that left a pause open. */
export async function afterStep(run: Run, ending?: { readonly error?: unknown }): Promise<void> {
  if (run.invocation.isInferred && !run.isBusy && (ending !== undefined || run.pauses.all.length > 0)) {
    await run.suspend(ending ?? {});
  }
}
