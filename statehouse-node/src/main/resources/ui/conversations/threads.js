/** Threads: conversations that a saver or session adapter stored. Their layouts are recognized by their keys, in any namespace. */
import { read } from "../api.js";
import { JAVASCRIPT, PYTHON, readCheckpoint } from "./langgraph.js";
import { AgentStore, itemNumber, unpack } from "./store.js";

/** @typedef {import("./steps.js").Item} Item */

/** @typedef {{ items: Item[], note?: string }} Thread */

/**
 * How one adapter stores a thread. A thread is identified by the agent that holds its messages.
 *
 * @typedef {object} Layout
 * @property {string} framework
 * @property {(agent: string, key: string) => boolean} isMessageWrite whether writing this key adds to the agent's thread
 * @property {(agent: string) => [agent: string, key: string] | undefined} head the key that exists as long as the thread does
 * @property {(agent: string) => string} id the id by which the application knows the thread
 * @property {(store: AgentStore, head: any, limit?: number) => Promise<Thread>} read
 */

/** Reverses the adapters' escaping of the characters that are special in agent ids. */
const unescaped = (/** @type {string} */ name) => name.replace(/%(25|2F|40)/g, decodeURIComponent);

const unpacked = (/** @type {Item[]} */ items) => items.map(item => ({ ...item, value: unpack(item.value) }));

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
 * @param {AgentStore} store
 * @param {string | null} headId
 */
async function ancestry(store, headId) {
    const items = [];
    /** @type {Map<string, Item & { value: any }>} */
    let log = new Map();
    const seen = new Set();
    for (let id = headId; id && !seen.has(id); ) {
        seen.add(id);
        if (!log.has(id)) {
            const place = await store.of("entries").get(id);
            log = new Map((place ? await store.of(place.value).scan("") : []).map(entry => [entry.ref.key, entry]));
        }
        const entry = log.get(id);
        items.push(...(entry ? [{ ...entry, value: unpack(entry.value.message) }] : []));
        id = entry?.value.parent_id;
    }
    return items.reverse();
}

/** @type {Layout[]} */
const LAYOUTS = [
    {
        framework: "LangGraph",
        isMessageWrite: (_, key) => key === PYTHON.head,
        head: agent => [agent, PYTHON.head],
        id: agent => agent.replace(/^%/, ""),
        read: (store, head, limit) => readCheckpoint(PYTHON, store, head, limit),
    },
    {
        framework: "LangGraph.js",
        isMessageWrite: (_, key) => key === JAVASCRIPT.head,
        head: agent => [agent, JAVASCRIPT.head],
        id: agent => agent.replace(/^%(40|25)/, decodeURIComponent),
        read: (store, head, limit) => readCheckpoint(JAVASCRIPT, store, head, limit),
    },
    {
        framework: "OpenAI Agents",
        isMessageWrite: (_, key) => /^items\/\d{19}$/.test(key),
        head: agent => [agent, "span"],
        id: agent => agent.replace(/^%(40|25)/, decodeURIComponent),
        read: async (store, span, limit) => ({ items: unpacked((await store.scan("items/", limit)).filter(item => itemNumber(item) >= span.first && itemNumber(item) < span.next)) }),
    },
    {
        framework: "OpenAI Agents",
        isMessageWrite: (_, key) => /^items\/\d{19}$/.test(key),
        head: agent => [agent, "items"],
        id: agent => agent.replace(/^%(40|25)/, decodeURIComponent),
        async read(store, _, limit) {
            const [cleared, items] = await Promise.all([store.get("cleared"), store.scan("items/", limit)]);
            return { items: unpacked(items.filter(item => itemNumber(item) > (cleared?.value ?? 0))) };
        },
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
        read: async (store, head, limit) => ({ items: unpacked(await store.scan(`${head.log}/events/`, limit)).filter(({ value }) => value?.content || value?.error_message) }),
    },
    {
        framework: "Claude Agent SDK",
        isMessageWrite: (_, key) => /^\d+\/entries\/\d{19}$/.test(key),
        head(agent) {
            const parts = segments(agent, 2, 3);
            return parts && [parts[0], parts.slice(1).join("/")];
        },
        id: agent => unescaped(agent.slice(agent.indexOf("/") + 1)),
        read: async (store, head, limit) => ({ items: unpacked(await store.scan(`${head.log}/entries/`, limit)).filter(({ value }) => ["user", "assistant"].includes(value?.type)) }),
    },
    {
        framework: "Pydantic AI",
        isMessageWrite: agent => conversationOfLog(agent) !== undefined,
        head(agent) {
            const id = conversationOfLog(agent);
            return id === undefined ? undefined : ["conversations", id];
        },
        id: agent => conversationOfLog(agent) ?? agent,
        async read(store, head, limit) {
            if (limit) {
                return { items: (await store.scan("", limit)).flatMap(entry => (entry.value?.message ? [{ ...entry, value: unpack(entry.value.message) }] : [])) };
            }
            const record = "head_id" in head ? head : unpack((await store.of("large-conversations").get(this.id(store.agentId)))?.value);
            return { items: await ancestry(store, record?.head_id) };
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
 * Reads a thread's messages.
 *
 * @param {ThreadInfo} thread
 * @param {AbortSignal} signal
 * @param {number} [limit] reads only about this many of the first ones
 * @returns {Promise<Thread>}
 */
export async function readThread({ ns, agent, layout }, signal, limit) {
    const store = new AgentStore(ns, agent, signal);
    const [headAgent = "", key = ""] = layout.head(agent) ?? [];
    const head = await store.of(headAgent).get(key);
    return head ? layout.read(store, head.value, limit) : { items: [] };
}
