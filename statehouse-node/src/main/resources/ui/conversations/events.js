/** Reads the events of a session. */
import { query } from "../api.js";
import { parsePlain } from "../json.js";
import { asList } from "./messages.js";
import { PARTS_BYTES_MAX, joinParts } from "./store.js";
import { isScore } from "./turns.js";

/** @typedef {import("./steps.js").SessionEvent & { text: string }} StoredEvent text = the payload's JSON */

/** The prefix of the system agent that stores a session. */
export const EVENTS_AGENT = "@events:";

/** Whether a recorder wrote an event. Any session can have scores. */
export const isRecorded = (/** @type {StoredEvent} */ event) => event.payload?.v === 1 && !isScore(event);

/** Whether an event's payload lists a VersionRef among its reads. */
export const listsRead = (/** @type {any} */ payload, /** @type {any} */ ref) =>
    asList(payload?.reads).some(one => one?.namespace === ref.namespace && one.agent === ref.agentId && one.key === ref.key && String(one.version) === String(ref.version));

/** Returns the number of a session's first event, which is above 1 if the session started again after a purge. */
export const firstSequenceOf = (/** @type {any} */ session) => Number(session?.first_sequence ?? 1);

/**
 * @param {string} ns
 * @param {any} event as events.read returns it
 * @param {AbortSignal} signal
 * @returns {Promise<StoredEvent>}
 */
async function parsed(ns, event, signal) {
    const { payload_parts: parts, sequence_number: sequence } = event;
    const text = parts && parts.bytes <= PARTS_BYTES_MAX ? await joinParts(ns, parts.sha256, signal) : (event.payload ?? "null");
    const ref = { namespace: ns, agentId: EVENTS_AGENT + event.session_id, key: `events/${String(sequence).padStart(19, "0")}`, version: "1" };
    return { sequence, type: event.type, ms: Date.parse(event.timestamp), payload: parsePlain(text), text, metadata: event.metadata, ref };
}

/**
 * Reads a range of events, including both ends.
 *
 * @param {string} ns
 * @param {string} id
 * @param {number} first
 * @param {number} last
 * @param {AbortSignal} signal
 */
export async function readEvents(ns, id, first, last, signal) {
    /** @type {StoredEvent[]} */
    const events = [];
    for (let from = first; from && from <= last; ) {
        const page = await query(ns, "events.read", { id, from_seq: from, limit: Math.min(2_000, last - from + 1) }, signal);
        events.push(...(await Promise.all(page.events.map((/** @type {any} */ event) => parsed(ns, event, signal)))));
        from = Number(page.next_seq ?? 0);
    }
    return events;
}

/** The events of one session that have been read so far. They are append-only, so none is read twice. */
export class EventCache {
    /** @type {StoredEvent[]} */
    events = [];

    /**
     * @param {string} ns
     * @param {string} id
     */
    constructor(ns, id) {
        this.ns = ns;
        this.id = id;
    }

    /**
     * Returns a range of events, including both ends.
     *
     * @param {number} first
     * @param {number} last
     * @param {AbortSignal} signal
     */
    async range(first, last, signal) {
        const known = this.events;
        const [before, after] = await Promise.all([
            readEvents(this.ns, this.id, first, (known[0]?.sequence ?? last + 1) - 1, signal),
            readEvents(this.ns, this.id, (known.at(-1)?.sequence ?? last) + 1, last, signal),
        ]);
        // A read that begins before a restarted session's first event runs into the known ones.
        const all = [...before.filter(event => event.sequence < (known[0]?.sequence ?? Infinity)), ...known, ...after];
        this.events = all.length > this.events.length ? all : this.events;
        return all.filter(event => event.sequence >= first && event.sequence <= last);
    }
}
