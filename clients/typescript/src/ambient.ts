/** The hooks through which `statehouse-client/runs` observes reads and redirects calls. They are unset until it is imported. */

import type { Entry } from "./values.js";

/**
 * How a client takes part in recorded runs.
 *
 * - `application`: its reads are recorded, and a rerun redirects its calls.
 * - `store`: it reports its own reads, and a rerun redirects its calls.
 * - `history`: it holds a framework's conversations, so its calls are refused during a rerun.
 * - `recorder`: it is neither observed nor redirected.
 */
export type Role = "application" | "store" | "history" | "recorder";

/** The namespace and timeline of a read. */
export interface ReadPlace {
  readonly namespace: string;
  readonly timeline: string;
  readonly timelineNumber: number;
}

/** The hooks that the client calls; `C` is its connection. */
export interface RunHooks<C> {
  /** Adds entries to the read set of the current step, if there is one. */
  observe?(place: ReadPlace, agent: string, entries: readonly Entry<unknown>[]): void;
  /** Attributes a transaction to the running tool, if there is one. */
  committed?(id: string): void;
  /** Returns the number of the timeline that replaces the client's own, or undefined outside a rerun. */
  fork?(calls: C): Promise<number> | undefined;
}
