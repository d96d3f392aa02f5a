/** Limits on what guarded tools pay out, per call and per period. */

import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import type * as contract from "./contract.js";
import { requireKnownOptions } from "./options.js";
import type { Money } from "./sessions.js";

const OPTIONS = ["tools", "amount", "each", "max", "per", "by", "over", "approvers", "approverSettles", "id", "signal"];

/** The settings of a limit. It needs `each`, or `max` with `per`, or both. */
export interface LimitOptions {
  /** The tools that share the limit. */
  tools: readonly string[];
  /** The path of the argument that holds the amount, such as `payment.total`. Without it, each call counts as 1. */
  amount?: string | undefined;
  /** The bound of one call. */
  each?: Money | undefined;
  /** The bound of the sum in a period. */
  max?: Money | undefined;
  /** The calendar period, in UTC. */
  per?: "day" | "week" | "month" | undefined;
  /** `label:NAME` or `argument:PATH`, whose values get separate sums. */
  by?: readonly string[] | undefined;
  /** The treatment of a call that exceeds a bound. Default: `refuse`. */
  over?: "refuse" | "ask" | "observe" | undefined;
  /** With `ask`, 2 requires two people who have signed in. Default: 1. */
  approvers?: number | undefined;
  /** Whether only an approver may reconcile a call as failed by hand. */
  approverSettles?: boolean | undefined;
}

/** A stored limit. Its bounds are exact decimal strings. */
export interface Limit extends Readonly<Required<LimitOptions>> {
  readonly name: string;
  readonly each: string | undefined;
  readonly max: string | undefined;
}

/** The sum of one group in the current period. */
export interface LimitUsage {
  /** The value of each of the limit's `by`; undefined if they are no longer kept. */
  readonly group: Readonly<Record<string, string>> | undefined;
  /** The exact total of the calls that have succeeded, are running or have an unknown outcome. */
  readonly used: string;
  /** The number of calls that were admitted although they exceeded the limit. */
  readonly exceeded: number;
  readonly ends: Date;
}

/** Manages the limits of a namespace. The server enforces them when a guarded call is claimed. */
export class Limits {
  constructor(private readonly calls: Calls) {}

  /** Sets or replaces a limit. Requires the operator role. A change of `amount`, `per` or `by` starts new sums. */
  async set(name: string, o: LimitOptions & RepeatableOptions): Promise<Limit> {
    requireKnownOptions(o, OPTIONS);
    const { tools, amount, per, by, over, approvers } = o;
    const bounds = { each: o.each?.toString(), max: o.max?.toString() };
    const params = { name, tools, amount, ...bounds, per, by, over, approvers, approver_settles: o.approverSettles };
    const info = await this.calls.write("limits.set", params, o);
    for (const warning of info.warnings ?? []) console.warn(warning);
    return limit(info);
  }

  /** Removes a limit, and returns whether it existed. Requires the operator role. */
  async remove(name: string, o: RepeatableOptions = {}): Promise<boolean> {
    return (await this.calls.write("limits.remove", { name }, o)).removed;
  }

  /** Returns the limits of the namespace, by name. */
  async list(o: CallOptions = {}): Promise<Limit[]> {
    return (await this.calls.read("limits.list", {}, o)).limits.map(limit);
  }

  /** Returns the sums of a limit in the current period. `group` selects one, by a value for each of its `by`. */
  async usage(name: string, o: { group?: readonly string[] | undefined } & CallOptions = {}): Promise<LimitUsage[]> {
    const found: LimitUsage[] = [];
    let after: string | undefined;
    do {
      const page: contract.LimitUsage = await this.calls.read("limits.usage", { name, group: o.group, after }, o);
      const ends = new Date(page.ends_at);
      found.push(...page.sums.map(({ group, used, exceeded }) => ({ group: group ?? undefined, used, exceeded, ends })));
      after = page.next ?? undefined;
    } while (after !== undefined);
    return found;
  }
}

function limit({ name, tools, amount, each, max, per, by, over, approvers, approver_settles }: contract.LimitInfo): Limit {
  const optional = { amount: amount ?? undefined, each: each ?? undefined, max: max ?? undefined };
  return { name, tools, ...optional, per, by, over, approvers, approverSettles: approver_settles };
}
