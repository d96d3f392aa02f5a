/** Declares the entry points of an agent, and reads and controls its runs from any process. */

import type { CallOptions, Calls } from "../calls.js";
import { type Hold, holdOf, type RunInfo, type RunStatus, runInfo } from "./common/run-info.js";
import { type CancelledRun, callInFlight, type PlacedHold, placedHold, type StopOptions } from "./core/control.js";
import { type FollowOptions, followRun, type RunUpdate } from "./core/follow.js";
import { listRuns } from "./core/listing.js";
import type { Settings } from "./core/settings.js";
import { type Entry, type EntryCallOptions, EntryFunction, type EntryOptions } from "./declared/entry-function.js";
import type { GuardedFunction } from "./declared/guarded-function.js";
import { readersOf, type Source, sourcesOf } from "./events/sources.js";
import { Registry } from "./serving/registry.js";

/** The methods that `House` and `Recorder` share. */
export class Operations {
  constructor(
    /** @internal */
    protected readonly settings: Settings,
    /** @internal */
    protected readonly registry = new Registry(settings),
  ) {}

  /**
   * Returns a function whose every call is a run. If the run pauses, the call rejects with `RunPaused`.
   *
   * `serve` continues the run by calling `run` again with its stored arguments, or with `args` from `prepare`. Guarded
   * functions and recorded models then return their earlier results, and other code runs again.
   */
  entry<Arguments extends unknown[], Result>(
    name: string,
    run: (...args: Arguments) => Result,
    options: EntryOptions<Arguments> = {},
  ): Entry<Arguments, Awaited<Result>> {
    const entry = new EntryFunction(this.settings, name, run, options, (task) => this.aroundEntry(task));
    const withOptions = (given: EntryCallOptions) => {
      return (...args: Arguments) => entry.call(args, given) as Promise<Awaited<Result>>;
    };
    const declared = Object.assign(withOptions({}), { withOptions });
    this.registry.add({ settings: this.settings, name, resume: (served) => entry.resume(served) }, declared);
    return declared;
  }

  /** Awaits the release of ended runs and stores what an outage has buffered, or throws. Call it before the process exits. */
  async flush(): Promise<void> {
    return this.settings.journals.flush();
  }

  /** Yields a run's events and changes of status until it ends, whichever worker executes it. */
  follow(sessionId: string, runId: string, o: FollowOptions = {}): AsyncGenerator<RunUpdate, void, undefined> {
    return followRun(this.#calls, sessionId, runId, o);
  }

  /** Returns the runs of a session, oldest first, or without a session this agent's unfinished runs. */
  async runs(sessionId?: string, o: { status?: RunStatus | undefined } & CallOptions = {}): Promise<RunInfo[]> {
    const status = o.status === "queued" ? "paused" : o.status;
    const filter = { session_id: sessionId, agent: sessionId === undefined ? this.settings.agent : undefined, status };
    return (await listRuns(this.#calls, filter, o)).filter((run) => run.status === (o.status ?? run.status));
  }

  /** Ends a run and withdraws its approvals. Its worker throws `RunCancelled` at its next model call or guarded call. */
  async cancel(sessionId: string, runId: string, { reason, by, signal }: StopOptions = {}): Promise<CancelledRun> {
    const done = await this.#calls.write("runs.cancel", { session_id: sessionId, id: runId, reason, by }, { signal });
    return { run: runInfo(done.run), commitTs: done.commit_ts ?? undefined, inFlight: done.in_flight.map(callInFlight) };
  }

  /**
   * Ends a session's unfinished and queued runs, and returns them. Their callers get `RunStopped`.
   *
   * Their model calls are aborted on whichever worker has them, and their guarded calls in flight finish.
   */
  async stop(sessionId: string, { reason, by, signal }: StopOptions = {}): Promise<RunInfo[]> {
    return (await this.#calls.write("runs.stop", { session_id: sessionId, reason, by }, { signal })).runs.map(runInfo);
  }

  /** Makes a parked, abandoned or failed run ready for `serve`. */
  async retry(sessionId: string, runId: string, o: CallOptions = {}): Promise<RunInfo> {
    return runInfo(await this.#calls.write("runs.retry", { session_id: sessionId, id: runId }, o));
  }

  /** Pauses the runs in `agent:NAME`, `tool:NAME` or `label:NAME=VALUE` until `lift`. It needs the operator role. */
  async hold(scope: string, { reason, by, signal }: StopOptions = {}): Promise<PlacedHold> {
    return placedHold(await this.#calls.write("holds.set", { scope, reason, by }, { signal }));
  }

  /** Lifts a hold, which makes its runs ready. Returns false if the scope had none. */
  async lift(scope: string, o: CallOptions = {}): Promise<boolean> {
    return (await this.#calls.write("holds.lift", { scope }, o)).lifted;
  }

  /** Returns the holds of the namespace. */
  async holds(o: CallOptions = {}): Promise<Hold[]> {
    return (await this.#calls.read("holds.list", {}, o)).holds.map(holdOf);
  }

  /** Returns what the conversation had read when it planned a tool call, and what the tool read; newest first. */
  async explain(sessionId: string, callId: string): Promise<Source[]> {
    return sourcesOf(this.settings.client, sessionId, callId);
  }

  /** Returns the ids of the sessions that read a version of a key, or any of its versions. */
  async affected(value: Pick<Source, "namespace" | "agent" | "key"> & { version?: number | undefined }): Promise<string[]> {
    return readersOf(this.settings.client, value);
  }

  /** For bindings: runs the body of an entry function, whose model calls only the framework's patches can see. */
  protected aroundEntry(task: () => unknown): unknown {
    return task();
  }

  /** @internal Notes a guarded function, and lets `serve` execute its approved calls if its guard says so. */
  protected addFunction(guarded: GuardedFunction, target: object): void {
    if (guarded.isServed) {
      this.registry.add({ settings: this.settings, name: guarded.entry, resume: (served) => guarded.resume(served) }, target);
    }
    this.settings.hasGuards = true;
  }

  get #calls(): Calls {
    return this.settings.journals.calls;
  }
}
