/** The calls of the contract, over the Connect protocol. Only those that change nothing stand here. */
import { readAnswer } from "./json.js";
import { place } from "./place.js";
import { signal } from "./signal.js";
import { token } from "./token.js";

/** Relative to ui/files/HASH/, so that requests keep the path prefix of a reverse proxy. */
const PACKAGE = new URL("../../../statehouse.v1.", import.meta.url).href;
const ENVELOPE_BYTES = 5;
const END = 2;
const PAUSE_MAX_MS = 30_000;

/** All that the page asks. */
export const CALLS = /** @type {const} */ ({
    activity: "ActivityService/GetActivity",
    commit: "ActivityService/GetCommit",
    compare: "TimelineService/CompareTimeline",
    agentLayer: "AgentService/Query",
    agents: "StatehouseService/ListAgents",
    caller: "CallerService/GetCaller",
    diff: "HistoryService/Diff",
    examine: "ClusterService/ExamineNode",
    explain: "HistoryService/Explain",
    keys: "StatehouseService/ListKeys",
    members: "MemberService/ListMembers",
    namespaces: "StatehouseService/ListNamespaces",
    replay: "StatehouseService/Replay",
    scan: "StatehouseService/ScanPrefix",
    state: "StatehouseService/GetState",
    timelines: "TimelineService/ListTimelines",
    transaction: "StatehouseService/GetTransaction",
    version: "StatehouseService/GetStateAtVersion",
    versions: "HistoryService/ListVersions",
    watch: "WatchService/Watch",
});

/** @typedef {keyof typeof CALLS} Call */

/** Why there is no answer. */
export class Problem extends Error {
    /**
     * @param {string} kind as ErrorCode has it, UNREACHABLE when the node did not answer
     * @param {string} message
     * @param {Record<string, string>} [details]
     * @param {string} [trace]
     */
    constructor(kind, message, details = {}, trace = "") {
        super(message);
        this.kind = kind;
        this.details = details;
        this.trace = trace;
    }
}

/** Since when this node does not answer; 0 = it does. */
export const silentSince = signal(0);

/** Whether reads are answered by this node alone, because there is no leader. */
export const isAlone = signal(false);

/** Whether a call was refused because it showed no token that is known. */
export const isSignedOut = signal(false);

/** Calls that name a timeline with their options. Of the others, some do so with each key, some by themselves, and most are about none. */
const ON_ONE_TIMELINE = new Set(["activity", "agents", "keys", "replay", "scan", "state", "version", "versions"]);

/**
 * The request as JSON, about the timeline that is looked at where it names no other.
 *
 * @param {Call} name
 * @param {any} request
 */
function written(name, request) {
    const timeline = Number(place.peek().query.timeline ?? 0);
    const placed = { ...request };
    if (ON_ONE_TIMELINE.has(name)) {
        placed.options = { timeline, ...request.options };
    } else if (name === "agentLayer" || name === "watch") {
        placed.timeline = timeline;
    } else {
        for (const part of ["before", "after", "version"]) {
            placed[part] = request[part] && { timeline, ...request[part] };
        }
    }
    return JSON.stringify(timeline ? placed : request);
}

/** How long a call may wait, such as for a leader. */
const TIMEOUT_MS = 5_000;

/** A node that is there has answered by then, or marked in a watch how far it has looked. */
const SILENCE_MS = 3 * TIMEOUT_MS;

const hex = (/** @type {number} */ bytes) =>
    Array.from(crypto.getRandomValues(new Uint8Array(bytes)), byte => byte.toString(16).padStart(2, "0")).join("");

/**
 * @param {Call} name
 * @param {string} type
 * @param {BodyInit} body
 * @param {AbortSignal} [signal]
 * @param {string} [shown] another token than that of this tab
 */
async function send(name, type, body, signal, shown = token.value) {
    const trace = hex(16);
    /** @type {Record<string, string>} */
    const headers = { "Content-Type": type, traceparent: `00-${trace}-${hex(8)}-00` };
    if (/[^ -~]/.test(shown)) {
        throw new Problem("INVALID_REQUEST", "This is no token: it has characters that no token has");
    }
    if (shown) {
        headers.Authorization = `Bearer ${shown}`;
    }
    if (type === "application/json") {
        headers["Connect-Timeout-Ms"] = String(TIMEOUT_MS);
    }
    // A machine without power or network refuses nothing. A replay may look for long before it has something to say.
    const silence = new AbortController();
    const timer = setTimeout(() => name !== "replay" && silence.abort(), SILENCE_MS);
    try {
        const response = await fetch(PACKAGE + CALLS[name], { method: "POST", headers, body, signal: AbortSignal.any([silence.signal, signal ?? silence.signal]), cache: "no-store" });
        silentSince.value = 0;
        return { response, trace };
    } catch (e) {
        if (signal?.aborted) {
            throw e;
        }
        silentSince.value ||= Date.now();
        throw new Problem("UNREACHABLE", "this node does not answer");
    } finally {
        clearTimeout(timer);
    }
}

/**
 * @param {any} error as the protocol writes it
 * @param {string} trace
 */
function problem(error, trace) {
    const more = error.details?.[0]?.debug ?? {};
    const kind = more.code ?? String(error.code ?? "unknown").toUpperCase();
    if (kind === "UNAUTHENTICATED") {
        isSignedOut.value = true;
    }
    return new Problem(kind, error.message ?? "no reason was given", more.details, trace);
}

/**
 * Calls, and answers fields by the names that JSON gives them; values stay text.
 *
 * @param {Call} name
 * @param {object} request
 * @param {AbortSignal} [signal]
 * @param {string} [shown] another token than that of this tab
 * @returns {Promise<any>}
 */
export async function call(name, request, signal, shown) {
    const { response, trace } = await send(name, "application/json", written(name, request), signal, shown);
    const text = await response.text();
    let answer;
    try {
        answer = readAnswer(text);
    } catch {
        throw new Problem(`HTTP ${response.status}`, text.slice(0, 300) || response.statusText, {}, trace);
    }
    if (!response.ok) {
        throw problem(answer, trace);
    }
    return answer;
}

/** Calls that tell how fresh their answer must be. */
const FRESH = new Set([...ON_ONE_TIMELINE, "commit", "diff", "explain", "namespaces"]);

/**
 * Asks, and without a leader once more for what this node has by itself.
 *
 * @template T
 * @param {(options: object) => Promise<T>} ask
 * @returns {Promise<T>}
 */
async function withoutLeaderToo(ask) {
    if (!isAlone.value) {
        try {
            return await ask({});
        } catch (e) {
            if (!(e instanceof Problem && (e.kind === "NOT_READY" || e.kind === "NOT_LEADER"))) {
                throw e;
            }
            isAlone.value = true;
        }
    }
    return ask({ consistency: "CONSISTENCY_LOCAL" });
}

/**
 * The same for a read: without a leader this node answers by what it has, and says so.
 *
 * @param {Call} name
 * @param {any} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export const read = (name, request, signal) =>
    FRESH.has(name)
        ? withoutLeaderToo(more => call(name, { ...request, options: { format: "VALUE_FORMAT_JSON", ...request.options, ...more } }, signal))
        : call(name, request, signal);

/**
 * What was asked about the past; null where there is nothing of it, or no more.
 *
 * @template T
 * @param {Promise<T>} answer
 * @returns {Promise<T | null>}
 */
export const orNothing = answer =>
    answer.catch(e => {
        if (e instanceof Problem && /NOT_FOUND|COMPACTED/.test(e.kind)) {
            return null;
        }
        throw e;
    });

/**
 * A listing in pages. A caller that wants more of the same goes on where it ended.
 *
 * @template T
 * @param {Call} name
 * @param {(answer: any) => T[]} itemsOf
 * @returns {(request: object, pages: number, signal: AbortSignal) => Promise<{ items: T[], hasMore: boolean }>}
 */
export function listing(name, itemsOf) {
    let known = { id: "", items: /** @type {T[]} */ ([]), pages: 0, pageToken: "" };
    return async (request, pages, signal) => {
        const id = written(name, request);
        let found = known.id === id && known.pages < pages ? known : { id, items: [], pages: 0, pageToken: "" };
        while (found.pages < pages && (found.pages === 0 || found.pageToken)) {
            const answer = await read(name, { ...request, pageToken: found.pageToken }, signal);
            found = { id, items: [...found.items, ...itemsOf(answer)], pages: found.pages + 1, pageToken: answer.nextPageToken };
        }
        known = found;
        return { items: found.items, hasMore: found.pageToken !== "" };
    };
}

/**
 * Commits of the past, of each value only how it begins.
 *
 * @param {object} request as ReplayRequest has it
 * @param {AbortSignal} [signal]
 * @returns {Promise<any[]>}
 */
export const commits = (request, signal) =>
    withoutLeaderToo(async more => {
        const events = [];
        for await (const event of stream("replay", { ...request, options: { format: "VALUE_FORMAT_START", ...more } }, signal)) {
            events.push(event);
        }
        return events;
    });

/**
 * The messages of a stream, until it ends or the signal ends it.
 *
 * @param {Call} name
 * @param {object} request
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<any, void>}
 */
export async function* stream(name, request, signal) {
    const message = new TextEncoder().encode(written(name, request));
    const body = new Uint8Array(ENVELOPE_BYTES + message.length);
    new DataView(body.buffer).setUint32(1, message.length);
    body.set(message, ENVELOPE_BYTES);
    const { response, trace } = await send(name, "application/connect+json", body, signal);
    if (!response.ok || !response.body) {
        throw new Problem(`HTTP ${response.status}`, (await response.text()).slice(0, 300), {}, trace);
    }
    for await (const { flags, text } of envelopes(response.body, name === "watch", signal)) {
        const answer = readAnswer(text);
        if (flags & END) {
            if (answer.error) {
                throw problem(answer.error, trace);
            }
            return;
        }
        yield answer;
    }
    silentSince.value ||= Date.now();
    throw new Problem("UNREACHABLE", "the connection to this node was lost", {}, trace);
}

/**
 * @param {ReadableStream<Uint8Array>} stream
 * @param {boolean} hasMarks whether a long silence means that the node is lost
 * @param {AbortSignal} [signal]
 */
async function* envelopes(stream, hasMarks, signal) {
    const reader = stream.getReader();
    const end = () => reader.cancel().catch(() => {});
    const text = new TextDecoder();
    let left = new Uint8Array(0);
    try {
        while (true) {
            const size = left.length < ENVELOPE_BYTES ? Infinity : new DataView(left.buffer, left.byteOffset).getUint32(1);
            if (left.length >= ENVELOPE_BYTES + size) {
                yield { flags: left[0], text: text.decode(left.subarray(ENVELOPE_BYTES, ENVELOPE_BYTES + size)) };
                left = left.subarray(ENVELOPE_BYTES + size);
                continue;
            }
            const timer = setTimeout(() => hasMarks && end(), SILENCE_MS);
            const { done, value } = await reader.read();
            clearTimeout(timer);
            if (done) {
                return;
            }
            left = joined(left, value);
        }
    } catch (e) {
        if (!signal?.aborted) {
            return;
        }
        throw e;
    } finally {
        end();
    }
}

/**
 * @param {Uint8Array} first
 * @param {Uint8Array} second
 */
function joined(first, second) {
    const both = new Uint8Array(first.length + second.length);
    both.set(first);
    both.set(second, first.length);
    return both;
}

/**
 * How long to wait before a try: 1, 2, 4 … 30 s.
 *
 * @param {number} tries those before it
 */
export const pauseBefore = tries => Math.min(PAUSE_MAX_MS, 1_000 * 2 ** tries);

/**
 * Asks the agent layer, which reads what agents have written in forms that it knows.
 *
 * @param {string} namespace
 * @param {string} method
 * @param {object} params
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export async function query(namespace, method, params, signal) {
    const { result } = await call("agentLayer", { namespace, method, params }, signal);
    return readAnswer(result);
}
