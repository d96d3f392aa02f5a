/** The results of cancelling runs and holding scopes. */

import type { CallOptions } from "../../calls.js";
import type * as contract from "../../contract.js";
import { type Hold, holdOf, type RunInfo } from "../common/run-info.js";
import { warn } from "../common/warn.js";

/** Options of `cancel`, `stop` and `hold`. */
export interface StopOptions extends CallOptions {
  reason?: string | undefined;
  /** The person or system that decided. */
  by?: string | undefined;
}

/** A guarded call that had already been claimed, and may still take effect. `key` is its key in the tool ledger. */
export interface CallInFlight {
  readonly key: string;
  readonly tool: string;
  readonly sessionId: string | undefined;
  readonly runId: string | undefined;
  readonly claimed: Date;
}

/** The result of `cancel`. */
export interface CancelledRun {
  readonly run: RunInfo;
  /** The commit after which the run claims nothing; undefined if it had completed or was superseded. */
  readonly commitTs: number | undefined;
  readonly inFlight: readonly CallInFlight[];
}

/** The result of `hold`. */
export interface PlacedHold {
  readonly hold: Hold;
  /** The commit after which nothing in the scope is claimed. */
  readonly commitTs: number;
  readonly inFlight: readonly CallInFlight[];
  /** The reasons for which the hold may not stop what it is meant to. They are also emitted as process warnings. */
  readonly warnings?: readonly string[];
}

/** Converts the response of `holds.set`, and emits its warnings. */
export function placedHold({ hold, commit_ts, in_flight, warnings = [] }: contract.PlacedHold): PlacedHold {
  warnings.forEach(warn);
  return { hold: holdOf(hold), commitTs: commit_ts, inFlight: in_flight.map(callInFlight), warnings };
}

/** Converts the server's form of a call. */
export function callInFlight({ key, tool, session, run, claimed_at }: contract.CallInFlight): CallInFlight {
  return { key, tool, sessionId: session ?? undefined, runId: run ?? undefined, claimed: new Date(claimed_at) };
}
