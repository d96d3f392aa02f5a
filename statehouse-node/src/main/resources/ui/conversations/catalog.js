/** Lists and searches conversations: event sessions, which include recorded runs, and threads. */
import { commits, eachOf, orNull, query, read } from "../api.js";
import { parsePlain, stringifyPlain } from "../json.js";
import { calledIn } from "../names.js";
import { href, route } from "../router.js";
import { EVENTS_AGENT, readEvents } from "./events.js";
import { inputOf } from "./input.js";
import { asList, messagesOf, preview } from "./messages.js";
import { stepsOfEvents, stepsOfItems } from "./steps.js";
import { AGENTS_MAX, isMessageWrite, readThread, threadsAmong } from "./threads.js";

/**
 * @typedef {object} Conversation
 * @property {string} ns
 * @property {string} id
 * @property {number} ms the time of its last change
 * @property {any} [session] as events.get_session returns it, with its summary
 * @property {import("./threads.js").ThreadInfo} [thread] set if there is no session
 */

/**
 * @typedef {object} Filter
 * @property {string} [text] the start of an id, the value of a label, or NAME=VALUE
 * @property {string} [agent]
 * @property {string} [status]
 * @property {number} [from] with `to`, limits the time when a session started or a thread last changed
 * @property {number} [to]
 */

/** @typedef {{ items: Conversation[], hasMore: boolean }} Listing */

/** The agent layer's limit for one listing. */
export const LISTED_MAX = 1_000;

/** The status filter for sessions with any error, even if they went on. */
export const WITH_ERRORS = "errors";

const COMMITS_PAGE = 200;

/** About the number of commits in a short LangGraph thread. */
const COMMITS_PER_THREAD = 20;

/** Label names are taken from this many recent sessions. */
const LABEL_SAMPLE = 50;
const LABEL_NAMES_MAX = 12;

/** The first user message is expected among this many events or items. */
const PREVIEW_ITEMS = 4;

/** Returns the URL of a conversation. */
export const linkTo = (/** @type {Conversation} */ { ns, id, thread }, /** @type {object} */ more = {}) =>
    href("conversation", { ns, ...(thread ? { agent: thread.agent } : { id }), ...more });

/** @type {(ns: string, session: any) => Conversation} */
const ofSession = (ns, session) => ({ ns, id: session.id, ms: Date.parse(session.updated_at), session });

/** @type {(thread: import("./threads.js").ThreadInfo) => Conversation} */
const ofThread = thread => ({ ns: thread.ns, id: thread.id, ms: thread.ms, thread });

/**
 * Returns the sessions that have one of some ids.
 *
 * @param {string} ns
 * @param {string[]} ids
 * @param {AbortSignal} signal
 */
export async function sessionsAmong(ns, ids, signal) {
    if (ids.length === 0) {
        return [];
    }
    const { gets } = await read("states", { gets: ids.map(id => ({ namespace: ns, agentId: EVENTS_AGENT + id, key: "session" })) }, signal);
    const existing = ids.filter((_, index) => gets[index].exists);
    const sessions = await eachOf(existing, id => orNull(query(ns, "events.get_session", { id, summary: true }, signal)));
    return sessions.filter(Boolean).map(session => ofSession(ns, session));
}

/**
 * @param {string} ns
 * @param {string} prefix
 * @param {number} limit
 * @param {AbortSignal} signal
 * @returns {Promise<string[]>}
 */
const agentsWithPrefix = async (ns, prefix, limit, signal) =>
    (await read("agents", { namespace: ns, prefix, pageSize: Math.min(AGENTS_MAX, limit), withoutKept: !prefix.startsWith("@") }, signal)).agentIds;

/**
 * Returns the label filters that a search text stands for. The index needs a label's name, so every name in recent use is tried.
 *
 * @param {string} ns
 * @param {string} text
 * @param {AbortSignal} signal
 * @returns {Promise<object[]>}
 */
async function labelFilters(ns, text, signal) {
    const [, name, value] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    if (name) {
        return [{ [name.trim()]: value.trim() }];
    }
    const recent = await query(ns, "events.list_sessions", { limit: LABEL_SAMPLE }, signal);
    const names = new Set(recent.flatMap((/** @type {any} */ session) => Object.keys(session.labels ?? {})));
    return [...names].slice(0, LABEL_NAMES_MAX).map(one => ({ [one]: text }));
}

/**
 * @param {string} ns
 * @param {Filter} filter
 * @param {number} limit
 * @param {AbortSignal} signal
 */
async function findSessions(ns, { text, agent, status, from, to }, limit, signal) {
    const time = (/** @type {number | undefined} */ ms) => ms && new Date(ms).toISOString();
    const common = { limit, summary: true, ...(status === WITH_ERRORS ? { has_errors: true } : { status }), from_time: time(from), to_time: time(to) };
    /** @type {(labels: object, search?: string) => Promise<Conversation[]>} */
    const list = async (labels, search) =>
        (await query(ns, "events.list_sessions", { ...common, labels: { ...(agent && { agent }), ...labels }, search }, signal)).map((/** @type {any} */ session) => ofSession(ns, session));
    const labelled = (await eachOf(text ? await labelFilters(ns, text, signal) : [{}], list)).flat();
    const ids = text ? (await agentsWithPrefix(ns, EVENTS_AGENT + text, limit, signal)).map(id => id.slice(EVENTS_AGENT.length)) : [];
    const found = [...labelled, ...(await sessionsAmong(ns, ids, signal))];
    // Searching within ids, names and labels scans the sessions, so it is the last resort.
    return text && found.length === 0 ? list({}, text) : found;
}

/** By timeline and namespace, the recently changed threads and sessions, newest first, and the range of commits that was searched for them. */
const recent = /** @type {Map<string, { agents: string[], sessions: string[], newest: number, oldest: number, searched: number }>} */ (new Map());

/**
 * Searches one page of commits, newest first, for threads and sessions.
 *
 * @param {string} namespace
 * @param {{ startTs?: string, endTs?: string }} range
 * @param {AbortSignal} signal
 */
async function searchCommits(namespace, range, signal) {
    const events = (await orNull(commits({ namespace, allAgents: true, reverse: true, limit: String(COMMITS_PAGE), ...range }, signal))) ?? [];
    const writes = events.flatMap(event => event.operations.map((/** @type {any} */ { agentId, key }) => [agentId || event.agentId, key]));
    const agents = writes.filter(([agent, key]) => isMessageWrite(agent, key)).map(([agent]) => agent);
    const sessions = writes.filter(([agent, key]) => agent.startsWith(EVENTS_AGENT) && key.startsWith("events/")).map(([agent]) => agent.slice(EVENTS_AGENT.length));
    return { agents, sessions, newest: Number(events[0]?.commitTs ?? 0), oldest: events.length < COMMITS_PAGE ? 0 : Number(events.at(-1).commitTs), searched: events.length };
}

/**
 * Returns the agents of recently changed threads and the ids of recently changed sessions. No index orders them by activity, so
 * this reads the latest commits.
 *
 * @param {string} ns
 * @param {number} limit
 * @param {AbortSignal} signal
 */
async function recentAgents(ns, limit, signal) {
    const cacheKey = `${route.peek().query.timeline}/${ns}`;
    const known = recent.get(cacheKey);
    const latest = await searchCommits(ns, known?.newest ? { startTs: String(known.newest) } : {}, signal);
    let found = known?.newest && latest.newest && !latest.oldest ? { ...known, newest: latest.newest, agents: [...latest.agents, ...known.agents] } : latest;
    found.agents = [...new Set(found.agents)].slice(0, LISTED_MAX);
    found.sessions = [...new Set([...latest.sessions, ...(known?.sessions ?? [])])].slice(0, limit);
    while (found.agents.length > 0 && found.agents.length < limit && found.oldest > 1 && found.searched < limit * COMMITS_PER_THREAD) {
        const older = await searchCommits(ns, { endTs: String(found.oldest - 1) }, signal);
        found = { ...found, oldest: older.oldest, searched: found.searched + older.searched, agents: [...new Set([...found.agents, ...older.agents])] };
    }
    recent.set(cacheKey, found);
    // Threads that were not changed lately, or whose commits retention has erased, fill the list in name order.
    const others = found.agents.length < limit && (found.agents.length === 0 || !found.oldest) ? await agentsWithPrefix(ns, "", limit, signal) : [];
    return { agents: [...new Set([...found.agents, ...others])].slice(0, limit), sessions: found.sessions, hasMore: found.agents.length > 0 && found.oldest > 1 };
}

/**
 * Returns the agents of threads whose id starts with a text.
 *
 * @param {string} ns
 * @param {string} text
 * @param {number} limit
 * @param {AbortSignal} signal
 */
async function matchingAgents(ns, text, limit, signal) {
    // Google ADK, Claude and Pydantic AI put the id after other names. Those of recent threads are tried.
    const { agents } = await recentAgents(ns, limit, signal);
    const parents = new Set(agents.map(agent => (agent.startsWith("log/") ? "log/" : agent.slice(0, agent.lastIndexOf("/") + 1))));
    const found = await eachOf([...new Set(["", ...parents])], parent => agentsWithPrefix(ns, parent + text, limit, signal));
    return { agents: [...new Set(found.flat())].filter(agent => !agent.startsWith("@")).slice(0, limit), sessions: [], hasMore: false };
}

/**
 * @param {string} ns
 * @param {Filter} filter
 * @param {number} limit
 * @param {AbortSignal} signal
 * @returns {Promise<Listing & { sessions: string[] }>} sessions = the ids of those that changed recently
 */
async function findThreads(ns, { text }, limit, signal) {
    const { agents, sessions, hasMore } = await (text ? matchingAgents(ns, text, limit, signal) : recentAgents(ns, limit, signal));
    const batches = Array.from({ length: Math.ceil(agents.length / AGENTS_MAX) }, (_, index) => agents.slice(index * AGENTS_MAX, (index + 1) * AGENTS_MAX));
    return { items: (await eachOf(batches, batch => threadsAmong(ns, batch, signal))).flat().map(ofThread), sessions, hasMore };
}

/**
 * @param {Conversation} conversation
 * @param {Filter} filter
 */
function matches({ session, ms }, { agent, status, from = -Infinity, to = Infinity }) {
    const time = session ? Date.parse(session.created_at) : ms;
    return time >= from && time <= to && (!agent || session?.labels?.agent === agent) && (!status || (status === WITH_ERRORS ? session?.summary.errors > 0 : session?.summary.status === status));
}

/**
 * Finds conversations, most recently changed first. A thread that was also recorded is listed once, as its session.
 *
 * @param {string[]} namespaces
 * @param {Filter} filter
 * @param {number} limit
 * @param {AbortSignal} signal
 * @returns {Promise<Listing>}
 */
export async function findConversations(namespaces, filter, limit, signal) {
    const [sessionLists, threadLists] = await Promise.all([
        eachOf(namespaces, ns => findSessions(ns, filter, Math.min(LISTED_MAX, limit + 1), signal)),
        eachOf(filter.agent || filter.status ? [] : namespaces, ns => findThreads(ns, filter, limit, signal)),
    ]);
    const listed = sessionLists.flat();
    const threads = threadLists.flatMap(list => list.items);
    // The listing is by creation time, so it lacks older sessions that were continued.
    const unlisted = [...new Set([...threadLists.flatMap(list => list.sessions), ...threads.map(thread => thread.id)])].filter(id => !listed.some(session => session.id === id)).slice(0, LISTED_MAX);
    const recorded = await eachOf([...new Set(listed.map(session => session.ns))], ns => sessionsAmong(ns, unlisted, signal));
    const sessions = [...new Map([...listed, ...recorded.flat()].map(session => [`${session.ns}/${session.id}`, session])).values()];
    const all = [...sessions, ...threads.filter(thread => !sessions.some(session => session.id === thread.id))].filter(one => matches(one, filter));
    all.sort((one, other) => Number(other.id === filter.text) - Number(one.id === filter.text) || other.ms - one.ms);
    return { items: all.slice(0, limit), hasMore: all.length > limit || threadLists.some(list => list.hasMore) };
}

/**
 * Returns the start of a conversation's first user message, or a direct call's arguments.
 *
 * @param {Conversation} conversation
 * @param {AbortSignal} signal
 */
export async function openingLine({ ns, id, thread }, signal) {
    const steps = thread ? stepsOfItems((await readThread(thread, { limit: PREVIEW_ITEMS }, signal)).items) : stepsOfEvents(await readEvents(ns, id, 1, 1, signal));
    if (calledIn(id)) {
        return preview([{ type: "text", text: stringifyPlain(steps[0]?.input ?? {}) }]);
    }
    const first = steps.find(step => step.role === "user");
    // A graph's first event may belong to a node's own prompt.
    const given = !thread && (!first || (first.node && !AGENT_NODE.test(first.node))) ? await firstInput(ns, id, signal) : undefined;
    return preview(given?.map(part => (part.type === "data" && !part.label ? { type: "text", text: stringifyPlain(part.value) } : part)) ?? first?.parts ?? []);
}

/** The model node of LangChain's prebuilt agents. */
const AGENT_NODE = /^model(_request)?$/;

/**
 * @param {string} ns
 * @param {string} session_id
 * @param {AbortSignal} signal
 */
async function firstInput(ns, session_id, signal) {
    const [listed] = (await query(ns, "runs.list", { session_id, limit: 1 }, signal)).runs;
    const run = listed && (await orNull(query(ns, "runs.get", { session_id, id: listed.id }, signal)));
    return inputOf(run).at(-1) ?? asList(parsePlain(run?.input ?? "null")).flatMap(messagesOf).at(-1)?.parts;
}
