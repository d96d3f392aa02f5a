/** The loop that resumes an agent's ready and abandoned runs. */

import { onAbort } from "../../aborts.js";
import { pause } from "../../calls.js";
import type { RunInfo } from "../../contract.js";
import { PermissionDenied, Unauthenticated } from "../../errors.js";
import { requireKnownOptions } from "../../options.js";
import { errorText } from "../common/messages.js";
import { warn } from "../common/warn.js";
import type { Run } from "../core/run.js";
import type { Settings } from "../core/settings.js";
import { isUnreachable } from "../events/journal.js";
import { longPoll } from "../events/protocol.js";
import { isEntry } from "./registry.js";
import { type EntryPoint, type ServeCallbacks, ServedAttempt } from "./served-attempt.js";
import { untilTerminated } from "./termination.js";

const CONCURRENCY = 8;
const GRACE_MS = 25_000;
/** The time after the grace period in which the last releases can be stored. */
const RELEASE_MS = 3000;
const BACKOFF_MS_MIN = 100;
const BACKOFF_MS_MAX = 2000;
const DRAIN_POLL_MS = 10;
const EXCLUDED_MAX = 1000;
const OFFERS_MAX = 100;
const CALLBACKS = ["prepare", "onChunk", "onResult", "onPause", "onError"] as const;
const OPTIONS = [...CALLBACKS, "once", "signal", "concurrency", "sameVersion", "graceMs"];

/** Options of `serve`. */
export interface ServeOptions<Prepared, Result, Chunk> extends ServeCallbacks<Prepared, Result, Chunk> {
  /** Whether to resolve as soon as no run needs a worker, as in a cron job or `after()`. It then rejects during an outage. */
  once?: boolean | undefined;
  /**
   * Starts the shutdown, which hands back all runs of the recorder. Default: SIGTERM or SIGINT.
   *
   * With `once`, it has no default, and only the runs that this call has taken are handed back.
   */
  signal?: AbortSignal | undefined;
  /** The maximum number of runs that the loop executes at once. Default: 8. */
  concurrency?: number | undefined;
  /** Whether to resume only the runs that were started with the recorder's `version`. */
  sameVersion?: boolean | undefined;
  /** How long the shutdown waits for the steps in flight, before it hands their runs back anyway. Default: 25,000. */
  graceMs?: number | undefined;
}

interface Offer {
  readonly session_id: string;
  readonly id: string;
}

/** Returns the entry points to serve, to which the application may add while the loop runs. */
type Entries = () => readonly EntryPoint[];

/** Resolves after the shutdown. Rejects if the cluster refuses the worker. */
export async function serve<P, R, C>(settings: Settings, entries: Entries, o: ServeOptions<P, R, C>): Promise<void> {
  checkOptions(settings, o);
  const run = (signal: AbortSignal): Promise<void> => new ServeLoop(settings, entries, o, signal).run();
  if (o.once && entries().length === 0) {
    throw new TypeError("there is nothing to serve; first import the module that calls attach or entry");
  }
  const signal = o.signal ?? (o.once ? new AbortController().signal : undefined);
  return signal ? run(signal) : untilTerminated(run);
}

class ServeLoop<P, R, C> {
  /** The runs that are dispatched, or from which the loop backs off. */
  private readonly excluded = new Set<Offer>();
  /** The recorders whose runs the loop serves, and hands back at its shutdown. */
  private readonly recorders = new Set<Settings>();
  /** The runs of the attempts in progress. */
  private readonly active = new Set<Run>();
  /** Set once a loop with the option `once` has found nothing to do. */
  private isDone = false;
  private refusal: Error | undefined;
  /** Aborts a wait whose parameters are out of date. */
  private round = new AbortController();

  constructor(
    private readonly settings: Settings,
    private readonly entries: Entries,
    private readonly options: ServeOptions<P, R, C>,
    private readonly signal: AbortSignal,
  ) {}

  async run(): Promise<void> {
    this.enlist([this.settings]);
    const forget = onAbort(this.signal, () => {
      this.setDraining(true);
      this.round.abort();
    });
    try {
      await this.dispatchAll().catch(async (error: unknown) => {
        // A serverless platform may freeze the process as soon as the call has ended.
        await (this.options.once && this.drain());
        throw error;
      });
      await this.drain();
    } finally {
      forget();
      this.setDraining(false);
      for (const { ownedRuns } of this.recorders) {
        ownedRuns.loops--;
      }
    }
  }

  private enlist(recorders: readonly Settings[]): void {
    for (const settings of recorders) {
      settings.ownedRuns.loops += Number(!this.recorders.has(settings));
      this.recorders.add(settings);
    }
  }

  private setDraining(isDraining: boolean): void {
    for (const target of this.options.once ? this.active : [...this.recorders].map(({ ownedRuns }) => ownedRuns)) {
      target.isDraining = isDraining;
    }
  }

  private async dispatchAll(): Promise<void> {
    for (let failures = 0; !(this.signal.aborted || this.isDone);) {
      if (this.refusal !== undefined) {
        throw this.refusal;
      }
      this.round = new AbortController();
      const { signal } = this.round;
      try {
        const entries = this.entries();
        this.enlist(entries.map(({ settings }) => settings));
        for (const { session_id, id, agent, entry: name } of await this.poll(entries, signal)) {
          const entry = entries.find((one) => isEntry(one, agent, name));
          void (entry && this.dispatch(entry, { session_id, id }));
        }
        failures = 0;
      } catch (error) {
        if (!signal.aborted) {
          await this.backOff(error, failures++, signal);
        }
      }
    }
  }

  private async backOff(error: unknown, failures: number, signal: AbortSignal): Promise<void> {
    if (this.options.once || !isUnreachable(error)) {
      throw error;
    }
    if (failures === 0) {
      warn(`Statehouse is unreachable; still serving ${this.settings.journals.agent}`);
    }
    await pause(Math.min(BACKOFF_MS_MIN * 2 ** failures, BACKOFF_MS_MAX), signal);
  }

  private async poll(points: readonly EntryPoint[], signal: AbortSignal): Promise<readonly RunInfo[]> {
    const { journals, version } = this.settings;
    const { concurrency = CONCURRENCY, sameVersion, once } = this.options;
    const limit = Math.min(concurrency - this.active.size, EXCLUDED_MAX - this.excluded.size, OFFERS_MAX);
    if (limit === 0 || points.length === 0) {
      return this.idle(signal);
    }
    const entries = points.map(({ settings, name }) => ({ agent: settings.journals.agent, entry: name }));
    const params = {
      agent: journals.agent,
      entries,
      version: sameVersion ? version : undefined,
      exclude: [...this.excluded],
      limit,
    };
    if (!once) {
      return (await longPoll(journals.calls, "runs.poll", params, { signal })).runs;
    }
    const { runs } = await journals.calls.read("runs.poll", params, { signal });
    return runs.length > 0 ? runs : this.idle(signal);
  }

  /** Waits for an attempt to end. One that ended during the poll has aborted `signal`, and may have made a queued run ready. */
  private async idle(signal: AbortSignal): Promise<[]> {
    this.isDone = Boolean(this.options.once) && this.active.size === 0 && !signal.aborted;
    await (this.isDone || pause(BACKOFF_MS_MAX, signal));
    return [];
  }

  private async dispatch(entry: EntryPoint, offer: Offer): Promise<void> {
    this.excluded.add(offer);
    const isTaken = this.signal.aborted || entry.settings.ownedRuns.find(offer.session_id, offer.id) !== undefined;
    const delayMs = isTaken ? BACKOFF_MS_MAX : await this.attempt(entry, offer);
    if (delayMs > 0) {
      this.round.abort();
      if (this.options.once) {
        // The run stays excluded, so that the loop ends.
        return;
      }
      await (this.signal.aborted || pause(delayMs, this.signal));
    }
    this.excluded.delete(offer);
    this.round.abort();
  }

  /** Returns how long to leave the run alone afterward. */
  private async attempt(entry: EntryPoint, offer: Offer): Promise<number> {
    const attempt = new ServedAttempt(entry, offer, this.options);
    this.active.add(attempt.run);
    try {
      if (!(await attempt.acquire())) {
        return BACKOFF_MS_MIN;
      }
      await (this.signal.aborted ? attempt.run.handBack() : attempt.execute());
      return attempt.run.state.ended === "ready" ? BACKOFF_MS_MAX : 0;
    } catch (error) {
      if (error instanceof PermissionDenied || error instanceof Unauthenticated) {
        this.refusal = error;
      } else if (!isUnreachable(error)) {
        attempt.log("an attempt", error);
      }
      return BACKOFF_MS_MAX;
    } finally {
      this.active.delete(attempt.run);
    }
  }

  private async drain(): Promise<void> {
    const [{ journals }, recorders] = [this.settings, [...this.recorders]];
    const { once } = this.options;
    const owned = () => (once ? [...this.active] : recorders.flatMap(({ ownedRuns }) => ownedRuns.runs));
    const hasQueued = (): boolean => !once && recorders.some(({ ownedRuns }) => ownedRuns.queued > 0);
    const deadline = performance.now() + (this.options.graceMs ?? GRACE_MS);
    while ((this.active.size > 0 || owned().length > 0 || hasQueued()) && performance.now() < deadline) {
      this.setDraining(true);
      await pause(DRAIN_POLL_MS);
    }
    const stored = new AbortController();
    Promise.all(owned().map((run) => run.handBack()))
      .then(() => Promise.all(recorders.map((one) => one.journals.flush())))
      .catch((error: unknown) => warn(`runs of ${journals.agent} could not be handed back: ${errorText(error)}`))
      .finally(() => stored.abort());
    await pause(Math.max(deadline - performance.now(), RELEASE_MS), stored.signal);
  }
}

function checkOptions<P, R, C>({ version }: Settings, options: ServeOptions<P, R, C>): void {
  const { concurrency = CONCURRENCY, graceMs = GRACE_MS, sameVersion } = options;
  requireKnownOptions(options, OPTIONS);
  const invalid = CALLBACKS.find((name) => options[name] !== undefined && typeof options[name] !== "function");
  if (invalid !== undefined) {
    throw new TypeError(`${invalid} must be a function`);
  }
  if (!(Number.isSafeInteger(concurrency) && concurrency > 0)) {
    throw new TypeError(`concurrency is '${concurrency}'; it must be a positive integer`);
  }
  if (!(Number.isFinite(graceMs) && graceMs >= 0)) {
    throw new TypeError(`graceMs is '${graceMs}'; it must be a non-negative number`);
  }
  if (sameVersion && version === undefined) {
    throw new TypeError("sameVersion needs the recorder's option version");
  }
}
