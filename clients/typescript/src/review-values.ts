/** Value types for the totals, search, scores and export of recorded runs. */

import type * as contract from "./contract.js";

/** A UTC day: a `Date`, "2026-10-07", "today", "yesterday", or the first of the last days or weeks, as in "7d" or "4w". */
export type Day = Date | string;

/** A range of days, including both ends. */
export interface Period {
  since?: Day | undefined;
  until?: Day | undefined;
}

/** The options of `runs.totals`. */
export interface RunGrouping extends Period {
  by?: contract.RunGrouping | undefined;
  /** Groups by the values of this label, such as "user". */
  label?: string | undefined;
  /** The number of groups. Default: 10. */
  limit?: number | undefined;
}

/** The options of `runs.find`. A run must match all of them; the default period is the last seven days. */
export interface RunFilter extends Period {
  agent?: string | undefined;
  labels?: Readonly<Record<string, string>> | undefined;
  status?: contract.RunStatus | undefined;
  tool?: string | undefined;
  /** The name of a score that the run has, within the inclusive bounds `scoreMin` and `scoreMax`. */
  score?: string | undefined;
  scoreMin?: number | undefined;
  scoreMax?: number | undefined;
  /** Text in one of the run's messages, ignoring case. */
  text?: string | undefined;
  /** The newest (default), the most expensive or the slowest first. "cost" leaves out estimates, which "estimate" ranks. */
  sort?: contract.RunOrder | undefined;
  /** The maximum number of runs; by default, all. */
  limit?: number | undefined;
}

/** Sums over calls. `errors` counts the failed ones. */
export interface CallSums {
  readonly modelCalls: number;
  readonly toolCalls: number;
  readonly errors: number;
  readonly tokensIn: number;
  readonly tokensOut: number;
  /** An exact decimal, without the cost of `unpricedCalls`. */
  readonly costUsd: string;
  /** The part of `costUsd` that is estimated. */
  readonly estimatedUsd?: string;
  readonly estimatedCalls: number;
  readonly unpricedCalls: number;
}

/** The sums of a period. The percentiles approximate the durations of runs, or of a model's or a tool's calls. */
export interface RunSums extends CallSums {
  readonly runs: number;
  readonly failedRuns: number;
  readonly p50Ms: number | undefined;
  readonly p95Ms: number | undefined;
}

/** The sums of one agent, model, tool, node or label value, and of the days on which it was active. */
export interface GroupSums {
  readonly name: string;
  readonly sums: RunSums;
  readonly days: Readonly<Record<string, RunSums>>;
}

/** The totals of a period, of its days and of its most expensive groups. `other` is the remainder. */
export interface RunTotals {
  readonly since: string;
  readonly until: string;
  readonly sums: RunSums;
  readonly days: Readonly<Record<string, RunSums>>;
  readonly groups: readonly GroupSums[];
  readonly other: GroupSums | undefined;
  readonly groupCount: number;
  /** Budgeted model calls that are in flight or were cut off by a crash. No sum includes them. */
  readonly unsettledCalls: number;
  /** The reservations of those calls. */
  readonly unsettledUsd: string;
  /** Whether there were too many groups to rank them all. The overall sums are exact even then. */
  readonly isPartial: boolean;
}

/** A rating of a run. */
export interface Score {
  readonly name: string;
  readonly value: number;
  readonly comment: string | undefined;
  readonly author: string | undefined;
}

/** A run with its sums. `durationMs` excludes pauses. */
export interface FoundRun extends CallSums {
  readonly sessionId: string;
  readonly id: string;
  readonly agent: string;
  readonly status: contract.RunStatus;
  readonly labels: Readonly<Record<string, string>>;
  readonly startedAt: Date;
  readonly durationMs: number;
  readonly tools: readonly string[];
  readonly scores: readonly Score[];
  /** The start of the user's message. */
  readonly input: string | undefined;
  /** In a text search, the text around the first match. */
  readonly excerpt: string | undefined;
}

/** A model or tool call, as `statehousectl runs export` writes it. */
export type ExportedCall = Omit<contract.ExportedCall, "cost_usd"> & { readonly cost_usd: string };

/** Exported calls. Store `cursor` together with them. */
export interface CallPage {
  readonly calls: readonly ExportedCall[];
  readonly cursor: string;
}
