/** Reruns many recordings at once. */

import { AssertionError } from "node:assert";
import type { Statehouse } from "../../client.js";
import { newId } from "../../ids.js";
import { requireKnownOptions } from "../../options.js";
import { errorText } from "../common/messages.js";
import { warn } from "../common/warn.js";
import { installHooks } from "../core/rerun-hooks.js";
import { guardedTools } from "./baseline.js";
import { RERUN_OPTIONS, type Recording, type RerunOptions, rerunMode } from "./recording.js";
import { RerunReport, RerunResult } from "./report.js";
import { Reporter } from "./reporter.js";
import type { Rerun, RerunInput, RerunMode } from "./rerun.js";

/** Sends a rerun's `turns` to the agent. */
export type RerunTask = (input: RerunInput) => unknown;

/** Options of `rerunAll`. `maxCost` covers all cases. */
export interface BatchOptions extends Omit<RerunOptions, "model"> {
  model?: "recorded" | "live" | undefined;
  /** The number of reruns of each recording: 1. */
  repeats?: number | undefined;
  /** The number of cases in progress at a time: 8. */
  concurrency?: number | undefined;
  /** The time after which a case is an error: 10 minutes. */
  timeoutMs?: number | undefined;
  /** Fails a case that would pass, by throwing an assertion error or returning false. */
  check?: ((result: RerunResult) => unknown) | undefined;
  /** Rates each case that was compared to its end. */
  score?: ((result: RerunResult) => PromiseLike<number | undefined> | number | undefined) | undefined;
  /** A client of the recordings' namespace, in which the report is stored for the dashboard. */
  store?: Statehouse | undefined;
  /** The stored report's title. Erasure does not remove it. */
  name?: string | undefined;
  /** Whether to draw a progress bar on stderr; by default, if that is a terminal. */
  progress?: boolean | undefined;
  signal?: AbortSignal | undefined;
}

const OPTIONS = ["repeats", "concurrency", "timeoutMs", "check", "score", "store", "name", "progress", "signal"];
const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Calls `task` inside a rerun of each recording, and returns the report. Errors of a case become its result. Ctrl-C or
 * `signal` stops the cases in progress, deletes their timelines and rejects.
 */
export async function rerunAll(recordings: Iterable<Recording>, task: RerunTask, o: BatchOptions = {}): Promise<RerunReport> {
  const stop = new AbortController();
  const interrupt = (): void => stop.abort(new Error("the reruns were interrupted"));
  const batch = new Batch([...recordings], task, { ...o, signal: AbortSignal.any([stop.signal, o.signal ?? []].flat()) });
  batch.requireRunnable();
  await batch.reporter.start();
  process.once("SIGINT", interrupt);
  try {
    const report = await batch.run([...batch.recordings.entries()]);
    for (const tool of (o.live ?? []).filter((one) => !batch.permitted.has(one))) {
      warn(`live names ${tool}, which never ran; it is misspelled, guarded or was not called`);
    }
    return report;
  } finally {
    process.off("SIGINT", interrupt);
    batch.reporter.close();
  }
}

/**
 * Registers a test for each recording, which fails unless its rerun passes. `test` is the function of `node:test`, Vitest,
 * Jest or Mocha. The tests share `maxCost`.
 */
export function rerunEach(
  test: (name: string, body: () => Promise<void>) => unknown,
  recordings: Iterable<Recording>,
  task: RerunTask,
  o: BatchOptions = {},
): void {
  const batch = new Batch([...recordings], task, { ...o, progress: false });
  // Throwing here would stop the file's other tests.
  if (batch.recordings.length === 0) {
    test("no recordings", async () => batch.requireRunnable());
  }
  for (const entry of batch.recordings.entries()) {
    test(entry[1].sessionId, async () => {
      batch.requireRunnable();
      const report = await batch.run([entry]);
      if (!report.passed) {
        throw new Error(String(report), { cause: report.results.find(({ error }) => error)?.error });
      }
    });
  }
}

/** Recordings that share options, a spending limit and a report. */
class Batch {
  readonly reporter: Reporter;
  /** The tools in `live` that some case has run. */
  readonly permitted = new Set<string>();
  private readonly id = newId();
  private readonly mode: RerunMode;
  private readonly limits: Record<"repeats" | "concurrency" | "timeoutMs", number>;

  constructor(
    readonly recordings: readonly Recording[],
    private readonly task: RerunTask,
    private readonly o: BatchOptions,
  ) {
    const { model = "recorded", repeats = 1, concurrency = 8, timeoutMs = 600_000, progress = process.stderr.isTTY } = o;
    requireKnownOptions(o, [...RERUN_OPTIONS, ...OPTIONS]);
    this.limits = { repeats, concurrency, timeoutMs };
    for (const [name, count] of Object.entries(this.limits)) {
      if (!Number.isInteger(count) || count < 1) {
        throw new TypeError(`${name} is ${count}; it must be a positive integer`);
      }
    }
    // A conversation that never called a tool does not show that it had a guard.
    this.mode = { ...rerunMode(o), guarded: new Set(recordings.flatMap(({ events }) => guardedTools(events))) };
    const header = { id: this.id, name: o.name, model, conversations: recordings.length, repeats };
    this.reporter = new Reporter(header, o.store, progress);
  }

  /** Throws if there is nothing to rerun, or if guarded tools could not be stopped. */
  requireRunnable(): void {
    if (this.recordings.length === 0) {
      throw new TypeError("there are no recordings to rerun; check the namespace, the period and the filters");
    }
    installHooks({ isRequired: true });
  }

  /** Reruns recordings, each given with its position. */
  async run(chosen: readonly [number, Recording][]): Promise<RerunReport> {
    const { repeats, concurrency } = this.limits;
    // A spending limit should cut repeats before it cuts conversations.
    const rounds = Array.from({ length: repeats }, (_, repeat) => chosen.map(([at, recording]) => ({ at, recording, repeat })));
    const [cases, results] = [rounds.flat().values(), [] as RerunResult[]];
    const work = async (): Promise<void> => {
      for (const { at, recording, repeat } of cases) {
        const result = await this.compare(recording, repeat);
        if (this.o.signal?.aborted) {
          return;
        }
        results[at * repeats + repeat] = result;
        await this.reporter.add(at * repeats + repeat, recording, result);
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
    this.o.signal?.throwIfAborted();
    return new RerunReport(this.id, results.filter(Boolean));
  }

  private async compare(recording: Recording, repeat: number): Promise<RerunResult> {
    let rerun: Rerun;
    try {
      rerun = recording.prepare(this.mode);
    } catch (error) {
      return new RerunResult(recording.sessionId).with({ status: "error", detail: errorText(error), error, repeat });
    }
    const { refusal } = this.mode.allowance;
    const converse = async (input: RerunInput): Promise<void> => {
      await this.task(input);
      // The timeout covers the last replies too.
      await rerun.giveReplies();
    };
    const { result } = await rerun.run((input) => (refusal ? Promise.reject(refusal) : this.bounded(() => converse(input))));
    for (const tool of rerun.permitted) {
      this.permitted.add(tool);
    }
    return this.judge(rerun, result.with({ repeat }));
  }

  private async judge(rerun: Rerun, compared: RerunResult): Promise<RerunResult> {
    let result = compared;
    try {
      const score = result.isStopped ? undefined : await this.bounded(() => this.o.score?.(compared));
      if (score !== undefined && !Number.isFinite(Number(score))) {
        throw new TypeError(`the score is ${score}; it must be a finite number`);
      }
      result = result.with({ score: score === undefined ? undefined : Number(score) });
      if (result.passed && (await this.bounded(() => this.o.check?.(result))) === false) {
        throw new AssertionError({ message: "check returned false" });
      }
      return result;
    } catch (error) {
      const { status, detail } = rerun.resultAfter({ error });
      return result.with({ status: result.passed ? status : result.status, detail, error });
    }
  }

  /** Stops waiting for a task at the timeout or the signal. Its next step then finds that the rerun has ended. */
  private bounded<T>(task: () => PromiseLike<T> | T): Promise<T> {
    const [{ timeoutMs }, signal] = [this.limits, AbortSignal.any(this.o.signal ? [this.o.signal] : [])];
    let timer: ReturnType<typeof setTimeout>;
    return new Promise<T>((resolve, reject) => {
      signal.throwIfAborted();
      signal.onabort = () => reject(signal.reason);
      const expire = (): void => reject(new Error(`the case took longer than timeoutMs (${timeoutMs})`));
      timer = setTimeout(expire, Math.min(timeoutMs, TIMER_MS_MAX));
      Promise.resolve(task()).then(resolve, reject);
    }).finally(() => {
      clearTimeout(timer);
      signal.onabort = null;
    });
  }
}
