/** Threads: conversations that a saver or session adapter stored. Their layouts are recognized by their keys, in any namespace. */
import { read } from "../api.js";
import { JAVASCRIPT, PYTHON, readCheckpoint } from "./langgraph.js";
import { EMPTY, readList, sliceAt } from "./ranges.js";
import { AgentStore, unpack } from "./store.js";

/** @typedef {import("./steps.js").Item} Item */
/** @typedef {import("./ranges.js").Range} Range */
/** @typedef {import("./ranges.js").Slice} Slice */

/**
 * How one adapter stores a thread. A thread is identified by the agent that holds its messages.
 *
 * @typedef {object} Layout
 * @property {string} framework
 * @property {(agent: string, key: string) => boolean} isMessageWrite whether writing this key adds to the agent's thread
 * @property {(agent: string) => [agent: string, key: string] | undefined} head the key that exists as long as the thread does
 * @property {(agent: string) => string} id the id by which the application knows the thread
 * @property {(store: AgentStore, head: any, range: Range) => Promise<Slice>} read
 */

/** Reverses the adapters' escaping of the characters that are special in agent ids. */
const unescaped = (/** @type {string} */ name) => name.replace(/%(25|2F|40)/g, decodeURIComponent);

/**
 * Unwraps the values of a slice, and keeps those that are messages.
 *
 * @param {Slice} slice
 * @param {(value: any) => unknown} [isMessage]
 */
const unpacked = (slice, isMessage = () => true) => ({ ...slice, items: slice.items.map(item => ({ ...item, value: unpack(item.value) })).filter(item => isMessage(item.value)) });

/** Returns the parts of an agent id that has between `least` and `most` of them. */
function segments(/** @type {string} */ agent, /** @type {number} */ least, most = least) {
    const parts = agent.split("/");
    return parts.length >= least && parts.length <= most && parts.every(Boolean) ? parts : undefined;
}

/** Pydantic AI names a log `log/CONVERSATION/UNIQUE`. */
const conversationOfLog = (/** @type {string} */ agent) => /^log\/(.+)\/[^/]+$/s.exec(agent)?.[1];

/**
 * Follows a Pydantic AI conversation back from its head. A fork continues in the log of the conversation that it came from.
 *
 * Entries are not numbered, so the head's position is the size of the conversation's own log. Inherited entries can have
 * positions below 1.
 *
 * @param {AgentStore} store
 * @param {string | null} headId
 * @param {(last: number) => number} firstOf
 * @returns {Promise<Slice>}
 */
async function ancestry(store, headId, firstOf) {
    const last = await store.count();
    const wanted = last - firstOf(last) + 1;
    /** @type {Item[]} */
    const items = [];
    /** @type {Map<string, Item & { value: any }>} */
    const entries = new Map();
    const seen = new Set();
    let id = headId;
    while (id && !seen.has(id) && items.length < wanted) {
        seen.add(id);
        if (!entries.has(id)) {
            const place = await store.of("entries").get(id);
            // Entry ids are UUIDv7 by default, so the keys up to an entry are usually its ancestors.
            const page = place ? await store.of(place.value).scan("", { limit: wanted - items.length, after: `${id} `, isReversed: true }) : [];
            page.forEach(entry => entries.set(entry.ref.key, entry));
        }
        const entry = entries.get(id);
        items.push(...(entry ? [{ ...entry, value: unpack(entry.value.message), position: last - items.length }] : []));
        id = entry?.value.parent_id;
    }
    return { items: items.reverse(), hasEarlier: Boolean(id) && !seen.has(id) };
}

/** @type {Layout[]} */
const LAYOUTS = [
    {
        framework: "LangGraph",
        isMessageWrite: (_, key) => key === PYTHON.head,
        head: agent => [agent, PYTHON.head],
        id: agent => agent.replace(/^%/, ""),
        read: (store, head, range) => readCheckpoint(PYTHON, store, head, range),
    },
    {
        framework: "LangGraph.js",
        isMessageWrite: (_, key) => key === JAVASCRIPT.head,
        head: agent => [agent, JAVASCRIPT.head],
        id: agent => agent.replace(/^%(40|25)/, decodeURIComponent),
        read: (store, head, range) => readCheckpoint(JAVASCRIPT, store, head, range),
    },
    {
        framework: "OpenAI Agents",
        isMessageWrite: (_, key) => /^items\/\d{19}$/.test(key),
        head: agent => [agent, "span"],
        id: agent => agent.replace(/^%(40|25)/, decodeURIComponent),
        read: async (store, span, range) => unpacked(await readList(store, "items/", range, { least: span.first, last: span.next - 1 })),
    },
    {
        framework: "OpenAI Agents",
        isMessageWrite: (_, key) => /^items\/\d{19}$/.test(key),
        head: agent => [agent, "items"],
        id: agent => agent.replace(/^%(40|25)/, decodeURIComponent),
        read: async (store, _, range) => unpacked(await readList(store, "items/", range, { least: ((await store.get("cleared"))?.value ?? 0) + 1 })),
    },
    {
        framework: "Google ADK",
        isMessageWrite: (_, key) => /^\d+\/events\/\d{19}$/.test(key),
        head(agent) {
            const parts = segments(agent, 3);
            return parts && [parts[0], `sessions/${parts[1]}/${parts[2]}`];
        },
        id: agent => unescaped(agent.split("/")[2]),
        // Events without content only change the state.
        read: async (store, head, range) => unpacked(await readList(store, `${head.log}/events/`, range), value => value?.content || value?.error_message),
    },
    {
        framework: "Claude Agent SDK",
        isMessageWrite: (_, key) => /^\d+\/entries\/\d{19}$/.test(key),
        head(agent) {
            const parts = segments(agent, 2, 3);
            return parts && [parts[0], parts.slice(1).join("/")];
        },
        id: agent => unescaped(agent.slice(agent.indexOf("/") + 1)),
        read: async (store, head, range) => unpacked(await readList(store, `${head.log}/entries/`, range), value => ["user", "assistant"].includes(value?.type)),
    },
    {
        framework: "Pydantic AI",
        isMessageWrite: agent => conversationOfLog(agent) !== undefined,
        head(agent) {
            const id = conversationOfLog(agent);
            return id === undefined ? undefined : ["conversations", id];
        },
        id: agent => conversationOfLog(agent) ?? agent,
        async read(store, head, range) {
            if ("limit" in range) {
                // The log's first key may be its thread marker.
                const entries = (await store.scan("", { ...range, limit: range.limit + 1 })).filter(entry => entry.value?.message).slice(0, range.limit);
                return sliceAt(entries.map(entry => ({ ...entry, value: unpack(entry.value.message) })), 0);
            }
            const record = "head_id" in head ? head : unpack((await store.of("large-conversations").get(this.id(store.agentId)))?.value);
            return ancestry(store, record?.head_id, range.firstOf);
        },
    },
];

/**
 * A thread that exists.
 *
 * @typedef {{ ns: string, agent: string, id: string, layout: Layout, ms: number, revision: string }} ThreadInfo
 */

/** Whether writing a key may add to a thread of this agent. */
export const isMessageWrite = (/** @type {string} */ agent, /** @type {string} */ key) => !agent.startsWith("@") && LAYOUTS.some(layout => layout.isMessageWrite(agent, key));

/** The most agents that one call examines; GetStates takes 1,000 keys. */
export const AGENTS_MAX = 100;

/**
 * Returns the threads among some agents.
 *
 * @param {string} ns
 * @param {string[]} agents at most AGENTS_MAX
 * @param {AbortSignal} signal
 * @returns {Promise<ThreadInfo[]>}
 */
export async function threadsAmong(ns, agents, signal) {
    const probes = agents.flatMap(agent => LAYOUTS.map(layout => ({ agent, layout, head: layout.head(agent) ?? [] }))).filter(({ head }) => head.length > 0);
    if (probes.length === 0) {
        return [];
    }
    const gets = probes.map(({ head: [agentId, key] }) => ({ namespace: ns, agentId, key }));
    const response = await read("states", { gets, options: { format: "VALUE_FORMAT_START" } }, signal);
    /** @type {Map<string, ThreadInfo>} */
    const threads = new Map();
    probes.forEach(({ agent, layout }, index) => {
        const { exists, wallTimeMs, commitTs } = response.gets[index];
        if (exists && !threads.has(agent)) {
            threads.set(agent, { ns, agent, id: layout.id(agent), layout, ms: Number(wallTimeMs), revision: commitTs });
        }
    });
    return [...threads.values()];
}

/**
 * Reads a range of a thread's messages.
 *
 * @param {ThreadInfo} thread
 * @param {Range} range
 * @param {AbortSignal} signal
 * @returns {Promise<Slice>}
 */
export async function readThread({ ns, agent, layout }, range, signal) {
    const store = new AgentStore(ns, agent, signal);
    const [headAgent = "", key = ""] = layout.head(agent) ?? [];
    const head = await store.of(headAgent).get(key);
    return head ? layout.read(store, head.value, range) : EMPTY;
}
