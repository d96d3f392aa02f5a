/** The responses of the server's run and guard methods. */

import type { Json } from "../json.js";
import type { Payload } from "./events.js";
import type { ToolResult } from "./messages.js";

/** The status of a run. A run is `abandoned` if its worker's lease has expired, and `ready` if its pause is over. */
export type RunStatus = "running" | "paused" | "ready" | "abandoned" | "completed" | "failed" | "superseded";

/** A run, as the server reports it. */
export interface StoredRun {
  readonly id: string;
  readonly session_id: string;
  readonly agent: string;
  readonly status: RunStatus;
  readonly labels: Readonly<Record<string, string>>;
  readonly context?: Json;
  readonly version?: string | null;
  readonly attempt: number;
  readonly owner?: string | null;
  readonly started_at: string;
  readonly updated_at: string;
  readonly error?: string | null;
}

/** The response of `runs.acquire`. */
export type Acquisition =
  | { readonly verdict: "started" | "acquired" | "superseded"; readonly run: StoredRun; readonly previous?: RunStatus }
  | { readonly verdict: "wait" }
  | {
      readonly verdict: "paused";
      readonly pause?: { readonly kind: string; readonly ref: string; readonly tool: string; readonly arguments: Json };
    };

/** A validated argument that the model did not send. */
export interface Default {
  readonly path: readonly (string | number)[];
  readonly value: Json;
}

/** An event that the server added to a commit. */
export interface AddedEvent {
  readonly type: string;
  readonly payload: Payload;
  readonly sequence: number;
}

/** The response of `guard.begin`. `key` is the call's key in the tool ledger. */
export type Decision = { readonly key: string } & (
  | { readonly verdict: "execute"; readonly claim: number }
  | { readonly verdict: "reuse"; readonly output: Json }
  | { readonly verdict: "refuse"; readonly status: ToolResult["status"]; readonly text: string }
  | { readonly verdict: "pause"; readonly kind: "approval" | "outcome_unknown"; readonly id: string }
  | { readonly verdict: "wait" }
  | { readonly verdict: "reconcile"; readonly claim: number; readonly asked_at_ms: number }
  | { readonly verdict: "revise"; readonly defaults?: readonly Default[]; readonly reason?: string }
);

/** How long the server may hold a request that has to wait for another worker. */
export const SERVER_WAIT_MS = 1000;
