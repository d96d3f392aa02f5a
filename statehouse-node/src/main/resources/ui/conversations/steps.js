/** Builds the steps of a conversation from stored messages or from session events, pairing each tool call with its result. */
import { asList, firstText, isObject, messagesOf, partsOf, resultParts } from "./messages.js";
import { isScore } from "./turns.js";

/** @typedef {import("./messages.js").Part} Part */

/**
 * The key version that stores a message or an event, as a VersionRef.
 *
 * @typedef {{ namespace: string, agentId: string, key: string, version: string }} Ref
 */

/**
 * A stored message. Several may share a key.
 *
 * @typedef {{ value: unknown, ref: Ref, ms: number, position?: number }} Item position = its place in its thread
 */

/**
 * An event of a session, with its payload parsed.
 *
 * @typedef {{ sequence: number, type: string, ms: number, payload: any, metadata: any, ref: Ref }} SessionEvent
 */

/**
 * A message or a tool call.
 *
 * @typedef {object} Step
 * @property {number} id the position of its first message or event; further steps of the same message add a fraction
 * @property {number} lastId the position of its last one
 * @property {string} role that of a message, or "tool", "error", "stop", "event", or the "question" or "answer" of an interrupt
 * @property {Part[]} parts the message, or the tool's result
 * @property {number} ms
 * @property {Ref[]} refs what stores it, oldest first
 * @property {string} [name] the tool or the event type
 * @property {unknown} [input] the tool's arguments
 * @property {string} [status] the tool's outcome once it has one, or "duplicate" for a response that lost a race between workers
 * @property {string} [approvalId]
 * @property {{ status: string, by: string, reason: string }} [decision]
 * @property {string} [unknownKey] the ledger key of a call whose outcome was unknown
 * @property {string} [agent]
 * @property {boolean} [isNested] whether it happened inside a tool call, as a subagent's steps do
 * @property {string} [node] the graph node, after its subgraphs
 * @property {boolean} [isInternal] whether it belongs to a model call that the user does not see
 * @property {Part[][]} [given] the user's messages, if a question preceded every model request
 * @property {string} [model]
 * @property {number} [tokensIn]
 * @property {number} [tokensOut]
 * @property {number} [cost]
 * @property {string} [costBasis]
 * @property {number} [durationMs]
 * @property {number} [endMs] the time of a tool call's last event
 * @property {number} [decidedMs] the time when its approval's decision was recorded
 * @property {string} [run]
 * @property {string} [traceId]
 */

/** The ids of one item's steps are its position plus multiples of the inverse of this. */
const STEPS_PER_ITEM_MAX = 10_000;

/**
 * @param {Item[]} items consecutive, but not necessarily from the thread's first
 * @returns {Step[]}
 */
export function stepsOfItems(items) {
    /** @type {Step[]} */
    const steps = [];
    /** @type {{ id: string, step: Step }[]} */
    let open = [];
    for (const [index, { value, ref, ms, position = index + 1 }] of items.entries()) {
        const before = steps.length;
        const add = (/** @type {Partial<Step>} */ fields) => {
            const id = (position * STEPS_PER_ITEM_MAX + steps.length - before) / STEPS_PER_ITEM_MAX;
            return steps[steps.push({ role: "tool", parts: [], ...fields, id, lastId: id, ms, refs: [ref] }) - 1];
        };
        for (const message of messagesOf(value)) {
            const own = message.parts.filter(part => part.type !== "result");
            if (own.length > 0 || message.parts.length === 0) {
                add({ ...message, parts: own });
            }
            for (const part of message.parts) {
                if (part.type === "call") {
                    // Some providers reuse call ids in every turn.
                    open = [...open.filter(call => !part.id || call.id !== part.id), { id: part.id, step: add({ name: part.name, input: part.input }) }];
                } else if (part.type === "result") {
                    const step = open.find(call => (part.id ? call.id === part.id : call.step.name === part.name))?.step ?? add({ name: part.name });
                    open = open.filter(call => call.step !== step);
                    Object.assign(step, { lastId: Math.max(step.id, position), parts: part.parts, status: part.isError ? "error" : "ok", refs: [...new Set([...step.refs, ref])] });
                }
            }
        }
    }
    return steps;
}

/** @param {unknown} value */
const amount = value => (value === undefined || value === null ? undefined : Number(value));

/** @param {any} metadata */
const usageOf = metadata => ({
    model: firstText(metadata.model),
    tokensIn: amount(metadata.tokens_in),
    tokensOut: amount(metadata.tokens_out),
    cost: amount(metadata.cost_usd),
    costBasis: metadata.extra?.cost_basis,
    durationMs: amount(metadata.duration_ms),
});

/**
 * Returns the content of a message event, in the format of recorded runs or in the older conventions.
 *
 * @param {any} payload
 */
export function contentOf(payload) {
    if (isObject(payload?.message)) {
        return messagesOf(payload.message).flatMap(message => message.parts);
    }
    return partsOf(isObject(payload) ? (payload.content ?? payload.text ?? payload.message ?? payload) : payload);
}

/**
 * Applies an event to its tool call.
 *
 * @param {Step} step
 * @param {SessionEvent} event
 */
function updateCall(step, { type, payload, metadata, sequence, ref, ms }) {
    step.endMs = ms;
    step.traceId = firstText(payload?.trace_id, step.traceId);
    step.lastId = sequence;
    step.refs = [...new Set([...step.refs, ref])];
    if (type === "approval_requested") {
        // A call can request another approval after a withdrawal, or after an unknown outcome was settled.
        Object.assign(step, { approvalId: firstText(payload?.id), decision: undefined, unknownKey: undefined });
    } else if (type === "approval_decided") {
        step.decidedMs = ms;
        step.decision = { status: firstText(payload?.status), by: firstText(payload?.by), reason: firstText(payload?.reason) };
    } else if (type === "tool_outcome_unknown") {
        step.unknownKey = firstText(payload?.id);
    } else if (type === "error") {
        step.parts = [{ type: "error", text: firstText(payload?.error) }];
    } else if (type === "tool_result") {
        const result = isObject(payload?.message) ? contentOf(payload).find(part => part.type === "result") : undefined;
        step.parts = result?.parts ?? resultParts(payload?.result ?? payload?.error ?? payload);
        step.status = firstText(payload?.status, payload?.error ? "error" : "ok");
        step.durationMs = amount(metadata.duration_ms);
    }
}

const OF_CALLS = new Set(["tool_called", "approval_requested", "approval_decided", "tool_outcome_unknown", "tool_result"]);

/** The id of the interrupt at a graph's breakpoint. */
const BREAKPOINT = "breakpoint";

const nodeOf = (/** @type {any} */ payload) => (payload?.v === 1 ? [firstText(payload.subgraph), firstText(payload.node)].filter(Boolean).join("/") : "");

/** Events that appear only in the "Why?" panel. */
const HIDDEN = new Set(["llm_request", "state_read"]);

/**
 * Identifies the tool call of an event: by its record key in a recorded run, and otherwise by its call id or tool.
 *
 * @param {SessionEvent} event
 */
const callOf = ({ payload, metadata }) => /^tool\/[^/]+\/\d+/.exec(firstText(payload?.key))?.[0] ?? firstText(payload?.call_id, metadata.tool_name);

/**
 * @param {SessionEvent} event
 * @returns {Partial<Step>}
 */
function describe({ type, payload, metadata }) {
    switch (type) {
        case "user_message":
            return { role: "user", parts: contentOf(payload) };
        case "llm_response":
            return {
                role: "assistant",
                parts: contentOf(payload),
                isInternal: payload?.aside === true,
                status: payload?.duplicate === true ? "duplicate" : undefined,
                ...usageOf(metadata),
            };
        case "error":
            return { ...(payload?.stopped === true ? { role: "stop", parts: partsOf("A stop ended this call.") } : { role: "error", parts: partsOf(payload?.error ?? payload) }), ...usageOf(metadata) };
        case "interrupt_raised":
            return { role: "question", parts: resultParts(payload?.id === BREAKPOINT ? "The graph reached a breakpoint." : payload?.value), given: asList(payload?.input).map(message => contentOf({ message })) };
        case "interrupt_answered":
            return { role: "answer", parts: resultParts(payload?.value ?? "Continued without a value.") };
        case "run_result":
            return { role: "event", name: "result", parts: contentOf(payload) };
        case "llm_duplicate":
            return { role: "event", name: "duplicate model call", parts: partsOf("Another worker made the same model call. The totals count both.") };
        case "gap":
            return { role: "error", parts: partsOf(`The recording has a gap here: ${Number.isInteger(payload?.dropped) ? payload.dropped : "some"} events were not stored.`) };
        default:
            return { role: "event", name: type, parts: resultParts(payload) };
    }
}

/**
 * @param {SessionEvent[]} events consecutive, but not necessarily from the session's first
 * @returns {Step[]}
 */
export function stepsOfEvents(events) {
    /** @type {Step[]} */
    const steps = [];
    /** @type {Map<string, Step>} */
    const calls = new Map();
    for (const event of events.filter(one => !HIDDEN.has(one.type) && !isScore(one))) {
        const { sequence, type, payload, metadata, ms, ref } = event;
        /** @type {Step} */
        const step = { id: sequence, lastId: sequence, role: "tool", parts: [], ms, refs: [ref], agent: firstText(payload?.agent), isNested: Boolean(payload?.parent) && payload.parent !== "aside", node: nodeOf(payload), run: firstText(payload?.run), traceId: firstText(payload?.trace_id) };
        const key = callOf(event);
        if (!OF_CALLS.has(type) && !(type === "error" && payload?.call_id && calls.has(key))) {
            steps.push({ ...step, ...describe(event) });
            continue;
        }
        let call = type === "tool_called" ? undefined : (calls.get(key) ?? (key ? undefined : steps.findLast(one => one.role === "tool")));
        if (!call || (type === "tool_result" && call.status)) {
            call = { ...step, name: firstText(payload?.name, payload?.tool, metadata.tool_name), input: payload?.arguments ?? payload?.args };
            calls.set(key, call);
            steps.push(call);
        }
        updateCall(call, event);
    }
    return steps;
}
