/** One attempt of a serve loop at one run. */

import type { Json } from "../../json.js";
import { errorText } from "../common/messages.js";
import { RunHandedBack, type RunInfo, RunLost } from "../common/run-info.js";
import { warn } from "../common/warn.js";
import { type Exemptions, restoredSettings } from "../core/request-settings.js";
import { type Ending, Run } from "../core/run.js";
import { resuming, servedRun } from "../core/scope.js";
import type { Settings } from "../core/settings.js";
import { type Origin, originOf } from "../events/origin.js";
import { isNoResult, type Pause, RunPaused } from "../guards/guard.js";

/** The callbacks of `serve`, which may be async. After `prepare`, exactly one of the last three is called. */
export interface ServeCallbacks<Prepared, Result, Chunk> {
  /** Returns further arguments for the framework's call. It shares its async context with the tools and the callbacks. */
  prepare?: ((run: RunInfo) => PromiseLike<Prepared | undefined> | Prepared | undefined) | undefined;
  /** Makes the attempt stream. A later attempt may repeat chunks. */
  onChunk?: ((run: RunInfo, chunk: Chunk) => unknown) | undefined;
  /** Called before the run is released, and so at least once. If it throws, the run fails and can be retried. */
  onResult?: ((run: RunInfo, result: Result) => unknown) | undefined;
  /** `pauses` is empty if the application's own interrupt stopped the run. */
  onPause?: ((run: RunInfo, pauses: readonly Pause[]) => unknown) | undefined;
  /** Also gets `RunHandedBack`, `RunCancelled`, `RunStopped` and `RunLost`. By default, any other error becomes a process warning. */
  onError?: ((run: RunInfo, error: unknown) => unknown) | undefined;
}

/** For bindings: a run that `serve` has acquired. */
export interface Served<Prepared, Chunk> {
  readonly run: RunInfo;
  readonly origin: Origin | undefined;
  readonly prepared: Prepared | undefined;
  /** Returns the settings with which the run began. Throws `RunNotRestorable` if one was lost and is not among `supplied`. */
  settings(supplied?: readonly string[]): Record<string, Json>;
  /** @internal Returns the settings of the request, overridden by `prepared`. Throws `RunNotRestorable` if one is missing. */
  restore(prepared: Readonly<Record<string, unknown>>, exemptions?: Exemptions): Readonly<Record<string, unknown>>;
  /** Set if the attempt must stream. It never throws. */
  readonly emit: ((chunk: Chunk) => Promise<void>) | undefined;
}

/** For bindings: calls the framework, and waits until its invocation has ended. */
export type Resume<Prepared, Result, Chunk> = (served: Served<Prepared, Chunk>) => Promise<Result>;

/** For bindings: continues the runs of a recorder's agent that began under `name`, or else those that have no name. */
export interface EntryPoint {
  /** @internal */
  readonly settings: Settings;
  readonly name: string | undefined;
  // biome-ignore lint/suspicious/noExplicitAny: one loop serves the entry points of several frameworks
  readonly resume: Resume<any, unknown, any>;
}

/** Acquires a run, resumes it, reports the outcome and releases it. */
export class ServedAttempt<Prepared, Result, Chunk> {
  readonly run: Run;

  constructor(
    private readonly entry: EntryPoint,
    offer: { readonly session_id: string; readonly id: string },
    private readonly callbacks: ServeCallbacks<Prepared, Result, Chunk>,
  ) {
    const invocation = { runId: offer.id, isResuming: true, isServed: true, declared: { entry: entry.name } };
    this.run = new Run(entry.settings, offer.session_id, invocation);
  }

  /** Returns false if another worker was first. */
  async acquire(): Promise<boolean> {
    try {
      await this.run.acquire("resume", true);
      return true;
    } catch (error) {
      await this.run.handBack();
      return error instanceof RunLost ? false : Promise.reject(error);
    }
  }

  async execute(): Promise<void> {
    // An `enterWith` in `prepare` must not reach the caller.
    await undefined;
    const { run } = this;
    const { info } = run.ownership;
    const { prepare, onResult, onPause, onError = this.logError } = this.callbacks;
    let result: Result | undefined;
    let ending: Ending;
    try {
      result = await this.invoke(await prepare?.(info));
      ending = run.reported;
    } catch (error) {
      ending = { error };
    }
    if (run.statusOf(ending) === "completed") {
      try {
        await onResult?.(info, result as Result);
      } catch (error) {
        this.log("onResult", error);
        ending = { error };
      }
      return run.end(ending);
    }
    await run.end(ending).catch((error: unknown) => this.log("the release", error));
    const halt = run.halt.error;
    const pauses = [...run.pauses.all, ...(halt instanceof RunPaused ? [halt.pause] : [])];
    await (run.state.ended === "paused" && !(ending.error instanceof RunLost)
      ? this.notify("onPause", () => onPause?.(info, pauses))
      : this.notify("onError", () => onError(info, halt ?? ending.error)));
  }

  log(what: string, error: unknown): void {
    const { id, sessionId, settings } = this.run;
    warn(`${what} failed for run ${id} of session ${sessionId}: ${settings.masked(errorText(error))}`);
  }

  private readonly logError = (_run: RunInfo, error: unknown): void => {
    const isDecided = isNoResult(error) && this.run.state.ended === "completed";
    if (!(isDecided || error instanceof RunLost)) {
      this.log("an attempt", error);
    }
  };

  private async invoke(prepared: Prepared | undefined): Promise<Result> {
    const { run } = this;
    const { info } = run.ownership;
    const { onChunk } = this.callbacks;
    if (run.halt.error instanceof RunHandedBack) {
      throw run.halt.error;
    }
    const journal = run.settings.journals.get(run.sessionId);
    await journal.locked(async () => journal.isLoaded || journal.catchUp(true));
    const emit = onChunk && ((chunk: Chunk) => this.notify("onChunk", () => onChunk(info, chunk)));
    const { stored, requested, origin } = run.ownership;
    const served: Served<Prepared, Chunk> = {
      run: info,
      origin: originOf(journal.log, run.id) ?? origin,
      prepared,
      settings: (parts = []) => restoredSettings(info, stored, {}, { parts }) as Record<string, Json>,
      restore: (given, { parts = [], optional } = {}) =>
        restoredSettings(info, requested, given, { parts, optional: run.settings.isLenient ? optional : undefined }),
      emit,
    };
    const result = await servedRun.run(run, () => resuming(() => this.entry.resume(served)));
    if (!run.settings.isLenient) {
      // The process may exit after the result, which would lose a call that the code has not awaited.
      await run.halt.functionsEnded();
    }
    // The last response is not fenced.
    await run.ownership.requireDeliverable(run.statusOf(run.reported) === "completed");
    return result as Result;
  }

  private async notify(name: string, callback: () => unknown): Promise<void> {
    try {
      await callback();
    } catch (error) {
      this.log(name, error);
    }
  }
}
