/** Reads stored values as plain JSON, including those that are stored in parts. */
import { call, read } from "../api.js";
import { parsePlain } from "../json.js";

/** @typedef {import("./steps.js").Item} Item */

/** A larger value is not fetched. */
export const PARTS_BYTES_MAX = 32 << 20;

const PAGE = 1_000;
const THREAD_MARKERS = "0/statehouse-thread/";

/**
 * Fetches the JSON text of a value that is stored in parts.
 *
 * @param {string} namespace
 * @param {string[]} hashes in base64
 * @param {AbortSignal} signal
 */
export async function joinParts(namespace, hashes, signal) {
    const decoder = new TextDecoder();
    let text = "";
    for (const sha256 of hashes) {
        const { content } = await call("part", { namespace, sha256 }, signal);
        text += decoder.decode(Uint8Array.from(atob(content), character => character.charCodeAt(0)), { stream: true });
    }
    return text;
}

/**
 * Reverses the adapters' wrapping of a value that is not valid JSON or is nested too deeply.
 *
 * @param {any} value
 */
export function unpack(value) {
    const text = value?.$json ?? value?.text;
    try {
        return typeof text === "string" && Object.keys(value).length === 1 ? parsePlain(text) : value;
    } catch {
        return value;
    }
}

/** The keys of one agent. */
export class AgentStore {
    /**
     * @param {string} namespace
     * @param {string} agentId
     * @param {AbortSignal} signal
     */
    constructor(namespace, agentId, signal) {
        this.namespace = namespace;
        this.agentId = agentId;
        this.signal = signal;
    }

    /** Returns the store of another agent in the same namespace. */
    of(/** @type {string} */ agentId) {
        return new AgentStore(this.namespace, agentId, this.signal);
    }

    /**
     * @param {string} key
     * @returns {Promise<(Item & { value: any }) | undefined>}
     */
    async get(key) {
        const entry = await read("state", { namespace: this.namespace, agentId: this.agentId, key, options: { parts: true } }, this.signal);
        return entry.exists ? this.item(key, entry) : undefined;
    }

    /**
     * Returns the entries with a prefix in key order.
     *
     * @param {string} prefix
     * @param {{ limit?: number, after?: string, isReversed?: boolean }} [options] after = the key that precedes the first one in this order
     * @returns {Promise<(Item & { value: any })[]>}
     */
    async scan(prefix, { limit = Infinity, after, isReversed = false } = {}) {
        const list = { order: isReversed ? "LIST_ORDER_LAST_KEY" : "LIST_ORDER_FIRST_KEY", after, limit: Number.isSafeInteger(limit) ? String(limit) : undefined };
        const request = { namespace: this.namespace, agentId: this.agentId, prefix, pageSize: Math.min(PAGE, limit), list };
        const items = [];
        let pageToken = "";
        do {
            const page = await read("scan", { ...request, pageToken }, this.signal);
            items.push(...(await Promise.all(page.entries.map((/** @type {any} */ entry) => this.item(entry.key, entry)))));
            pageToken = page.nextPageToken;
        } while (pageToken && items.length < limit);
        return items;
    }

    /**
     * Returns the number of keys.
     *
     * @returns {Promise<number>}
     */
    async count() {
        const { keys } = await read("keys", { namespace: this.namespace, agentId: this.agentId }, this.signal);
        return keys.filter((/** @type {string} */ key) => !key.startsWith(THREAD_MARKERS)).length;
    }

    /**
     * @param {string} key
     * @param {any} entry a StateEntry or a GetStateResponse
     */
    async item(key, { json, parts, version, wallTimeMs }) {
        const isTooLarge = Number(parts?.bytes) > PARTS_BYTES_MAX;
        const value = isTooLarge ? { "@omitted": true } : parsePlain(parts ? await joinParts(this.namespace, parts.sha256, this.signal) : json);
        return { value, ms: Number(wallTimeMs), ref: { namespace: this.namespace, agentId: this.agentId, key, version } };
    }
}
