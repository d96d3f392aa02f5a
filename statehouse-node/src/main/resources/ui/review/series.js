/** Converts the response of `runs.totals` to the series of a chart. */

/** @typedef {{ name: string, color: string, values: (number | null)[] }} Series color = a CSS variable */

/** The colors of the top groups. The others are added up. */
export const COLORS = [1, 2, 3, 4, 5].map(rank => `--group-${rank}`);

/**
 * Returns a group's sums for every day of the period; undefined where it was idle.
 *
 * @param {any} totals
 * @param {any} group
 * @returns {any[]}
 */
export function dailySums(totals, group) {
    const byDay = new Map(group.days.map((/** @type {any} */ { day, sums }) => [day, sums]));
    return totals.days.map((/** @type {any} */ { day }) => byDay.get(day));
}

/**
 * @param {any} totals
 * @param {(sums: any) => unknown} measure
 * @param {any} [only] the one group to show
 * @returns {Series[]}
 */
export function seriesOf(totals, measure, only) {
    const valuesOf = (/** @type {any} */ group) => dailySums(totals, group).map(sums => (sums ? Number(measure(sums)) : 0));
    const own = (/** @type {any} */ group) => ({ name: group.name, color: COLORS[totals.groups.indexOf(group)] ?? "--bar", values: valuesOf(group) });
    if (only) {
        return [own(only)];
    }
    const rest = stacked([...totals.groups.slice(COLORS.length), totals.other].filter(Boolean).map(valuesOf)).at(-1);
    return [...totals.groups.slice(0, COLORS.length).map(own), ...(rest ? [{ name: "All others", color: "--bar", values: rest }] : [])];
}

/** Adds each row to those before it. */
export function stacked(/** @type {(number | null)[][]} */ rows) {
    /** @type {number[]} */
    let below = [];
    return rows.map(row => (below = row.map((value, index) => (value ?? 0) + (below[index] ?? 0))));
}
