/** Totals, finds, scores and exports the runs that agents have recorded. */

import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import type * as contract from "./contract.js";
import type {
  CallPage,
  CallSums,
  Day,
  FoundRun,
  GroupSums,
  Period,
  RunFilter,
  RunGrouping,
  RunSums,
  RunTotals,
} from "./review-values.js";
import { timeText } from "./sessions.js";

export type * from "./review-values.js";

const PAGE_RUNS = 200;

/** The recorded runs of a namespace. */
export class Runs {
  constructor(private readonly calls: Calls) {}

  /** Returns the totals of a period, by default the last seven days, and of its most expensive groups. */
  async totals(o: RunGrouping & CallOptions = {}): Promise<RunTotals> {
    const { label, by = label ? "label" : undefined, limit } = o;
    const result = await this.calls.read("runs.totals", { ...period(o), by, label, limit }, o, true);
    return {
      since: result.since,
      until: result.until,
      sums: runSums(result.sums),
      days: byDay(result.days),
      groups: result.groups.map(group),
      other: result.other ? group(result.other) : undefined,
      groupCount: result.group_count,
      unsettledCalls: result.unsettled.calls,
      unsettledUsd: String(result.unsettled.reserved_usd),
      isPartial: result.is_partial,
    };
  }

  /** Yields the runs that match all filters, fetching them page by page. */
  async *find(o: RunFilter & CallOptions = {}): AsyncGenerator<FoundRun> {
    const { agent, labels, status, tool, text, sort, score: name, scoreMin: min, scoreMax: max } = o;
    const score = (name ?? min ?? max) === undefined ? undefined : { name, min, max };
    const params: contract.FindRuns = { ...period(o), agent, labels, status, tool, score, text, sort };
    let left = o.limit ?? Number.POSITIVE_INFINITY;
    let cursor: string | null | undefined;
    while (cursor !== null && left !== 0) {
      const limit = Math.min(left, PAGE_RUNS);
      const page: contract.FoundRuns = await this.calls.read("runs.find", { ...params, limit, cursor }, o, true);
      yield* page.runs.map(foundRun);
      left -= page.runs.length;
      cursor = page.cursor;
    }
  }

  /**
   * Scores a run, by default the session's latest, and returns its id; undefined if the session has no runs.
   *
   * The score replaces one with the same name and author. `true` is 1 and `false` is 0. The comment is not masked.
   */
  async score(
    sessionId: string,
    name: string,
    value: number | boolean,
    o: { runId?: string | undefined; comment?: string | undefined; author?: string | undefined } & RepeatableOptions = {},
  ): Promise<string | undefined> {
    const number = typeof value === "boolean" ? Number(value) : value;
    const params = { session_id: sessionId, run_id: o.runId, name, value: number, comment: o.comment, author: o.author };
    return (await this.calls.write("runs.score", params, o)).run_id ?? undefined;
  }

  /** Yields the model and tool calls after a cursor, by default all, in one or more pages. A page may be empty. */
  async *export(
    o: Period & { cursor?: string | undefined; includeText?: boolean | undefined } & CallOptions = {},
  ): AsyncGenerator<CallPage> {
    const params = { ...period(o), include_text: o.includeText ?? false };
    let page: contract.ExportedCalls | undefined;
    while (!page?.done) {
      page = await this.calls.read("runs.export", { ...params, cursor: page?.cursor ?? o.cursor }, o, true);
      yield { calls: page.calls.map((call) => ({ ...call, cost_usd: String(call.cost_usd) })), cursor: page.cursor };
    }
  }
}

function period({ since, until }: Period): Pick<contract.FindRuns, "since" | "until"> {
  const text = (day: Day | undefined) => (day instanceof Date ? timeText(day)?.split("T")[0] : day);
  return { since: text(since), until: text(until) };
}

function group({ name, sums, days }: contract.GroupSums): GroupSums {
  return { name, sums: runSums(sums), days: byDay(days) };
}

function byDay(days: readonly contract.DaySums[]): Record<string, RunSums> {
  return Object.fromEntries(days.map(({ day, sums }) => [day, runSums(sums)]));
}

function runSums(sums: contract.RunSums): RunSums {
  return {
    ...callSums(sums),
    runs: sums.runs,
    failedRuns: sums.failed_runs,
    p50Ms: sums.p50_ms ?? undefined,
    p95Ms: sums.p95_ms ?? undefined,
  };
}

function foundRun(run: contract.FoundRun): FoundRun {
  return {
    sessionId: run.session_id,
    id: run.id,
    agent: run.agent,
    status: run.status,
    labels: run.labels,
    startedAt: new Date(run.started_at),
    durationMs: run.duration_ms,
    ...callSums(run),
    tools: run.tools,
    scores: run.scores.map(({ name, value, comment, author }) => ({
      name,
      value: Number(value),
      comment: comment ?? undefined,
      author: author ?? undefined,
    })),
    input: run.input ?? undefined,
    excerpt: run.match?.excerpt,
  };
}

function callSums(sums: contract.RunSums | contract.FoundRun): CallSums {
  return {
    modelCalls: sums.model_calls,
    toolCalls: sums.tool_calls,
    errors: sums.errors,
    tokensIn: sums.tokens_in,
    tokensOut: sums.tokens_out,
    costUsd: String(sums.cost_usd),
    estimatedUsd: String(sums.estimated_usd ?? 0),
    estimatedCalls: sums.estimated_calls,
    unpricedCalls: sums.unpriced_calls,
  };
}
