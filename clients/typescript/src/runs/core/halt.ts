/** Stops an attempt at a step boundary: for a hand-back, a cancellation, a stop, a hold on its model calls, or an outage. */

import { pause } from "../../calls.js";
import { RunStopped } from "../common/run-info.js";

/** A parallel tool may be waiting for the step that has stopped. */
const WAIT_MS_MAX = 60_000;
const POLL_MS = 10;

/** A step in progress. A tool call has the key by which the steps inside it know it. */
export interface Step {
  readonly key?: string;
  readonly call?: { readonly isFunction?: boolean | undefined };
}

/** A tool call that encloses a step. */
export interface Enclosing {
  readonly key: string;
  readonly run: { readonly halt: Halt };
  readonly isGuarded: boolean;
  readonly isOver?: boolean;
  violation?: Error;
}

/** Once `error` is set, every further step throws it, so a framework cannot retry or fall back around it. */
export class Halt {
  private reason: Error | undefined;
  readonly steps = new Set<Step>();
  /** Called just before a step throws the error. */
  readonly listeners = new Set<((error: Error) => void) | undefined>();
  /** The keys of the tool calls that enclose a stopped step. */
  private readonly stopped = new Set<string | undefined>();
  private readonly stopping = new AbortController();

  get error(): Error | undefined {
    return this.reason;
  }

  /** Aborts with `RunStopped` when the run is stopped. */
  get stopSignal(): AbortSignal {
    return this.stopping.signal;
  }

  /** Halts the attempt unless it has been halted, and returns the error that its steps throw. */
  set(error: Error): Error {
    this.reason ??= error;
    return this.reason;
  }

  /** Halts the attempt, and also aborts its model calls. Only the first stop counts. */
  stop(error: Error): void {
    if (!this.stopSignal.aborted) {
      this.reason = error;
      this.stopping.abort(error);
    }
  }

  /** Returns whether a guarded call of this run encloses a step. A stop spares it, or the call's outcome would be unknown. */
  isInGuardedCall(enclosing: readonly Enclosing[]): boolean {
    return enclosing.some(({ run, isGuarded, isOver }) => run.halt === this && isGuarded && !isOver);
  }

  /** Throws the error that a rerun has given a step. A recorded stop halts the attempt, like a real one. */
  raiseRecorded(error: unknown, enclosing: readonly Enclosing[]): Promise<never> {
    if (!(error instanceof RunStopped)) {
      return Promise.reject(error);
    }
    this.stop(error);
    return this.raise(this.error, enclosing);
  }

  /** Waits for the steps in progress, apart from those that enclose a stopped one. */
  settled(): Promise<void> {
    return this.untilNone(({ key }) => !this.stopped.has(key));
  }

  /** Waits for the guarded functions in progress. */
  functionsEnded(): Promise<void> {
    return this.untilNone(({ call }) => call?.isFunction === true);
  }

  /** Throws a step's error. The halt's own waits for the parallel steps, since the framework would abort them. */
  async raise(error: unknown, enclosing: readonly Enclosing[]): Promise<never> {
    if (this.error === undefined || error !== this.error) {
      throw error;
    }
    for (const tool of enclosing.filter(({ run }) => run.halt === this)) {
      tool.violation ??= this.error;
      this.stopped.add(tool.key);
    }
    await this.settled();
    for (const listener of this.listeners) {
      listener?.(this.error);
    }
    throw error;
  }

  private async untilNone(isAwaited: (step: Step) => boolean): Promise<void> {
    const deadline = performance.now() + WAIT_MS_MAX;
    while ([...this.steps].some(isAwaited) && performance.now() < deadline) {
      await pause(POLL_MS);
    }
  }
}
