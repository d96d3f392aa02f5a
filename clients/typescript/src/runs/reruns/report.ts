/** The results of reruns, and their text for people. */

import { canonical } from "../common/digest.js";

/** How a rerun compares. With `minor`, only unguarded calls differ. */
export type RerunStatus = "same" | "minor" | "different" | "failed" | "error" | "skipped";

/** A tool call with its masked arguments and result. `turn` counts from 0. */
export interface Action {
  readonly tool: string;
  readonly arguments: unknown;
  readonly turn: number;
  readonly isGuarded: boolean;
  readonly result?: unknown;
}

/** A call that was added, dropped, changed in `fields`, moved to another turn, or that had another result. */
export interface Difference {
  readonly kind: "added" | "dropped" | "changed" | "moved" | "result";
  readonly tool: string;
  readonly isGuarded: boolean;
  readonly recorded?: Action;
  readonly now?: Action;
  readonly fields: readonly string[];
}

/** One side of a comparison. `answers` has an item for each turn, which is undefined if the turn ended without one. */
export interface Transcript {
  readonly calls: readonly Action[];
  readonly answers: readonly (string | undefined)[];
  readonly costUsd?: number | undefined;
}

const SESSIONS_SHOWN = 10;
const CASES_SHOWN = 5;
const FINDINGS: Partial<Record<RerunStatus, string>> = {
  failed: "failed the check",
  error: "could not be compared because of an error",
  skipped: "did not finish within the spending limit",
};

/** The comparison of one rerun with its recording. */
export class RerunResult {
  readonly status: RerunStatus = "same";
  readonly inputs: readonly string[] = [];
  readonly recorded: Transcript = { calls: [], answers: [] };
  readonly now: Transcript = { calls: [], answers: [] };
  readonly differences: readonly Difference[] = [];
  /** The text of the error, the failed check, or the difference that ended the rerun. */
  readonly detail: string | undefined;
  /** Whether the rerun ended early, so that it did not reach the later recorded calls. */
  readonly isStopped: boolean = false;
  /** Whether the recording has masked values, which the model got in place of the originals. */
  readonly isMasked: boolean = false;
  readonly unpricedCalls: number = 0;
  readonly repeat: number = 0;
  readonly score: number | undefined;
  readonly error: unknown;

  constructor(readonly sessionId: string) {}

  /** Whether the rerun finished with the recorded guarded calls, and passed its check. */
  get passed(): boolean {
    return this.status === "same" || this.status === "minor";
  }

  /** The phrases under which a report counts this conversation. */
  get findings(): string[] {
    const found = [...this.differences.map(findingOf), FINDINGS[this.status] ?? []].flat();
    return this.status === "different" && found.length === 0 ? ["diverged from the recording"] : [...new Set(found)];
  }

  /** @internal Returns a changed copy. */
  with(changes: Partial<Omit<RerunResult, "passed" | "findings">>): RerunResult {
    return Object.assign(new RerunResult(this.sessionId), this, changes);
  }

  toString(): string {
    const lines = [`${this.sessionId}: ${this.status}`, ...this.differences.map(linesOf), this.detail ?? []];
    return lines.flat().join("\n").replaceAll("\n", "\n  ");
  }
}

/** The results of `rerunAll`, in the order of the recordings. Convert it to a string for a summary. */
export class RerunReport {
  constructor(
    readonly id: string,
    readonly results: readonly RerunResult[],
  ) {}

  /** Whether every result passed. */
  get passed(): boolean {
    return this.results.every(({ passed }) => passed);
  }

  /** The results in which the agent acted differently. */
  get different(): RerunResult[] {
    return this.results.filter(({ status }) => status === "different");
  }

  /** The cost of the reruns' priced model calls. */
  get costUsd(): number {
    return this.results.reduce((sum, { now }) => addUsd(sum, now.costUsd), 0);
  }

  /** One line for each finding, those of failing conversations first. */
  get summary(): string[] {
    const found = new Map<string, string[]>();
    for (const { findings, sessionId } of this.results.toSorted((one, other) => Number(one.passed) - Number(other.passed))) {
      for (const finding of findings) {
        found.set(finding, [...(found.get(finding) ?? []), sessionId]);
      }
    }
    const everyone = this.results.map(({ sessionId }) => sessionId);
    const total = new Set(everyone).size;
    const of = `of ${total} conversation${total === 1 ? "" : "s"}`;
    return [
      ...[...found].map(([finding, ids]) => `${new Set(ids).size} ${of} ${finding}: ${named(ids, everyone)}`),
      `${total - new Set([...found.values()].flat()).size} ${of} acted as recorded`,
    ];
  }

  toString(): string {
    const scores = this.results.flatMap(({ score }) => score ?? []);
    const unpriced = this.results.reduce((sum, { unpricedCalls }) => sum + unpricedCalls, 0);
    const cost = this.costUsd.toLocaleString("en-US", { minimumFractionDigits: 2, maximumFractionDigits: 12 });
    const lines = [...this.summary, `Cost: $${cost}${unpriced > 0 ? `; unpriced calls: ${unpriced}` : ""}`];
    if (scores.length > 0) {
      lines.push(`Mean score: ${(scores.reduce((sum, score) => sum + score) / scores.length).toFixed(2)}`);
    }
    const failing = this.results.filter(({ passed }) => !passed);
    failing.sort((one, other) => Number(one.status === "skipped") - Number(other.status === "skipped"));
    return [lines.join("\n"), ...failing.slice(0, CASES_SHOWN)].join("\n\n");
  }
}

/** Adds amounts without the noise of binary fractions. */
export function addUsd(sum: number, amount: number | undefined): number {
  return Number((sum + (amount ?? 0)).toFixed(12));
}

function findingOf({ kind, tool, fields }: Difference): string {
  return {
    added: `made an additional call to ${tool}`,
    dropped: `dropped a call to ${tool}`,
    changed: `called ${tool} with a different ${fields.join(" and ") || "input"}`,
    moved: `called ${tool} in a different turn`,
    result: `got a different result from ${tool}`,
  }[kind];
}

function linesOf({ kind, recorded, now }: Difference): string[] {
  return [recorded, now].flatMap((call, side) => {
    const result = kind === "result" ? ` -> ${canonical(call?.result)}` : "";
    return call ? `${"-+"[side]} turn ${call.turn + 1}: ${call.tool} ${canonical(call.arguments)}${result}` : [];
  });
}

function named(ids: readonly string[], everyone: readonly string[]): string {
  const distinct = [...new Set(ids)];
  const names = distinct.slice(0, SESSIONS_SHOWN).map((id) => {
    const [times, repeats] = [ids, everyone].map((list) => list.filter((one) => one === id).length);
    return repeats === 1 ? id : `${id} (${times} of ${repeats} times)`;
  });
  return names.join(", ") + (distinct.length > names.length ? ` and ${distinct.length - names.length} more` : "");
}
