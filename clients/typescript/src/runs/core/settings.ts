/** The configuration that model calls and tool calls share. */

import { runningTool } from "../common/context.js";
import type { CostSettings } from "../costs/charges.js";
import type { Lane } from "../events/events.js";
import type { EffectSettings } from "../guards/effect.js";
import type { Guard } from "../guards/guard.js";
import type { OwnedRuns } from "./owned-runs.js";

/** The validated options of a recorder. */
export interface Settings extends CostSettings, EffectSettings {
  readonly ownedRuns: OwnedRuns;
  readonly guards: ReadonlyMap<string, Guard>;
  readonly leaseMs: number;
  readonly onMessage: "supersede" | "refuse";
  readonly version: string | undefined;
}

/** Returns the lane of the calling code. */
export function currentLane({ journals }: Settings, branch: string | undefined): Lane {
  return { agent: journals.agent, parent: runningTool.getStore()?.key, branch };
}
