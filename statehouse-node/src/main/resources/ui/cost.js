/** Formats the cost of model calls, which may be estimated or unknown. */
import { dollars, plural } from "./time.js";

/**
 * Returns the text for the token totals of a session; empty if nothing was charged.
 *
 * @param {any} totals
 * @param {(usd: any) => string} format
 */
export function totalCost(totals, format = usd => dollars(Number(usd))) {
    const unpriced = Number(totals?.unpriced_calls ?? 0);
    if (!(Number(totals?.cost_usd) > 0)) {
        return unpriced > 0 ? "unknown cost" : "";
    }
    return `${format(totals.cost_usd)}${totals.estimated_calls ? " estimated" : ""}${unpriced > 0 ? ` + ${plural(unpriced, "call")} of unknown cost` : ""}`;
}

/**
 * Returns the text for one call.
 *
 * @param {number | undefined} usd
 * @param {string | undefined} basis the event's `cost_basis`
 */
export const callCost = (usd, basis) => (basis === "cached" ? "cached" : totalCost({ cost_usd: usd, estimated_calls: basis === "estimated", unpriced_calls: basis === "unknown" }));
