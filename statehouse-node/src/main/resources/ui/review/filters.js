/** Converts the URL of a review page to the parameters of `runs.totals` and `runs.find`. */

const DAY_MS = 86_400_000;
const DEFAULT_DAYS = 7;
const SCORE = /^(.+?)\s*=\s*(-?\d*\.?\d+)?(\.\.)?(-?\d*\.?\d+)?$/s;

/**
 * Returns the inclusive UTC dates that the URL selects: `since` and `until`, or the last `days`.
 *
 * @param {Record<string, string>} query
 * @param {number} now
 */
export function periodOf({ since, until, days }, now) {
    const end = Date.parse(until) || now;
    const before = (/** @type {number} */ count) => new Date(end - count * DAY_MS).toISOString().slice(0, 10);
    return { since: since || before((/^[1-9]\d{0,3}$/.test(days) ? Number(days) : DEFAULT_DAYS) - 1), until: until || before(0) };
}

/** Returns a label filter as NAME=VALUE. A value alone is a user. */
export const labelOf = (/** @type {string | undefined} */ text) => (!text || text.includes("=") ? text : `user=${text}`);

/** Parses NAME, NAME=VALUE or NAME=MIN..MAX, as `statehousectl runs find --score` does. */
function scoreOf(/** @type {string} */ text) {
    const [, name = text, min, dots, max] = SCORE.exec(text) ?? [];
    if (/[=<>]/.test(name) || (max && !dots)) {
        throw new Error(`“${text}” is not a score filter. Use a name, quality=1 or quality=0..0.5.`);
    }
    const bound = (/** @type {string | undefined} */ digits) => (digits ? Number(digits) : undefined);
    return { name, min: bound(min), max: bound(dots ? max : min) };
}

/** @param {Record<string, string>} query */
export function filtersOf({ agent, label, status, tool, score, text, sort }) {
    const [, name, value] = /^(.*?)=(.*)$/s.exec(labelOf(label) ?? "") ?? [];
    const all = { agent, labels: label && { [name]: value }, status, tool, score: score && scoreOf(score), text, sort };
    return Object.fromEntries(Object.entries(all).filter(([, given]) => given));
}
