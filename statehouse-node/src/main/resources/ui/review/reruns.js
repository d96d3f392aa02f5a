/** Summarizes and aligns the results of reruns. Clients store them unchecked, so any field may have any type. */
import { asList, firstText, isObject } from "../conversations/messages.js";
import { stringifyPlain } from "../json.js";

/** @typedef {{ number: number, session_id: string, result: any }} Case */

/** The class and label of each status, most important first. */
export const STATUSES = new Map(Object.entries({
    different: ["minus", "acted differently"],
    failed: ["minus", "failed the check"],
    error: ["past", "could not run"],
    skipped: ["past", "skipped"],
    minor: ["", "differed slightly"],
    same: ["plus", "acted the same"],
}));

/** @type {(result: any) => string[]} */
export const findingsOf = result => asList(result?.findings).filter(finding => typeof finding === "string");

/** Sorts cases by the importance of their status. */
export function byImportance(/** @type {Case[]} */ cases) {
    const order = [...STATUSES.keys()];
    return cases.toSorted((one, other) => order.indexOf(one.result?.status) - order.indexOf(other.result?.status) || one.number - other.number);
}

/** Returns each finding with its number of conversations. Repeats of a conversation count once. */
export function summaryOf(/** @type {Case[]} */ cases) {
    /** @type {Map<string, Set<string>>} */
    const sessions = new Map();
    for (const { session_id: id, result } of cases) {
        findingsOf(result).forEach(finding => sessions.set(finding, (sessions.get(finding) ?? new Set()).add(id)));
    }
    return [...sessions].map(([finding, ids]) => ({ finding, count: ids.size }));
}

/**
 * Returns the turns of a result. Each side has its answer and its calls, each with the difference that it is part of.
 *
 * @param {any} result
 */
export function comparedTurns(result) {
    const identity = (/** @type {any} */ call) => stringifyPlain([call?.tool, call?.turn, call?.arguments], true);
    const inputs = asList(result?.inputs);
    const count = Math.max(1, inputs.length);
    const sides = ["recorded", "now"].map(side => {
        /** @type {{ call: any, difference?: any }[]} */
        const calls = asList(result?.[side]?.calls).filter(isObject).map(call => ({ call }));
        for (const difference of asList(result?.differences).filter(one => isObject(one?.[side]))) {
            // Of two equal calls, the second is the extra one. A shortened result may not list the call at all.
            const listed = calls.findLast(one => !one.difference && identity(one.call) === identity(difference[side]));
            if (listed) {
                listed.difference = difference;
            } else {
                calls.push({ call: difference[side], difference });
            }
        }
        const turnOf = (/** @type {any} */ { turn }) => (Number.isInteger(turn) && turn >= 0 && turn < count ? turn : count - 1);
        return (/** @type {number} */ turn) => ({ calls: calls.filter(({ call }) => turnOf(call) === turn), answer: firstText(asList(result?.[side]?.answers)[turn]) });
    });
    return Array.from({ length: count }, (_, turn) => ({ input: firstText(inputs[turn]), recorded: sides[0](turn), now: sides[1](turn) }));
}
