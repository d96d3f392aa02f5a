/** The configuration that model calls and tool calls share. */

import type { JsonText } from "../../json.js";
import { runningTool } from "../common/context.js";
import type { Duty } from "./duty.js";
import type { Lane } from "../events/events.js";
import type { Guard } from "../guards/guard.js";
import type { Journals } from "../events/journals.js";
import type { Masker } from "../common/masker.js";
import type { Price } from "../costs/prices.js";

/** The validated options of a recorder. */
export interface Settings {
  readonly journals: Journals;
  readonly duty: Duty;
  readonly guards: ReadonlyMap<string, Guard>;
  /** The amounts that a model call reserves from the budgets; undefined if budgets do not apply. */
  readonly reserve: { readonly money: JsonText | undefined; readonly tokens: number | undefined } | undefined;
  /** The application's own prices. */
  readonly price: Price | undefined;
  readonly leaseMs: number;
  readonly onMessage: "supersede" | "refuse";
  readonly version: string | undefined;
  readonly masked: Masker;
  /** Masks like version 0.2, for the identities that it has stored. */
  readonly maskedAsReleased: Masker;
}

/** Returns the lane of the calling code. */
export function currentLane({ journals }: Settings, branch: string | undefined): Lane {
  return { agent: journals.agent, parent: runningTool.getStore()?.key, branch };
}
