/** The responses of the server's run and guard methods, with the members that each verdict has. */

import type { GuardPauseKind, PausedCall, RefusalStatus, RunInfo, RunStatus } from "../contract.js";
import type { Json } from "../json.js";
import type { Payload } from "./events.js";

/** The response of `runs.acquire`. */
export type Acquisition =
  | { readonly verdict: "started" | "acquired" | "superseded"; readonly run: RunInfo; readonly previous?: RunStatus }
  | { readonly verdict: "wait" }
  | { readonly verdict: "paused"; readonly pause?: PausedCall };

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
  | { readonly verdict: "refuse"; readonly status: RefusalStatus; readonly text: string }
  | { readonly verdict: "pause"; readonly kind: GuardPauseKind; readonly id: string }
  | { readonly verdict: "wait" }
  | { readonly verdict: "reconcile"; readonly claim: number; readonly asked_at_ms: number }
  | { readonly verdict: "revise"; readonly defaults?: readonly Default[]; readonly reason?: string }
);

/** How long the server may hold a request that has to wait for another worker. */
export const SERVER_WAIT_MS = 1000;
