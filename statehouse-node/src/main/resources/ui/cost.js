/** Formats the cost of model calls, which may be estimated or unknown. */
import { digits, plural } from "./time.js";

/** Twelve decimals keep every real price, and drop the noise of floating-point sums. */
const DOLLARS = new Intl.NumberFormat("en-US", { style: "currency", currency: "USD", maximumFractionDigits: 12 });

/** Formats an amount as `statehousectl` does, with its cents and any further digits: $1,250.00 or $0.0031. */
export const money = (/** @type {unknown} */ usd) => (Number.isFinite(Number(String(usd))) ? DOLLARS.format(/** @type {`${number}`} */ (String(usd))) : "unknown cost");

const CENTS = new Intl.NumberFormat("en-US", { style: "currency", currency: "USD" });

/** Rounds an amount to cents, but keeps two significant digits: $1,200.70 or $0.0031. */
export const rounded = (/** @type {unknown} */ usd) => (Number(usd) >= 0.1 ? CENTS.format(/** @type {`${number}`} */ (String(usd))) : money(Number(usd).toPrecision(2)));

/** Returns the cost of some totals without its estimated part. A difference of doubles is exact only to 15 digits of the total. */
export const pricedCost = (/** @type {any} */ { cost_usd: all, estimated_usd: estimated }) =>
    Number(estimated) > 0 ? (Number(all) - Number(estimated)).toFixed(Math.max(0, 15 - Number(all).toFixed(0).length)) : all;

/** Formats an amount in one of a budget's units. */
export const amountOf = (/** @type {string} */ unit, /** @type {any} */ amount) => (unit === "money" ? money : digits)(amount ?? 0);

/**
 * Returns the text for the token totals of a session; empty if nothing was charged.
 *
 * @param {any} totals
 * @param {typeof money} [format]
 */
export function totalCost(totals, format = rounded) {
    const unpriced = Number(totals?.unpriced_calls ?? 0);
    if (!(Number(totals?.cost_usd) > 0)) {
        return unpriced > 0 ? "unknown cost" : "";
    }
    const amounts = [pricedCost(totals), totals.estimated_usd].filter(usd => Number(usd) > 0);
    return `${amounts.map(format).join(" + ")}${totals.estimated_calls ? " estimated" : ""}${unpriced > 0 ? ` + ${plural(unpriced, "call")} of unknown cost` : ""}`;
}

/**
 * Returns the text for one call.
 *
 * @param {number | undefined} usd
 * @param {string | undefined} basis the event's `cost_basis`
 */
export const callCost = (usd, basis) => (basis === "cached" ? "cached" : totalCost({ cost_usd: usd, estimated_calls: basis === "estimated", unpriced_calls: basis === "unknown" }, money));
