/** Lays out the tree of timelines: one row each, with lines from parents to their forks. */

export const ROW_PX = 32;
const MIDDLE = ROW_PX / 2;

/**
 * Returns main and its descendants, each with its fork position in percent of the width. Children follow their parent, newest
 * first, so that no lines cross.
 *
 * @param {any[]} all TimelineInfo messages
 * @returns {any[]}
 */
export function lineage(all) {
    const forks = [...new Set(all.map(one => Number(one.forkTs)))].sort((one, other) => one - other);
    const placeOf = (/** @type {any} */ one) => (100 * (forks.indexOf(Number(one.forkTs)) + 1)) / (forks.length + 1);
    /** @type {(parent: number) => any[]} */
    const below = parent =>
        all
            .filter(one => one.parent === parent)
            .sort((one, other) => Number(other.forkTs) - Number(one.forkTs))
            .flatMap(one => [{ ...one, x: placeOf(one) }, ...below(one.number)]);
    return [{ number: 0, name: "main", x: 0 }, ...below(0)];
}

/**
 * Returns the SVG path of a row: its own line, and the connectors that pass through it.
 *
 * @param {any[]} rows
 * @param {number} index
 */
export const pathOf = (rows, index) =>
    rows.reduce((path, { x, parent }, to) => {
        const from = rows.findIndex(row => row.number === parent);
        const isPassed = from >= 0 && from <= index && index <= to;
        return isPassed ? `${path}M${x} ${index === from ? MIDDLE : 0}V${index === to ? MIDDLE : ROW_PX}` : path;
    }, `M${rows[index].x} ${MIDDLE}H100`);
