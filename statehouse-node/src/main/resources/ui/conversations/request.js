/** Reconstructs a model request. A recorded run stores each one as a delta against the previous one, with messages named by digest. */
import { stringifyPlain } from "../json.js";
import { asList, isObject } from "./messages.js";
import { sha256 } from "./sha256.js";

/** @typedef {import("./steps.js").SessionEvent} SessionEvent */

/**
 * @typedef {object} ModelRequest
 * @property {any} setup the model, system instructions, tool definitions and settings
 * @property {unknown[]} messages undefined where the recording lacks a message
 * @property {boolean} isComplete false if the recording has a gap that affects this request
 */

/** Returns the digest by which a run names a value: the start of the SHA-256 of its RFC 8785 form. */
export const digest = (/** @type {unknown} */ value) => sha256(stringifyPlain(value, true)).slice(0, 24);

/**
 * Returns the request event that led to a model response or a tool call.
 *
 * @param {SessionEvent[]} events
 * @param {number} sequence the first event of the step
 */
export function requestBefore(events, sequence) {
    const earlier = events.filter(event => event.sequence <= sequence);
    const own = earlier.at(-1);
    const isSameAgent = (/** @type {SessionEvent} */ event) => event.payload?.agent === own?.payload?.agent && event.payload?.parent === own?.payload?.parent;
    const plansCall = (/** @type {SessionEvent} */ event) => !own?.payload?.call_id || asList(event.payload?.message?.parts).some(part => part?.id === own.payload.call_id);
    const response = earlier.findLast(event => event.type === "llm_response" && isSameAgent(event) && plansCall(event));
    const isItsRequest = (/** @type {SessionEvent} */ event) => !response?.payload?.key || String(response.payload.key).startsWith(`${event.payload?.key}/response`);
    const requests = earlier.filter(event => event.type === "llm_request" && isSameAgent(event));
    return own?.type === "error" ? requests.at(-1) : requests.findLast(event => response && event.sequence < response.sequence && isItsRequest(event));
}

/**
 * @param {SessionEvent[]} events the whole session
 * @param {SessionEvent} request an llm_request of a recorded run
 * @returns {ModelRequest}
 */
export function reconstruct(events, request) {
    const payloads = events.filter(event => event.sequence <= request.sequence && isObject(event.payload)).map(event => event.payload);
    const messages = new Map(payloads.flatMap(payload => [payload.message, ...asList(payload.new)].filter(isObject)).map(message => [digest(message), message]));
    const unvisited = new Map(payloads.map(payload => [payload.key, payload]));
    const chain = [];
    for (let link = request.payload; link; link = link.base && unvisited.get(link.base)) {
        unvisited.delete(link.key);
        chain.push(link);
    }
    /** @type {unknown[]} */
    let digests = [];
    let hasGap = false;
    for (const { input } of chain.reverse()) {
        const base = digests;
        hasGap ||= asList(input).some(entry => Array.isArray(entry) && entry[1] > base.length);
        digests = asList(input).flatMap(entry => (Array.isArray(entry) ? base.slice(entry[0], entry[1]) : [entry]));
    }
    const setup = payloads.findLast(payload => isObject(payload.setups) && Object.hasOwn(payload.setups, request.payload.setup))?.setups[request.payload.setup];
    const found = digests.map(name => messages.get(String(name)));
    return { setup, messages: found, isComplete: !hasGap && setup !== undefined && !found.includes(undefined) };
}
