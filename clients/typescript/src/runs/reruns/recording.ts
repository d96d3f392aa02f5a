/** A recorded conversation, with the values that its steps read. */

import { readFile, writeFile } from "node:fs/promises";
import { callsOf, type Statehouse } from "../../client.js";
import { NotFound } from "../../errors.js";
import { decode, encode } from "../../json.js";
import { requireKnownOptions } from "../../options.js";
import type { RunFilter } from "../../review.js";
import type { Money } from "../../sessions.js";
import { masker } from "../common/masker.js";
import { type Mask, maskSecrets } from "../common/masking.js";
import type { RunInfo, RunOptions } from "../common/run-info.js";
import { listRuns } from "../core/listing.js";
import { installHooks } from "../core/rerun-hooks.js";
import { entryOf, type RecordedEvent, runEvents } from "../events/stored.js";
import { Allowance } from "./allowance.js";
import type { RecordedValue } from "./forks.js";
import { Ignore, type Ignored } from "./ignore.js";
import { LiveRerun } from "./live.js";
import { addUsd, type RerunResult } from "./report.js";
import { Rerun, type RerunInput, type RerunMode } from "./rerun.js";

const FORMAT = "statehouse-recording";
const FOUND_MAX = 10_000;
export const RERUN_OPTIONS = ["model", "live", "state", "ignore", "maxCost"];

/** Options of `Recording.rerun`. */
export interface RerunOptions {
  /** The tools that really run, unless they are guarded. By default none does. */
  live?: readonly string[] | undefined;
  /**
   * Whether each step sees the state at the time of the recording (the default) or the current state. The step's writes
   * go to a temporary timeline.
   */
  state?: "recorded" | "current" | undefined;
  /** By default, the model's responses are replayed. */
  model?: "recorded" | undefined;
  /** The parts that are not compared. */
  ignore?: readonly Ignored[] | undefined;
  /** The amount in USD after which a live rerun throws `SpendingLimitReached`. */
  maxCost?: Money | undefined;
}

/** Options of a rerun that calls the agent's real model. */
export interface LiveRerunOptions extends Omit<RerunOptions, "model"> {
  model: "live";
}

/** The events of a session, and the values that each event's step read, indexed by the event's key. */
export class Recording {
  private constructor(
    readonly sessionId: string,
    readonly events: readonly RecordedEvent[],
    readonly state: Readonly<Record<string, readonly RecordedValue[]>>,
    private readonly isFromFile: boolean,
    /** The labels and the context of each run, by its id. */
    readonly runs: Readonly<Record<string, RunOptions>> = {},
    readonly costUsd?: number,
    /** The ids of the runs that a stop has ended. */
    readonly stoppedRuns: readonly string[] = [],
  ) {}

  /**
   * Fetches each conversation that has a run matching the filters of `db.runs.find`. `limit` counts conversations. Without
   * it, more than 10,000 matches are an error.
   */
  static async find(db: Statehouse, o: RunFilter & { mask?: Mask | undefined } = {}): Promise<Recording[]> {
    const { limit, mask, ...filter } = o;
    if (limit !== undefined && !(Number.isInteger(limit) && limit > 0)) {
      throw new TypeError(`limit is ${limit}; it must be a positive integer`);
    }
    const sessions = new Set<string>();
    for await (const { sessionId } of db.runs.find(filter)) {
      if (sessions.add(sessionId).size === limit) {
        break;
      }
      if (limit === undefined && sessions.size > FOUND_MAX) {
        throw new RangeError(`more than ${FOUND_MAX} conversations match; narrow the filters, or pass limit`);
      }
    }
    const found: Recording[] = [];
    for (const sessionId of sessions) {
      await Recording.fetch(db, sessionId, { mask }).then(
        (recording) => found.push(recording),
        // The session may have been removed since the search.
        (error: unknown) => error instanceof NotFound || Promise.reject(error),
      );
    }
    return found;
  }

  /**
   * Fetches the recording of a session. `mask` is applied to the values that the steps read. Values that retention has
   * removed are left out.
   */
  static async fetch(db: Statehouse, sessionId: string, o: { mask?: Mask | undefined } = {}): Promise<Recording> {
    const mask = masker(o.mask ?? maskSecrets);
    const costs: number[] = [];
    const events = await runEvents(db, sessionId, costs);
    const state: Record<string, RecordedValue[]> = {};
    for (const { payload } of events) {
      const step = payload.key.replace(/\/reads\/\d+$/, "");
      for (const read of payload.reads ?? []) {
        const entry = await entryOf(db, read);
        if (entry !== undefined) {
          state[step] ??= [];
          state[step].push({ ...read, commit_ts: entry.commitTs, exists: entry.exists, value: mask(entry.value ?? null) });
        }
      }
    }
    const calls = callsOf(db.with({ role: "recorder" }));
    const runs = events.some(({ payload }) => payload.run) ? await listRuns(calls, { session_id: sessionId }) : [];
    const stopped = runs.flatMap(({ id, cancellation }) => (cancellation?.isStop ? id : []));
    return new Recording(sessionId, events, state, false, optionsOf(runs), costs.reduce(addUsd, 0) || undefined, stopped);
  }

  /** Reads a file that `save` or the dashboard wrote. */
  static async load(path: string | URL): Promise<Recording> {
    const text = (await readFile(path, "utf8")).replace(/^\uFEFF/, "");
    const file = decode(text) as
      | (Pick<Recording, "events" | "state" | "runs"> & {
          cost_usd?: number | null;
          stopped_runs?: string[];
          format: string;
          v: number;
          session_id: string;
        })
      | null;
    if (file?.format !== FORMAT || file.v !== 1) {
      throw new TypeError(`${path} is not a Statehouse recording of version 1`);
    }
    return new Recording(
      file.session_id,
      file.events,
      file.state,
      true,
      file.runs,
      file.cost_usd ?? undefined,
      file.stopped_runs,
    );
  }

  /** Writes the recording as JSON, one event per line. The file contains the conversation and the values read. */
  async save(path: string | URL): Promise<void> {
    const { sessionId, state, runs, costUsd, stoppedRuns } = this;
    const more = { runs, cost_usd: costUsd, ...(stoppedRuns.length > 0 && { stopped_runs: stoppedRuns }) };
    const head = encode({ format: FORMAT, v: 1, session_id: sessionId, state, ...more }, "the recording").text;
    const events = this.events.map((event) => encode(event, "the event").text);
    await writeFile(path, `${head.slice(0, -1)},"events":[\n${events.join(",\n")}\n]}\n`);
  }

  /**
   * Runs `task`, in which agents get their model responses and tool results from this recording.
   *
   * Throws `Diverged` at the first difference, or if the task stops early. A rerun that reads no state needs no server.
   */
  rerun<T>(task: (input: RerunInput) => PromiseLike<T> | T, o?: RerunOptions): Promise<T>;
  /** Runs `task` with the real model, and returns the differences. Guarded tools never run. Errors are thrown. */
  rerun(task: (input: RerunInput) => unknown, o: LiveRerunOptions): Promise<RerunResult>;
  async rerun(task: (input: RerunInput) => unknown, o: RerunOptions | LiveRerunOptions = {}): Promise<unknown> {
    // Programs written for 0.2 may pass other options to an offline rerun, and import their agent inside it.
    if (o.model === "live") {
      requireKnownOptions(o, RERUN_OPTIONS);
    }
    installHooks({ isRequired: o.model === "live" });
    const { result, value, thrown } = await this.prepare(rerunMode(o)).run(task);
    if (result.error !== undefined || (thrown && o.model !== "live")) {
      throw result.error ?? thrown?.error;
    }
    return o.model === "live" ? result : value;
  }

  /** @internal */
  prepare(mode: RerunMode): Rerun {
    const { runs, costUsd, stoppedRuns } = this;
    const scope = { ...mode, seeds: this.isFromFile ? this.state : undefined, runs, costUsd, stoppedRuns };
    return new (mode.isLive ? LiveRerun : Rerun)(this.sessionId, this.events, scope);
  }
}

/** Validates the options of a rerun. */
export function rerunMode(o: Omit<RerunOptions, "model"> & { model?: string | undefined }): RerunMode {
  const { model = "recorded", live = [], state = "recorded" } = o;
  if (!Array.isArray(live) || !["recorded", "current"].includes(state)) {
    throw new TypeError("live must be a list of tool names, and state 'recorded' or 'current'");
  }
  if (!["recorded", "live"].includes(model)) {
    throw new TypeError(`model is '${model}'; it must be 'recorded' or 'live', which calls the agent's own model`);
  }
  const [ignore, allowance] = [new Ignore(o.ignore), new Allowance(o.maxCost)];
  return { isLive: model === "live", live: new Set(live), isCurrent: state === "current", ignore, allowance };
}

function optionsOf(runs: readonly RunInfo[]): Record<string, RunOptions> {
  return Object.fromEntries(runs.map(({ id, labels, context }) => [id, { labels, ...(context !== undefined && { context }) }]));
}
