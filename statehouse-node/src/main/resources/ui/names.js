/** Shortens long names. */

/** Returns the function of a session that holds one guarded call outside any run. */
export const calledIn = (/** @type {string} */ id) => /^statehouse-call\/(.+)\/\w{24}$/.exec(id)?.[1];

/** Returns what a session is called. The id of a call outside any run is only a hash. */
export const titleOf = (/** @type {string} */ id) => (calledIn(id) ? `${calledIn(id)} call` : id.replace(/^statehouse-model\/.+/, "model call"));

/** Shorter names fit everywhere. */
const SHORT = 24;

/** The most characters that stay visible at the end of a name. */
const END = 12;

/** The characters kept before the first one that differs from a neighbor. */
const CONTEXT = 4;

/**
 * Splits a name into a start that may be shortened, and the rest, which tells it apart from its neighbors in a sorted list.
 *
 * @param {string} name
 * @param {string[]} neighbors
 * @returns {[string, string]}
 */
export function splitName(name, neighbors) {
    const characters = [...name];
    const sharedWith = (/** @type {string[]} */ other) => (characters.findIndex((character, index) => character !== other[index]) + 1 || characters.length) - 1;
    const shared = Math.max(0, ...neighbors.map(other => sharedWith([...other])));
    const at = characters.length <= SHORT ? 0 : Math.min(characters.length - END, shared > 2 * CONTEXT ? shared - CONTEXT : Infinity);
    return [characters.slice(0, at).join(""), characters.slice(at).join("")];
}
