/** Selects the part of a thread that is read, so that the cost of opening it does not depend on its length. */

/** @typedef {import("./steps.js").Item} Item */
/** @typedef {import("./store.js").AgentStore} AgentStore */

/**
 * The first `limit` items, or those from the position that `firstOf` derives from the position of the last item.
 *
 * @typedef {{ limit: number } | { firstOf: (last: number) => number }} Range
 */

/**
 * Consecutive items of a thread. Appending to the thread does not change their positions.
 *
 * @typedef {{ items: Item[], hasEarlier: boolean, note?: string }} Slice
 */

/** @type {Range} */
export const WHOLE = { limit: Infinity };

/** @type {Slice} */
export const EMPTY = { items: [], hasEarlier: false };

/** Reading this many unwanted items is cheaper than another request. */
const GAP_MAX = 20;

const itemKey = (/** @type {string} */ prefix, /** @type {number} */ number) => prefix + String(number).padStart(19, "0");

const itemNumber = (/** @type {Item} */ item) => Number(item.ref.key.slice(item.ref.key.lastIndexOf("/") + 1));

/**
 * Returns the indexes that a range selects from a list, excluding the end.
 *
 * @param {number} length
 * @param {Range} range
 */
export const indexesOf = (length, range) => ("limit" in range ? [0, Math.min(length, range.limit)] : [Math.max(0, range.firstOf(length) - 1), length]);

/**
 * @param {Item[]} items
 * @param {number} from the index of the first item in its list
 * @returns {Slice}
 */
export const sliceAt = (items, from) => ({ items: items.map((item, index) => ({ ...item, position: from + index + 1 })), hasEarlier: from > 0 });

/**
 * Selects a range of a list that had to be read whole.
 *
 * @param {Item[]} all
 * @param {Range} range
 */
export function sliceOf(all, range) {
    const [from, to] = indexesOf(all.length, range);
    return sliceAt(all.slice(from, to), from);
}

/**
 * Reads a range of a list whose keys end in ascending item numbers, which serve as positions.
 *
 * @param {AgentStore} store
 * @param {string} prefix
 * @param {Range} range
 * @param {{ least?: number, last?: number }} [bounds] the item numbers that belong to the list, as far as they are known
 * @returns {Promise<Slice>}
 */
export async function readList(store, prefix, range, { least = 0, last } = {}) {
    const placed = (/** @type {Item[]} */ items) => items.filter(item => itemNumber(item) >= least && itemNumber(item) <= (last ?? Infinity)).map(item => ({ ...item, position: itemNumber(item) }));
    if ("limit" in range) {
        return { items: placed(await store.scan(prefix, { limit: range.limit, after: least > 0 ? itemKey(prefix, least - 1) : undefined })), hasEarlier: false };
    }
    last ??= (await store.scan(prefix, { limit: 1, isReversed: true })).map(itemNumber).at(0);
    if (last === undefined || last < least) {
        return EMPTY;
    }
    const first = Math.max(least, range.firstOf(last));
    // One more item shows whether there are earlier ones.
    const found = placed(await store.scan(prefix, { limit: last - first + 2, after: itemKey(prefix, last + 1), isReversed: true })).reverse();
    const items = found.filter(item => item.position >= first);
    return { items, hasEarlier: items.length < found.length };
}

/**
 * Reads the items that have some numbers, in the order given.
 *
 * @param {AgentStore} store
 * @param {string} prefix
 * @param {number[]} numbers
 */
export async function readItems(store, prefix, numbers) {
    const sorted = numbers.toSorted((one, other) => one - other);
    const starts = sorted.filter((number, index) => index === 0 || number - sorted[index - 1] > GAP_MAX);
    const ends = sorted.filter((number, index) => index === sorted.length - 1 || sorted[index + 1] - number > GAP_MAX);
    const runs = await Promise.all(starts.map((start, index) => store.scan(prefix, { limit: ends[index] - start + 1, after: start > 0 ? itemKey(prefix, start - 1) : undefined })));
    const found = new Map(runs.flat().map(item => [itemNumber(item), item]));
    return numbers.flatMap(number => found.get(number) ?? []);
}
