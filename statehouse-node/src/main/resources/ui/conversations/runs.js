/** Lists runs, and finds the unfinished ones that read a version. */
import { eachOf, orNull, query, read } from "../api.js";
import { parsePlain } from "../json.js";
import { listsRead } from "./events.js";
import { inputOf } from "./input.js";

/** Returns a run's status, in which queued and stopped runs differ from paused and cancelled ones. */
export const statusOf = (/** @type {any} */ run) => (run.is_queued ? "queued" : run.cancellation?.is_stop ? "stopped" : run.status);

export const isUnfinished = (/** @type {any} */ run) => !/completed|failed|cancelled|superseded/.test(run.status);

/** The runs of one session. Inputs, and full pages of ended runs, are read only once. */
export class RunCache {
    #ended = { runs: /** @type {any[]} */ ([]), after: undefined };
    #inputs = new Map();

    /**
     * @param {string} ns
     * @param {string} id
     */
    constructor(ns, id) {
        this.ns = ns;
        this.id = id;
    }

    /**
     * Returns the runs that are unfinished or have changed since a time, oldest first. `given` is each one's stored input.
     *
     * @param {number} ms
     * @param {AbortSignal} signal
     */
    async since(ms, signal) {
        let { runs, after } = this.#ended;
        do {
            const page = await query(this.ns, "runs.list", { session_id: this.id, after }, signal);
            [runs, after] = [[...runs, ...page.runs], page.next];
            if (after && !runs.some(isUnfinished)) {
                this.#ended = { runs, after };
            }
        } while (after);
        return eachOf(runs.filter(run => isUnfinished(run) || Date.parse(run.updated_at) >= ms), async run => {
            if ((run.entry || run.is_queued || run.cancellation) && !this.#inputs.has(run.id)) {
                this.#inputs.set(run.id, inputOf(await orNull(query(this.ns, "runs.get", { session_id: this.id, id: run.id }, signal))));
            }
            return { ...run, given: this.#inputs.get(run.id) };
        });
    }
}

/**
 * Reads pages of `runs.list` until it has the wanted number of runs.
 *
 * @param {string} ns
 * @param {object} filter
 * @param {number} wanted
 * @param {AbortSignal} signal
 */
export async function listRuns(ns, filter, wanted, signal) {
    const runs = [];
    let after;
    while (runs.length < wanted && after !== null) {
        const page = await query(ns, "runs.list", { ...filter, after }, signal);
        runs.push(...page.runs);
        after = page.next ?? null;
    }
    return { runs, hasMore: after !== null };
}

/**
 * Returns whether a run recorded a read of a version; null if that depends on an event that is too large to examine.
 *
 * @param {string} ns
 * @param {any} run
 * @param {any} ref a VersionRef
 * @param {AbortSignal} signal
 */
async function hasRead(ns, { session_id, id }, ref, signal) {
    let isCertain = true;
    for (let after = 0; ; ) {
        /** @type {{ events: any[], after: number }} */
        const page = await query(ns, "runs.follow", { session_id, id, after }, signal);
        if (page.events.some(event => listsRead(parsePlain(event.payload ?? "null"), ref))) {
            return true;
        }
        isCertain &&= !page.events.some(event => event.payload_parts);
        if (Number(page.after) === after) {
            return isCertain ? false : null;
        }
        after = Number(page.after);
    }
}

/**
 * Starts from the unfinished runs of every readable namespace, because a version may have any number of past readers.
 *
 * @param {any} ref a VersionRef
 * @param {AbortSignal} signal
 */
export async function unfinishedReaders(ref, signal) {
    const { namespaces } = await read("namespaces", {}, signal);
    const lists = await eachOf(namespaces, async (/** @type {string} */ ns) => (await listRuns(ns, {}, Infinity, signal)).runs.map(run => ({ ns, run })));
    const examined = await eachOf(lists.flat(), async ({ ns, run }) => ({ ns, run, isReader: await hasRead(ns, run, ref, signal) }));
    return { readers: examined.filter(one => one.isReader), uncertain: examined.filter(one => one.isReader === null) };
}
