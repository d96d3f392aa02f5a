/** Provenance for conversations: the values that a step read, and the conversations that read or wrote a value. */
import { eachOf, orNull, read } from "../api.js";
import { commitOf, isBookkeeping } from "../explain.js";
import { brief, briefStart, isWhole, parsePlain, parseValue } from "../json.js";
import { href } from "../router.js";
import { EVENTS_AGENT, listsRead } from "./events.js";
import { asList, firstText, isObject } from "./messages.js";
import { sha256 } from "./sha256.js";
import { isMessageWrite, threadsAmong } from "./threads.js";

/** @typedef {import("./steps.js").SessionEvent} SessionEvent */

/**
 * A version that a conversation read.
 *
 * @typedef {{ ref: any, by: string, ms: number }} Read ref = a VersionRef, by = the tool that read it, if any
 */

/**
 * @typedef {object} Outcome
 * @property {any} state the GetStateAtVersionResponse; null if the key did not exist or the version was erased
 * @property {any} next the NextVersion that superseded it, if any
 * @property {any} current the key's GetStateResponse now; set if it was superseded
 * @property {boolean} isDenied whether the token may not read the namespace
 */

const START = "VALUE_FORMAT_START";
const GETS_MAX = 100;
const READERS_PAGE = 100;
const VALUE_CHARS = 400;

/**
 * Formats a value on one line. A memory of LangGraph's store is shown without the fields that the adapter adds.
 *
 * @param {string} agentId
 * @param {{ start: string, valueBytes: string }} state
 */
export function briefValue(agentId, state) {
    const item = agentId === "store" && isWhole(state.start, Number(state.valueBytes)) ? parseValue(state.start) : null;
    return item instanceof Map && item.has("value") ? brief(item.get("value") ?? null, VALUE_CHARS) : briefStart(state, VALUE_CHARS);
}

/** Keeps the first read of each version. */
const distinct = (/** @type {Read[]} */ reads) => [...new Map(reads.toReversed().map(one => [JSON.stringify(one.ref), one])).values()];

/**
 * Converts a read of a recorded run, which names its timeline, to a VersionRef.
 *
 * @param {any} recorded
 * @param {AbortSignal} signal
 */
export async function refOf({ namespace, agent, key, version, timeline: name }, signal) {
    const timeline = name && name !== "main" ? (await read("timelines", { namespace }, signal)).timelines.find((/** @type {any} */ one) => one.name === name)?.number : 0;
    return { namespace, agentId: agent, key, version: String(version), timeline };
}

/**
 * Returns what a recorded run read up to an event, newest first. Earlier results are in the model's context, so they all count.
 *
 * @param {SessionEvent[]} events
 * @param {AbortSignal} signal
 */
export async function recordedReads(events, signal) {
    const all = events.flatMap(event => asList(event.payload?.reads).filter(isObject).map(recorded => ({ recorded, event })));
    return distinct(await eachOf(all, async ({ recorded, event }) => ({ ref: await refOf(recorded, signal), by: firstText(event.metadata.tool_name), ms: event.ms })));
}

/**
 * Returns the read sets of the commits that stored some steps, without the conversation's own keys.
 *
 * @param {import("./steps.js").Step[]} steps
 * @param {AbortSignal} signal
 */
export async function committedReads(steps, signal) {
    const stored = new Map(steps.flatMap(step => step.refs.map(ref => [ref.key, { ref, step }])));
    const lists = await eachOf([...stored.values()], async ({ ref, step }) => {
        const explained = await orNull(read("explain", { version: ref, options: { format: START } }, signal));
        const written = new Set(explained?.event.operations.map((/** @type {any} */ operation) => operation.agentId)).add(ref.agentId);
        const others = asList(explained?.reads).filter(one => one.ref.namespace !== ref.namespace || !written.has(one.ref.agentId));
        return others.map(one => ({ ref: one.ref, by: step.role === "tool" ? (step.name ?? "") : "", ms: Number(explained.event.wallTimeMs) }));
    });
    return distinct(lists.flat());
}

/**
 * Loads a value that was read, and what has become of it.
 *
 * @param {Read} one
 * @param {AbortSignal} signal
 * @returns {Promise<Read & Outcome>}
 */
export async function withOutcome(one, signal) {
    const { timeline, version, ...key } = one.ref;
    const options = { format: START, timeline };
    const unknown = { ...one, state: null, next: null, current: null, isDenied: false };
    if (timeline === undefined) {
        // Its timeline was deleted.
        return unknown;
    }
    try {
        const [state, commit] = await Promise.all([Number(version) > 0 ? orNull(read("version", { ...key, version, options }, signal)) : null, commitOf({ version: one.ref }, signal)]);
        const current = commit?.next || !commit ? await read("state", { ...key, options }, signal) : null;
        return { ...unknown, state, current, next: commit?.next ?? (current && current.version !== version ? current : null) };
    } catch (e) {
        if (/** @type {any} */ (e).kind !== "PERMISSION_DENIED") {
            throw e;
        }
        return { ...unknown, isDenied: true };
    }
}

/**
 * Chooses among the events of one commit, which several steps can share: the first with a wanted payload, or else the last.
 *
 * @param {any[]} refs their VersionRefs, in order
 * @param {(payload: any) => boolean} isWanted
 * @param {AbortSignal} signal
 */
async function eventAmong(refs, isWanted, signal) {
    const earlier = refs.slice(0, -1);
    for (let from = 0; from < earlier.length; from += GETS_MAX) {
        const gets = earlier.slice(from, from + GETS_MAX).map(({ namespace, agentId, key }) => ({ namespace, agentId, key }));
        const states = await orNull(read("states", { gets, options: { timeline: refs[0].timeline ?? 0 } }, signal));
        const index = asList(states?.gets).findIndex(state => state.exists && isWanted(parsePlain(state.json)?.payload));
        if (index >= 0) {
            return earlier[from + index];
        }
    }
    return refs.at(-1);
}

/**
 * Returns the conversation that a commit belongs to, or null.
 *
 * @param {any} commit a GetCommitResponse
 * @param {(payload: any) => boolean} isLinked selects the event whose step the link opens
 * @param {AbortSignal} signal
 */
export async function conversationOf(commit, isLinked, signal) {
    const refs = asList(commit?.versions).map(written => written.ref);
    const event = await eventAmong(refs.filter(ref => ref.agentId.startsWith(EVENTS_AGENT) && ref.key.startsWith("events/")), isLinked, signal);
    const ref = event ?? refs.find(one => isMessageWrite(one.agentId, one.key));
    if (!ref) {
        return null;
    }
    const id = event ? event.agentId.slice(EVENTS_AGENT.length) : ((await threadsAmong(ref.namespace, [ref.agentId], signal))[0]?.id ?? ref.agentId);
    const target = event ? { id, step: Number(event.key.slice("events/".length)) } : { agent: ref.agentId };
    return { id, isSession: Boolean(event), ms: Number(commit.wallTimeMs), link: href("conversation", { ns: ref.namespace, timeline: ref.timeline || undefined, ...target }) };
}

/**
 * Finds the conversations that read a version, in the order of their first read.
 *
 * @param {any} ref a VersionRef
 * @param {number} pages how many pages of readers to examine
 * @param {AbortSignal} signal
 */
export async function influenced(ref, pages, signal) {
    const readers = [];
    let token = "";
    for (let page = 0; page < pages && (page === 0 || token); page++) {
        const request = { version: ref, downstream: true, downstreamPageSize: READERS_PAGE, downstreamPageToken: token, options: { format: START } };
        const { downstream, nextDownstreamPageToken } = await read("explain", request, signal);
        readers.push(...asList(downstream).filter(reader => reader.ref.agentId === ref.agentId && reader.ref.key === ref.key));
        token = nextDownstreamPageToken;
    }
    const commits = await eachOf(readers, ({ txnId }) => commitOf({ txnId }, signal));
    const found = await eachOf(commits.filter(commit => !isBookkeeping(commit)), commit => conversationOf(commit, payload => listsRead(payload, ref), signal));
    // A recorded run and its saver both report the read; the run can link to the step.
    const byId = Map.groupBy(found.filter(one => one !== null), one => one.id);
    return { conversations: [...byId.values()].map(all => all.find(one => one.isSession) ?? all[0]), others: found.filter(one => !one).length, hasMore: token !== "" };
}

/**
 * Returns the conversation and the tool that wrote a version, or null if no recorded tool call reported its commit.
 *
 * @param {any} version a VersionRef
 * @param {AbortSignal} signal
 */
export async function writerOf(version, signal) {
    const [commit, { namespaces }] = await Promise.all([commitOf({ version }, signal), read("namespaces", {}, signal)]);
    if (!commit) {
        return null;
    }
    // The index is in the run's namespace, which is usually not the memory's.
    const key = `index/writer/${sha256(commit.txnId)}`;
    for (let from = 0; from < namespaces.length; from += GETS_MAX) {
        const names = asList(namespaces).slice(from, from + GETS_MAX).map(namespace => ({ namespace, agentId: "@run-review", key }));
        const { gets } = await read("states", { gets: names, options: { timeline: 0 } }, signal);
        const index = asList(gets).findIndex(entry => entry.exists);
        if (index >= 0) {
            const { session: id, tool } = JSON.parse(gets[index].json);
            const recorded = await commitOf({ version: { ...names[index], version: gets[index].version, timeline: 0 } }, signal);
            const step = await conversationOf(recorded, payload => asList(payload?.commits).includes(commit.txnId), signal);
            return { id, tool, link: step?.id === id ? step?.link : href("conversation", { ns: names[index].namespace, id, timeline: undefined }) };
        }
    }
    return null;
}
