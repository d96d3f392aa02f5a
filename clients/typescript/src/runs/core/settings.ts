/** The configuration that model calls and tool calls share. */

import type { Statehouse } from "../../client.js";
import type { CostSettings } from "../costs/charges.js";
import type { EffectSettings } from "../guards/effect.js";
import type { OwnedRuns } from "./owned-runs.js";
import type { RunPath } from "./run-path.js";

/** The validated options of a recorder. */
export interface Settings extends CostSettings, EffectSettings {
  readonly agent: string;
  /** It has the role "recorder". */
  readonly client: Statehouse;
  readonly ownedRuns: OwnedRuns;
  /** The tools that a rerun must not execute, in addition to those that its recording guards. */
  readonly withheld: Set<string>;
  /** Whether any of its calls may be guarded. */
  hasGuards: boolean;
  /** Set by a recorder that also replays responses of no run. */
  newPath?: () => RunPath;
  readonly leaseMs: number;
  readonly onMessage: "supersede" | "refuse" | "queue" | "interrupt";
  readonly version: string | undefined;
}

/** Returns whether two recorders write to the same namespace of the same cluster. */
export function isSameStore(one: Settings, other: Settings): boolean {
  const [first, second] = [one.journals.calls.options, other.journals.calls.options];
  return first.namespace === second.namespace && first.nodes.inOrder().some((url) => second.nodes.inOrder().includes(url));
}
