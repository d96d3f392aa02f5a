/** Infers runs from their steps, for bindings that open no run scope. */

import { endsInUserMessage } from "../common/messages.js";
import { dropOldest } from "../common/values.js";
import type { RunInput } from "../core/ownership.js";
import { DROPPED, type Ending, inBackground, Run } from "../core/run.js";
import { type ScopeOptions as CoreOptions, RunScope as CoreScope, findRun, isResuming, startingScope } from "../core/scope.js";
import type { Settings } from "../core/settings.js";
import { GuardError } from "../guards/guard.js";

/** Options of a run scope. */
export interface ScopeOptions extends CoreOptions {
  /** Set if the binding cannot see the end at all. The scope then only passes its options to an inferred run. */
  readonly isInferred?: boolean | undefined;
}

/** For bindings: one invocation of an agent. Its first step starts or acquires a run, and `end` releases it. */
export class RunScope extends CoreScope {
  constructor(override readonly options: ScopeOptions = {}) {
    super(options);
  }

  /** @internal */
  override get mayOwn(): boolean {
    return !this.options.isInferred;
  }
}

/** A run that no scope encloses, so that its steps must show where it ends. */
class InferredRun extends Run {
  /** Releases the run after an outermost step that was its last, or that left a pause open. */
  override async afterStep(ending?: Ending): Promise<void> {
    if (!this.isBusy && (ending !== undefined || this.pauses.all.length > 0)) {
      await this.suspend(ending ?? {});
    }
  }
}

const SESSIONS_MAX = 1024;

/** By recorder and session, the latest inferred run. */
const latest = new WeakMap<Settings, Map<string, Run>>();

/** Returns the run of a step, which is inferred unless an invocation encloses it. `input` is given for a model request. */
export function inferredRun(settings: Settings, session: string, input?: RunInput): Run {
  const scope = startingScope();
  const found = findRun(settings, session, scope?.mayOwn === false ? scope.options : {});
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
  if (last !== undefined && !isNewTurn && last.state.suspended === undefined && (last.isBusy || last.state.isOwned)) {
    return last;
  }
  if (last !== undefined && !last.isBusy) {
    inBackground(last.suspend(DROPPED));
  }
  const declared = { ...found.declared, takesTurns: false };
  const run = new InferredRun(settings, session, { ...found, declared, isResuming: isResuming(), mayBeDropped: true });
  if (last?.state.suspended === "paused" && input === undefined && !run.invocation.isResuming) {
    // The next call of the same plan must not complete the run that its sibling has paused.
    run.pauses = last.pauses;
  }
  runs.delete(session);
  dropOldest(runs.set(session, run), SESSIONS_MAX);
  latest.set(settings, runs);
  return run;
}
