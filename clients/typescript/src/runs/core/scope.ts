/** Ties the steps of an invocation to their run. */

import { AsyncLocalStorage } from "node:async_hooks";
import { sharedState } from "../../copies.js";
import type { RunInfo } from "../common/run-info.js";
import { GuardError, type Pause } from "../guards/guard.js";
import { currentRerun, refuseOutsideRerun } from "./active-rerun.js";
import { namedSession } from "./context.js";
import { Dialog } from "./dialog.js";
import { enclosingTools, type Frame, frames, isLeft, startingTools } from "./frames.js";
import type { Outbox } from "./outbox.js";
import type { OwnershipOptions } from "./ownership.js";
import { type Ending, type Invocation, Run } from "./run.js";
import { isSameStore, type Settings } from "./settings.js";

/** Options of a run scope. */
export interface ScopeOptions extends OwnershipOptions {
  /** The session, if it is known before the first step. */
  readonly session?: string | undefined;
  /**
   * Whether the framework continues by itself, from a checkpoint or a saved state. If undefined, it does unless its first
   * step is a model request that ends in a user message.
   */
  readonly isContinuation?: boolean | undefined;
  /** Set if `end` may never be called. A run without a step for one lease period is then released as failed. */
  readonly mayBeDropped?: boolean | undefined;
  /** Called when the scope gets a run of its own. */
  readonly onRun?: (() => void) | undefined;
  /** Throws the framework's interrupt for a guarded function that is called outside tools. Default: `RunPaused`. */
  readonly onPause?: ((pause: Pause) => void) | undefined;
  /** Gets, when a guarded function is called, the promise that resolves once it has started or the call has ended. */
  readonly onCall?: ((decided: Promise<void>) => void) | undefined;
  /** @internal Resolves once the framework has stored the state that led to a guarded call. */
  readonly beforeClaim?: (() => Promise<void> | undefined) | undefined;
  /** Called before a step throws a hand-back, a cancellation or a hold, for a framework that would catch that error. */
  readonly onHalt?: ((error: Error) => void) | undefined;
}

/** Set while a serve loop resumes a run. The framework's invocation adopts it. */
export const servedRun = sharedState("scope/servedRun", () => new AsyncLocalStorage<Run | undefined>());
const scopes = sharedState("scope/scopes", () => new AsyncLocalStorage<RunScope | undefined>());
/** Set inside `resuming()`: the number of tools that enclose its call. */
const resumed = sharedState("scope/resumed", () => new AsyncLocalStorage<number | undefined>());
/** Called with each new scope, in the context of its creator. */
export const scopeListeners = sharedState("scope/scopeListeners", () => new Set<(scope: RunScope) => void>());

/**
 * Marks the invocations inside `run` as continuations: each acquires its run, waiting while another worker owns it, and
 * reuses its recorded responses and results.
 */
export function resuming<T>(run: () => T): T {
  return resumed.run(startingTools().length, run);
}

/**
 * For bindings: one invocation of an agent. Its first step starts or acquires a run, and `end` releases it.
 *
 * Inside another invocation of the same session, it is a lane of that run and owns nothing. A scope without steps never
 * contacts the cluster.
 */
export class RunScope {
  /** The application's own interrupts and the result, which the binding notes here. */
  readonly dialog = new Dialog();
  private readonly parent = activeScope();
  private readonly isResuming = isResuming();
  private readonly callers = enclosingTools();
  private readonly owned: Run[] = [];
  /** The runs of enclosing invocations that this one has joined. */
  private readonly joined = new Set<Run>();
  private hasEnded = false;
  private outbox: Outbox | undefined;
  /** @internal The recorders that take part, although they may have made no step. */
  readonly recorders = new Set<Settings>();
  /** @internal The completed runs that started this invocation. */
  readonly outlived = outlivedRuns();
  /** @internal Whether the invocation is the call of an entry function. */
  isFunction = false;

  constructor(readonly options: ScopeOptions = {}) {
    refuseOutsideRerun(options.session ?? "");
    for (const listener of scopeListeners) {
      listener(this);
    }
  }

  /** The open pauses of the scope's own runs. */
  get pauses(): Pause[] {
    return this.owned.flatMap((run) => run.pauses.all);
  }

  /** The open pauses of its own runs, and of those that it is part of. */
  get enclosingPauses(): Pause[] {
    return this.runs().flatMap((run) => run.pauses.all);
  }

  /** Whether the outermost agent has given a final response, and no step has followed. */
  get isAnswered(): boolean {
    return this.owned.length > 0 && this.owned.every((run) => run.hasAnswered && !run.isBusy);
  }

  /** The hand-back, the cancellation or the hold that has ended the attempt, even if its error was caught. */
  get stop(): Error | undefined {
    return this.owned.find((run) => run.halt.error)?.halt.error;
  }

  /** Whether `end` has not been called. */
  get isActive(): boolean {
    return !this.hasEnded;
  }

  /** Runs `task`, whose model calls and tool calls become steps of this invocation. */
  enter<T>(task: () => T): T {
    return scopes.run(this, task);
  }

  /** Enters the scope, and ends it when `task` settles. */
  async run<T>(task: () => PromiseLike<T> | T): Promise<T> {
    let result: T;
    try {
      result = await this.enter(task);
    } catch (error) {
      await this.end({ error }).catch(() => undefined);
      throw error;
    }
    await this.end();
    return result;
  }

  /** Releases the run: as paused if a pause is open, and otherwise as `ending` says. Only the first call counts. */
  async end(ending: Ending = {}): Promise<void> {
    this.hasEnded = true;
    await Promise.all(this.owned.map((run) => run.report(ending)));
  }

  /** Throws `RunNotRestorable` if a resumed run is about to complete without any step, although a call of it was approved. */
  async requireApprovedCalls(): Promise<void> {
    for (const run of this.owned.filter(
      (one) => !(one.invocation.isServed || one.hasStepped) && one.statusOf({}) === "completed",
    )) {
      await (run.state.isOwned && run.ownership.requireDeliverable(true));
    }
  }

  /** Releases the run like `end`, if the invocation is probably over. Another step acquires the run again. */
  async suspend(ending: Ending = {}): Promise<void> {
    await Promise.all(this.owned.filter((run) => !run.isBusy).map((run) => run.suspend(ending)));
  }

  /** @internal Returns the run of a step, or undefined if no scope can own it. */
  runOf(settings: Settings, session: string): Run | undefined {
    const chain = this.chain();
    const isHere = (run: Run): boolean => run.sessionId === session && isSameStore(run.settings, settings);
    const inTools = this.hasEnded ? [] : enclosingTools().flatMap(({ run }) => (run.state.ended ? [] : run));
    // Work that outlives a completed invocation is not part of it.
    const known = [...this.runs(), ...inTools].find((run) => isHere(run) && run.state.ended !== "completed");
    if (known !== undefined) {
      this.joined.add(known);
      known.halt.listeners.add(this.options.onHalt);
      return known;
    }
    const open = chain.filter((scope) => !scope.hasEnded && scope.mayOwn);
    const owner = open.findLast(({ options }) => options.session === session) ?? open.find((scope) => scope === this);
    if (owner === undefined) {
      return undefined;
    }
    const run = servedIn(settings, session) ?? new Run(settings, session, owner.invocation(settings, session));
    run.halt.listeners.add(owner.options.onHalt).add(this.options.onHalt);
    run.ownership.dialog = owner.owned.length === 0 ? owner.dialog : run.ownership.dialog;
    run.ownership.outbox ??= owner.outbox;
    owner.owned.push(run);
    owner.options.onRun?.();
    return run;
  }

  /** @internal Gives the scope's runs an outbox. Returns false, and does nothing, unless the invocation is a new one. */
  useOutbox(outbox: Outbox): boolean {
    const isNew = ({ ownership, isResumed }: Run): boolean => ownership.previous === undefined && !isResumed;
    if (this.isResuming || this.options.isContinuation !== false || servedRun.getStore() || !this.owned.every(isNew)) {
      return false;
    }
    this.outbox = outbox;
    for (const run of this.owned) {
      run.ownership.outbox = outbox;
    }
    return true;
  }

  /** @internal Returns whether a run is this scope's own. */
  owns(run: Run): boolean {
    return this.owned.includes(run);
  }

  /** @internal Returns the runs of this scope and the enclosing ones, innermost first. */
  runs(): Run[] {
    return this.chain().flatMap((scope) => [...scope.owned, ...scope.joined]);
  }

  /** @internal Returns this scope and the enclosing ones, innermost first. */
  chain(): RunScope[] {
    return [this, ...(this.parent?.chain() ?? [])];
  }

  /** @internal Whether a step may begin a run in this scope. */
  get mayOwn(): boolean {
    return true;
  }

  private invocation(settings: Settings, session: string): Invocation {
    const options = inheriting(settings, session, this.options, this.callers);
    return { ...options, isResuming: this.isResuming };
  }
}

/**
 * Adds the labels of the session's completed run that has started the calling code, so that its user's budgets still
 * apply. An invocation that began as part of that run, inside one of `callers`, continues in a background run.
 */
function inheriting(settings: Settings, session: string, options: ScopeOptions, callers: readonly Frame[]): ScopeOptions {
  const tool = startingTools().find(
    (one) => isLeft(one) && one.run.sessionId === session && isSameStore(one.settings, settings),
  );
  const outlived = tool?.run.ownership.info ?? outlivedRuns().find(({ sessionId }) => sessionId === session);
  if (outlived === undefined) {
    return options;
  }
  const labels = { ...outlived.labels, ...options.labels };
  return { ...options, labels, ...(tool && callers.includes(tool) && { runId: undefined, isBackground: true }) };
}

/** Returns whether an invocation that begins here is a resumption. One that a resumed tool makes is not. */
export function isResuming(): boolean {
  return resumed.getStore() === startingTools().length;
}

/** Returns the run that a serve loop is resuming here, if it belongs to the session. */
export function servedIn(settings: Settings, session: string): Run | undefined {
  const run = servedRun.getStore();
  return run?.sessionId === session && run.state.ended !== "completed" && isSameStore(run.settings, settings) ? run : undefined;
}

/** Returns the run for a call outside the main loop of an invocation that has made no step yet. */
export function asideRun(settings: Settings, session: string, { labels, runId }: ScopeOptions = {}): Run {
  const invocation = isResuming() ? { labels, runId, isResuming: true } : { labels, isResuming: false };
  return servedIn(settings, session) ?? new Run(settings, session, invocation);
}

/** Returns the invocation from which the calling code was started, even if it has ended. */
export function startingScope(): RunScope | undefined {
  return scopes.getStore();
}

/** Returns the unfinished invocation that encloses the calling code. */
export function activeScope(): RunScope | undefined {
  const scope = scopes.getStore();
  return scope?.isActive ? scope : undefined;
}

/** Returns the unfinished runs that enclose the calling code, innermost first. */
export function enclosingRuns(): Run[] {
  const runs = [...enclosingTools().map(({ run }) => run), ...(scopes.getStore()?.runs() ?? [])];
  return runs.filter((run) => run.state.ended !== "completed");
}

/** Returns the nearest completed runs that started the calling code. */
function outlivedRuns(): RunInfo[] {
  const scope = scopes.getStore();
  const runs = scope?.runs().filter(({ state }) => state.ended === "completed") ?? [];
  return runs.length > 0 ? runs.map(({ ownership }) => ownership.info) : (scope?.outlived ?? []);
}

/** Returns the session in which a guarded function is called, or undefined outside the runs of its recorder's namespace. */
export function ambientSession(settings: Settings): string | undefined {
  const runs = enclosingRuns();
  if (runs.length > 0) {
    return runs.find((run) => isSameStore(run.settings, settings))?.sessionId;
  }
  return activeScope()
    ?.chain()
    .find(({ options }) => options.session)?.options.session;
}

/** Throws the framework's interrupt, if the enclosing invocation has one. */
export function interrupt(pause: Pause): void {
  activeScope()?.options.onPause?.(pause);
}

/** Runs a task as if no run enclosed it. */
export function outsideRuns<T>(task: () => T): T {
  const detached = (): T => scopes.run(undefined, () => resumed.run(undefined, () => namedSession.run(undefined, task)));
  return frames.run([], () => servedRun.run(undefined, detached));
}

/** Returns the run of a step. Throws `GuardError` if no invocation encloses it. */
export function runOfStep(settings: Settings, session: string): Run {
  const found = findRun(settings, session);
  if (found instanceof Run) {
    return found;
  }
  throw new GuardError(
    `no run of session ${session} is in progress; make the call inside an attached agent or an entry function`,
  );
}

/** Returns the run of a step if an invocation encloses it, and otherwise `given` with the options that it inherits. */
export function findRun(settings: Settings, session: string, given: ScopeOptions = {}): Run | ScopeOptions {
  refuseOutsideRerun(session);
  const inTool = enclosingTools().find(({ run }) => run.sessionId === session && isSameStore(run.settings, settings))?.run;
  const run =
    scopes.getStore()?.runOf(settings, session) ??
    (inTool?.state.ended === undefined ? inTool : undefined) ??
    servedIn(settings, session);
  const options = inheriting(settings, session, given, given.runId === undefined ? startingTools() : []);
  // A rerun acquires no run, so it needs no invocation.
  return run ?? (currentRerun.getStore() ? new Run(settings, session, { ...options, isResuming: false }) : options);
}

/** For bindings: returns whether the calling code is part of a recorded run. */
export function isInsideRun(): boolean {
  return enclosingRuns().length > 0;
}

/** For bindings: returns the pause that has ended a house's entry function around the calling code. A tool may finish. */
export function entryPause(): Pause | undefined {
  const runs = enclosingTools().length === 0 ? enclosingRuns() : [];
  return runs.find(({ isFunction, settings }) => isFunction && !settings.isLenient)?.pauses.all[0];
}

/** Returns the run of the calling code. Throws if it is called outside a recorded run, or before its first step. */
export function currentRun(): RunInfo {
  const run = enclosingTools()[0]?.run ?? enclosingRuns()[0] ?? startingTools()[0]?.run;
  if (run === undefined) {
    throw new Error("currentRun() is available only inside a run of a recorded agent");
  }
  return run.ownership.info;
}
