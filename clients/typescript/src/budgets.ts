/** Spending limits for agents: reserve budget before a call, then settle with the actual usage. */

import type { CallOptions, Calls, RepeatableOptions } from "./calls.js";
import type * as contract from "./contract.js";
import type { Json } from "./json.js";
import { exact, type Money } from "./sessions.js";

/** Usage by unit. `money` is exact: a decimal string such as "0.25", or the equivalent number. */
export interface Spending {
  tokens?: number | undefined;
  money?: Money | undefined;
  calls?: number | undefined;
}

/** Exact amounts by unit: tokens, money and calls. */
export type Amounts = Readonly<Record<string, string>>;

/** Budget held for a call until it is settled, is released, or expires. */
export interface Reservation {
  readonly id: string;
  readonly reserved: Amounts;
  readonly expires: Date;
}

/**
 * The amounts charged for a reservation.
 *
 * `over` is the excess over the reserved amounts. `isLate` is true if the reservation had expired, in which case other
 * callers may have reserved the same budget.
 */
export interface Settlement {
  readonly spent: Amounts;
  readonly over: Amounts;
  readonly isLate: boolean;
}

/** The attribution of a charge, which selects the budgets that apply and groups the usage report. */
export interface Spender {
  agent?: string | undefined;
  session?: string | undefined;
  labels?: readonly string[] | undefined;
  model?: string | undefined;
  tool?: string | undefined;
}

/** The number of decimal places that the server accepts. */
const DIGITS_MAX = 18;
const UNITS = ["tokens", "money", "calls"] as const;

/**
 * Manages the budgets of a namespace, which are named `namespace`, `agent:NAME`, `session:ID` or `label:TEXT`.
 *
 * `label:NAME=*` gives each value of the label its own account with those limits, unless the value has
 * a budget for that period.
 *
 * @example
 * ```ts
 * await db.budgets.set("agent:buyer", { period: "day", money: "25.00" });
 * const held = await db.budgets.reserve({ agent: "buyer", money: "0.25" });
 * await db.budgets.settle(held, { money: "0.19" });
 * ```
 */
export class Budgets {
  constructor(private readonly calls: Calls) {}

  /**
   * Replaces the limits of a budget. Requires the operator role.
   *
   * The units are tokens, money and calls. A unit that is omitted is tracked but unlimited.
   */
  async set(
    budget: string,
    limits: Spending & { period?: "total" | "day" | "month" | undefined } & RepeatableOptions,
  ): Promise<void> {
    checkLimits(limits);
    await this.calls.write("budget.set", { budget, period: limits.period ?? "total", ...amounts(limits) }, limits);
  }

  /**
   * Returns the spent, reserved and remaining amounts of a budget for each configured period. Fractions are strings.
   */
  get(budget: string, o: CallOptions = {}): Promise<Readonly<Record<string, Json>>[]> {
    return this.calls.read("budget.get", { budget }, o, true);
  }

  /**
   * Returns the charges of all sessions, grouped by any of "day", "agent", "model" and "tool".
   *
   * `since` and `until` are dates such as "2026-10-07".
   */
  usage(
    by: readonly string[],
    o: { since?: string | undefined; until?: string | undefined } & CallOptions = {},
  ): Promise<Readonly<Record<string, Json>>[]> {
    return this.calls.read("budget.usage", { by, from: o.since, to: o.until }, o, true);
  }

  /**
   * Atomically reserves the maximum cost of a call from all budgets that apply to it.
   *
   * Throws `QuotaExceeded` if any budget is insufficient. A reservation that is neither settled nor released expires
   * after `ttlMs` (default: 10 minutes).
   */
  async reserve(most: Spending & Spender & { ttlMs?: number | undefined } & RepeatableOptions): Promise<Reservation> {
    const { agent, session, labels = [], model, tool } = most;
    const params: contract.Reserve = {
      agent,
      session,
      labels,
      model,
      tool,
      ...amounts(most),
      ttl_ms: Math.ceil(most.ttlMs ?? 600_000),
    };
    const how = { decimals: true };
    const result = await this.calls.write("budget.reserve", params, most, how);
    return { id: result.id, reserved: texts(result.reserved), expires: new Date(result.expires_at) };
  }

  /**
   * Charges the actual usage, even if it exceeds the reservation.
   *
   * A unit (tokens, money or calls) that is omitted is charged at its reserved amount.
   */
  async settle(reservation: Reservation, spent: Spending & RepeatableOptions = {}): Promise<Settlement> {
    const params: contract.SettleReservation = { id: reservation.id, ...amounts(spent) };
    const how = { decimals: true };
    const result = await this.calls.write("budget.settle", params, spent, how);
    return { spent: texts(result.spent), over: texts(result.over), isLate: result.late };
  }

  /** Releases a reservation without charging anything. */
  async release(reservation: Reservation, o: RepeatableOptions = {}): Promise<void> {
    await this.calls.write("budget.release", { id: reservation.id }, o);
  }
}

/** Other members are tolerated unless they may be a misspelled limit or period, without which the budget would be wrong. */
function checkLimits({
  tokens,
  money,
  calls,
  period,
  id: _id,
  signal: _signal,
  ...others
}: Parameters<Budgets["set"]>[1]): void {
  const isUnlimited = (tokens ?? money ?? calls) === undefined;
  const isPeriod = (name: string): boolean =>
    name === "per" || (resembles(name, "period") && ["day", "month"].includes(Object(others)[name]));
  const unknown = Object.keys(others).filter((name) => isUnlimited || (period === undefined && isPeriod(name)));
  if (unknown.length > 0) {
    throw new TypeError(`unknown option ${unknown.join(", ")}; the options are tokens, money, calls and period`);
  }
}

/** Throws for an amount under a name such as `token` or `usd`, whose unit would be unlimited or wrongly charged. */
function checkUnits(given: Spending): void {
  const missing = UNITS.filter((unit) => given[unit] === undefined);
  for (const [name, value] of Object.entries(given)) {
    const unit = missing.find((one) => resembles(name, one) || (one === "money" && /^(max_?)?(usd|cost|dollars)/i.test(name)));
    if (unit && /^[\d.]+(e-?\d+)?$/.test(String(value))) {
      throw new TypeError(`unknown option ${name}; did you mean ${unit}?`);
    }
  }
}

/** Returns whether a name has the letters of another, but for a typo or an affix such as `max`. */
function resembles(name: string, unit: string): boolean {
  const word = name.toLowerCase().replace(/max|limit|_/g, "");
  const typos = [...new Set(word + unit)].filter((letter) => !(word.includes(letter) && unit.includes(letter)));
  return typos.length <= 2;
}

function amounts(given: Spending): Pick<contract.Reserve, "tokens" | "money" | "calls"> {
  checkUnits(given);
  const { tokens, money, calls } = given;
  // A product such as 123 * 1.5e-7 has rounding noise beyond the digits that the server accepts.
  const counted = typeof money === "number" ? Number(money.toFixed(DIGITS_MAX)) : money;
  return { tokens, money: exact(counted), calls };
}

function texts(result: contract.Quantities | null): Amounts {
  return Object.fromEntries(Object.entries(result ?? {}).map(([unit, amount]) => [unit, String(amount)]));
}
