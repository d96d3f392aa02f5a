/** The client for the node's API, over the Connect protocol. */
import { parseResponse, stringifyPlain } from "./json.js";
import { namespaceOf, route } from "./router.js";
import { signal } from "./signal.js";
import { PROMPT_KEY, forgetTokens, session, signInProblem, token } from "./token.js";

/** Relative to ui/files/HASH/, so that requests keep the path prefix of a reverse proxy. */
const PACKAGE = new URL("../../../statehouse.v1.", import.meta.url).href;
const ENVELOPE_BYTES = 5;
const END = 2;
const BACKOFF_MAX_MS = 30_000;

/** The RPCs that the dashboard calls. Only actions.js may use `createTimeline` and `execute`. */
export const CALLS = /** @type {const} */ ({
    activity: "ActivityService/GetActivity",
    commit: "ActivityService/GetCommit",
    compare: "TimelineService/CompareTimeline",
    agentLayer: "AgentService/Query",
    agents: "StatehouseService/ListAgents",
    archive: "ClusterService/GetArchiveStatus",
    caller: "CallerService/GetCaller",
    createTimeline: "TimelineService/CreateTimeline",
    diff: "HistoryService/Diff",
    endSignIn: "SignInService/EndSignIn",
    examine: "ClusterService/ExamineNode",
    execute: "AgentService/Execute",
    explain: "HistoryService/Explain",
    keys: "StatehouseService/ListKeys",
    members: "MemberService/ListMembers",
    namespaces: "StatehouseService/ListNamespaces",
    part: "LargeValueService/GetPart",
    redeemSignIn: "SignInService/RedeemSignIn",
    replay: "StatehouseService/Replay",
    scan: "StatehouseService/ScanPrefix",
    startSignIn: "SignInService/StartSignIn",
    state: "StatehouseService/GetState",
    states: "StatehouseService/GetStates",
    timelines: "TimelineService/ListTimelines",
    transaction: "StatehouseService/GetTransaction",
    version: "StatehouseService/GetStateAtVersion",
    versions: "HistoryService/ListVersions",
    watch: "WatchService/Watch",
});

/** @typedef {keyof typeof CALLS} Call */

/** A failed request. */
export class ApiError extends Error {
    /**
     * @param {string} kind an ErrorCode, or UNREACHABLE if the node did not respond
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

/** When this node stopped responding; 0 while it responds. */
export const unreachableSince = signal(0);

/** Whether there is no leader, so that reads are served from this node's local state. */
export const isLeaderless = signal(false);

/** Whether a request was rejected for a missing or invalid token. */
export const isSignedOut = signal(false);

/** RPCs that take the timeline in their read options. The others take it per key, as a field, or not at all. */
const ON_ONE_TIMELINE = new Set(["activity", "agents", "keys", "replay", "scan", "state", "states", "version", "versions"]);

/**
 * Serializes a request, adding the selected timeline unless the request names one or is for another namespace.
 *
 * @param {Call} name
 * @param {any} request
 */
function serialize(name, request) {
    const selected = route.peek().query;
    const { namespace } = [request, request.gets?.[0], request.version, request.after].find(part => part?.namespace) ?? {};
    const timeline = namespace === namespaceOf(selected) ? Number(selected.timeline ?? 0) : 0;
    const placed = { ...request };
    if (ON_ONE_TIMELINE.has(name)) {
        placed.options = { timeline, ...request.options };
    } else if (name === "agentLayer" || name === "watch" || request.method?.startsWith("runs.")) {
        placed.timeline = timeline;
    } else {
        for (const part of ["before", "after", "version"]) {
            placed[part] = request[part] && { timeline, ...request[part] };
        }
    }
    return stringifyPlain(timeline ? placed : request);
}

/** The server-side deadline of a unary call. */
export const TIMEOUT_MS = 5_000;

/** A live node responds, or sends a progress mark on a watch, within this time. */
const SILENCE_MS = 3 * TIMEOUT_MS;

export const randomHex = (/** @type {number} */ bytes) =>
    Array.from(crypto.getRandomValues(new Uint8Array(bytes)), byte => byte.toString(16).padStart(2, "0")).join("");

/** Loads with a person's first request, so an upgrade cannot remove the file before it is needed. */
const currentBearer = async () => (await import("./renewal.js")).currentBearer();

/** Signs out in all tabs, and revokes a person's refresh token. */
export function signOut() {
    const ended = session.peek();
    forgetTokens();
    if (ended) {
        localStorage.setItem(PROMPT_KEY, "");
    }
    if (ended?.refreshToken) {
        call("endSignIn", { refresh: { token: ended.refreshToken } }, undefined, "").catch(e => {
            signInProblem.value = `You are signed out here, but the sign-in was not revoked: ${e.message}`;
        });
    }
}

/**
 * @param {Call} name
 * @param {string} type
 * @param {BodyInit} body
 * @param {AbortSignal} [signal]
 * @param {string} [bearer] overrides this tab's token
 */
async function send(name, type, body, signal, bearer) {
    bearer ??= session.peek() ? await currentBearer() : token.peek();
    const trace = randomHex(16);
    /** @type {Record<string, string>} */
    const headers = { "Content-Type": type, traceparent: `00-${trace}-${randomHex(8)}-00` };
    if (/[^ -~]/.test(bearer)) {
        throw new ApiError("INVALID_REQUEST", "The token contains invalid characters");
    }
    if (bearer) {
        headers.Authorization = `Bearer ${bearer}`;
    }
    if (type === "application/json") {
        // Sign-in calls also wait for the identity provider.
        headers["Connect-Timeout-Ms"] = String(name.endsWith("SignIn") ? SILENCE_MS : TIMEOUT_MS);
    }
    // A dead machine does not reset the connection, so time out. Replays are exempt: they may scan for long before the first event.
    const silence = new AbortController();
    const timer = setTimeout(() => name !== "replay" && silence.abort(), SILENCE_MS);
    try {
        const response = await fetch(PACKAGE + CALLS[name], { method: "POST", headers, body, signal: AbortSignal.any([silence.signal, signal ?? silence.signal]), cache: "no-store" });
        unreachableSince.value = 0;
        return { response, trace, bearer };
    } catch (e) {
        if (signal?.aborted) {
            throw e;
        }
        unreachableSince.value ||= Date.now();
        throw new ApiError("UNREACHABLE", "this node is not responding");
    } finally {
        clearTimeout(timer);
    }
}

/**
 * @param {any} error a Connect error
 * @param {string} trace
 */
function toApiError(error, trace) {
    const more = error.details?.[0]?.debug ?? {};
    const kind = more.code ?? String(error.code ?? "unknown").toUpperCase();
    if (kind === "UNAUTHENTICATED") {
        isSignedOut.value = true;
    }
    return new ApiError(kind, error.message ?? "the node gave no reason", more.details, trace);
}

/**
 * Makes a unary call. Fields have their JSON names, and stored values remain text.
 *
 * @param {Call} name
 * @param {object} request
 * @param {AbortSignal} [signal]
 * @param {string} [bearer] overrides this tab's token
 * @returns {Promise<any>}
 */
export async function call(name, request, signal, bearer) {
    const { response, trace } = await send(name, "application/json", serialize(name, request), signal, bearer);
    const text = await response.text();
    let parsed;
    try {
        parsed = parseResponse(text);
    } catch {
        throw new ApiError(`HTTP ${response.status}`, text.slice(0, 300) || response.statusText, {}, trace);
    }
    if (!response.ok) {
        throw toApiError(parsed, trace);
    }
    return parsed;
}

/** RPCs that accept a consistency level. */
const WITH_CONSISTENCY = new Set([...ON_ONE_TIMELINE, "commit", "diff", "explain", "namespaces"]);

/** Whether a missing leader can explain an error. Slow queries and the identity provider also cause NOT_READY. */
export const mayLackLeader = (/** @type {ApiError} */ { kind, message }) =>
    (kind === "NOT_READY" || kind === "NOT_LEADER") && !/(search for sessions|comparison) timed out|identity provider/.test(message);

/**
 * Sends a request, and falls back to a local read if there is no leader.
 *
 * @template T
 * @param {(options: object) => Promise<T>} load
 * @returns {Promise<T>}
 */
async function withLocalFallback(load) {
    if (!isLeaderless.value) {
        try {
            return await load({});
        } catch (e) {
            if (!(e instanceof ApiError && mayLackLeader(e))) {
                throw e;
            }
            isLeaderless.value = true;
        }
    }
    return load({ consistency: "CONSISTENCY_LOCAL" });
}

/**
 * Makes a read call, falling back to this node's local state if there is no leader.
 *
 * @param {Call} name
 * @param {any} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export const read = (name, request, signal) =>
    WITH_CONSISTENCY.has(name)
        ? withLocalFallback(more => call(name, { ...request, options: { format: "VALUE_FORMAT_JSON", ...request.options, ...more } }, signal))
        : call(name, request, signal);

/**
 * Resolves to null if the requested history does not exist or was erased.
 *
 * @template T
 * @param {Promise<T>} parsed
 * @returns {Promise<T | null>}
 */
export const orNull = parsed =>
    parsed.catch(e => {
        if (e instanceof ApiError && /NOT_FOUND|COMPACTED/.test(e.kind)) {
            return null;
        }
        throw e;
    });

/**
 * Creates a paged listing. Asking for more pages of the same request continues after the last page.
 *
 * @template T
 * @param {Call} name
 * @param {(parsed: any) => T[]} itemsOf
 * @returns {(request: object, pages: number, signal: AbortSignal) => Promise<{ items: T[], hasMore: boolean }>}
 */
export function listing(name, itemsOf) {
    let known = { id: "", items: /** @type {T[]} */ ([]), pages: 0, pageToken: "" };
    return async (request, pages, signal) => {
        const id = serialize(name, request);
        let found = known.id === id && known.pages < pages ? known : { id, items: [], pages: 0, pageToken: "" };
        while (found.pages < pages && (found.pages === 0 || found.pageToken)) {
            const parsed = await read(name, { ...request, pageToken: found.pageToken }, signal);
            found = { id, items: [...found.items, ...itemsOf(parsed)], pages: found.pages + 1, pageToken: parsed.nextPageToken };
        }
        known = found;
        return { items: found.items, hasMore: found.pageToken !== "" };
    };
}

/**
 * Replays past commits, with only the start of each value.
 *
 * @param {object} request a ReplayRequest
 * @param {AbortSignal} [signal]
 * @returns {Promise<any[]>}
 */
export const commits = (request, signal) =>
    withLocalFallback(async more => {
        const events = [];
        for await (const event of stream("replay", { ...request, options: { format: "VALUE_FORMAT_START", ...more } }, signal)) {
            events.push(event);
        }
        return events;
    });

/**
 * Yields the messages of a server stream until it ends or is aborted.
 *
 * @param {Call} name
 * @param {object} request
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<any, void>}
 */
export async function* stream(name, request, signal) {
    const message = new TextEncoder().encode(serialize(name, request));
    const body = new Uint8Array(ENVELOPE_BYTES + message.length);
    new DataView(body.buffer).setUint32(1, message.length);
    body.set(message, ENVELOPE_BYTES);
    const { response, trace, bearer } = await send(name, "application/connect+json", body, signal);
    if (!response.ok || !response.body) {
        throw new ApiError(`HTTP ${response.status}`, (await response.text()).slice(0, 300), {}, trace);
    }
    for await (const { flags, text } of envelopes(response.body, name === "watch", signal)) {
        const parsed = parseResponse(text);
        if (flags & END) {
            if (parsed.error?.code === "unauthenticated" && session.peek() && bearer !== (await currentBearer())) {
                throw new ApiError("RENEWED", "the sign-in was renewed during this request");
            }
            if (parsed.error) {
                throw toApiError(parsed.error, trace);
            }
            return;
        }
        yield parsed;
    }
    unreachableSince.value ||= Date.now();
    throw new ApiError("UNREACHABLE", "the connection to this node was lost", {}, trace);
}

/**
 * @param {ReadableStream<Uint8Array>} stream
 * @param {boolean} hasMarks whether the server sends progress marks, so that silence means a lost connection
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
 * Returns the backoff before a retry: 1, 2, 4 … 30 s.
 *
 * @param {number} retries the number of earlier retries
 */
export const backoffMs = retries => Math.min(BACKOFF_MAX_MS, 1_000 * 2 ** retries);

/**
 * Calls a read-only method of the agent layer.
 *
 * @param {string} namespace
 * @param {string} method
 * @param {object} params
 * @param {AbortSignal} [signal]
 * @returns {Promise<any>}
 */
export async function query(namespace, method, params, signal) {
    const { result } = await call("agentLayer", { namespace, method, params }, signal);
    return parseResponse(result);
}

/** Browsers open six connections to a host; this leaves some for the rest of the page. */
const CONCURRENCY = 4;

/**
 * Maps items to responses, with a bounded number of requests in flight.
 *
 * @template T, R
 * @param {T[]} items
 * @param {(item: T) => Promise<R>} load
 * @returns {Promise<R[]>}
 */
export async function eachOf(items, load) {
    /** @type {R[]} */
    const results = [];
    let next = 0;
    const work = async () => {
        while (next < items.length) {
            const index = next++;
            results[index] = await load(items[index]);
        }
    };
    await Promise.all(Array.from({ length: CONCURRENCY }, work));
    return results;
}
