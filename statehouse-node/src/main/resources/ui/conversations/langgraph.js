/** Reads the messages of a LangGraph thread's latest checkpoint, as the Python and the JavaScript saver store them. */
import { parsePlain } from "../json.js";
import { asList, firstText, isObject } from "./messages.js";
import { EMPTY, WHOLE, indexesOf, readItems, sliceAt, sliceOf } from "./ranges.js";

/** @typedef {import("./steps.js").Item} Item */
/** @typedef {import("./store.js").AgentStore} AgentStore */
/** @typedef {import("./ranges.js").Range} Range */
/** @typedef {import("./ranges.js").Slice} Slice */

/**
 * The parts that differ between the two savers.
 *
 * @typedef {object} Saver
 * @property {string} head the key that names the latest checkpoint
 * @property {(stored: any) => any} decode returns the JSON of a stored value
 * @property {(store: AgentStore, record: any, channel: string, range: Range) => Promise<Slice | undefined>} list
 *     returns a range of the list that a checkpoint stores for a channel, or undefined if it stores none
 */

const REMOVE_ALL = "__remove_all__";

/** Returns the elements of a list that is stored under one key. */
const elements = (/** @type {Item} */ holder, /** @type {unknown} */ list) => (Array.isArray(list) ? list : [list]).map(value => ({ ...holder, value }));

/** Expands inclusive ranges of item numbers. */
const expand = (/** @type {unknown} */ ranges) => asList(ranges).flatMap(([first, last]) => Array.from({ length: last - first + 1 }, (_, index) => first + index));

const escaped = (/** @type {string} */ name) => name.replaceAll("%", "%25").replaceAll("/", "%2F");

/**
 * @param {AgentStore} store
 * @param {string} channel
 * @param {number[]} numbers the items of the whole list
 * @param {Range} range
 */
async function numbered(store, channel, numbers, range) {
    const [from, to] = indexesOf(numbers.length, range);
    return sliceAt(await readItems(store, `i//${escaped(channel)}/`, numbers.slice(from, to)), from);
}

/**
 * Reads a range of a list that the JavaScript saver split into segments.
 *
 * @param {AgentStore} store
 * @param {[digest: string, items: number][]} segments
 * @param {Range} range
 */
async function segmented(store, segments, range) {
    let length = 0;
    const placed = segments.map(([digest, items]) => ({ digest, start: length, end: (length += items) }));
    const [from, to] = indexesOf(length, range);
    const lists = placed.filter(({ start, end }) => end > from && start < to).map(async ({ digest, start }) => {
        const holder = await store.get(`s/${digest}`);
        return holder ? elements(holder, JAVASCRIPT.decode(holder.value)).slice(Math.max(0, from - start), to - start) : [];
    });
    return sliceAt((await Promise.all(lists)).flat(), from);
}

/** @type {Saver} */
export const PYTHON = {
    head: "h//",
    decode: stored => stored,
    async list(store, record, channel, range) {
        const stored = record.value.values?.[channel]?.["@delta"] ?? record.value.values?.[channel];
        if (stored?.["@items"]) {
            return numbered(store, channel, expand(stored["@items"]), range);
        }
        if (stored?.["@item"]) {
            const { items } = await numbered(store, channel, [stored["@item"]], WHOLE);
            return sliceOf(items.flatMap(item => elements(item, item.value)), range);
        }
        if (stored?.["@transcript"]) {
            const [id, length] = stored["@transcript"];
            const numbers = expand((await store.get(`t//${escaped(id)}`))?.value["@items"]);
            const slice = await numbered(store, "@transcript", numbers.slice(0, length), range);
            return { ...slice, items: slice.items.map(item => ({ ...item, value: /** @type {any} */ (item.value).value })) };
        }
        return stored === undefined ? undefined : sliceOf(elements(record, stored), range);
    },
};

/** @type {Saver} */
export const JAVASCRIPT = {
    head: "h/",
    decode(stored) {
        if (stored?.base64 === undefined) {
            return stored?.json;
        }
        const bytes = Uint8Array.from(atob(stored.base64), character => character.charCodeAt(0));
        return stored.type === "json" ? parsePlain(new TextDecoder().decode(bytes)) : { "@binary": true };
    },
    async list(store, record, channel, range) {
        const version = this.decode(record.value.checkpoint)?.channel_versions?.[channel];
        const holder = version === undefined ? undefined : await store.get(`v//${encodeURIComponent(channel)}/${encodeURIComponent(version)}`);
        if (holder?.value.segments) {
            return segmented(store, holder.value.segments, range);
        }
        const list = this.decode(holder?.value);
        // A delta channel's snapshot wraps its list.
        return holder && list !== undefined ? sliceOf(elements(holder, list?.value ?? list), range) : undefined;
    },
};

/**
 * Returns the channel writes that a stored pending write holds.
 *
 * @param {Item & { value: any }} write
 * @returns {any[][]}
 */
const writesOf = ({ value }) => [[value.channel, value.value], ...asList(value.more)];

/**
 * Merges messages as LangGraph's `add_messages` does: one with a known id replaces or removes the earlier one.
 *
 * @param {Item[]} items
 */
function merged(items) {
    /** @type {Map<unknown, Item>} */
    const byId = new Map();
    for (const item of items) {
        const message = isObject(item.value) ? item.value : {};
        const id = firstText(message.kwargs?.id, message.id);
        if (message["@message"] !== "remove" && asList(message.id).at(-1) !== "RemoveMessage") {
            byId.set(id || item, item);
        } else if (id === REMOVE_ALL) {
            byId.clear();
        } else {
            byId.delete(id);
        }
    }
    return [...byId.values()];
}

/**
 * Rebuilds a delta channel from the writes of a checkpoint's ancestors, back to the nearest one that stores its value.
 * Any write may replace or remove any earlier message, so the end of the list cannot be read on its own.
 *
 * @param {Saver} saver
 * @param {AgentStore} store
 * @param {any} latest
 * @param {string} channel
 */
async function replayed(saver, store, latest, channel) {
    const [pruned, kept, writes] = await Promise.all(["a//", "c//", "w//"].map(prefix => store.scan(prefix)));
    const records = new Map([...pruned, ...kept].map(record => [record.ref.key.slice(3), record]));
    const byCheckpoint = Map.groupBy(writes, write => write.ref.key.split("/")[2]);
    /** @type {Item[][]} */
    const batches = [];
    let seed;
    for (let id = latest.value.parent; records.has(id) && !seed; ) {
        const record = records.get(id);
        records.delete(id);
        const own = (byCheckpoint.get(id) ?? []).toSorted((one, other) => firstText(one.value.path).localeCompare(firstText(other.value.path), "en"));
        batches.push(own.flatMap(write => writesOf(write).flatMap(([name, value]) => (name === channel ? elements(write, saver.decode(value)) : []))));
        seed = await saver.list(store, record, channel, WHOLE);
        id = record?.value.parent;
    }
    return merged([...(seed?.items ?? []), ...batches.reverse().flat()]);
}

/**
 * @param {Saver} saver
 * @param {AgentStore} store
 * @param {any} head the value of the head key
 * @param {Range} range
 * @returns {Promise<Slice>}
 */
export async function readCheckpoint(saver, store, head, range) {
    const isPreview = "limit" in range;
    const [record, pending] = await Promise.all([store.get(`c//${head.id}`), isPreview ? [] : store.scan(`w//${head.id}/`)]);
    const channels = Object.keys({ ...record?.value.values, ...saver.decode(record?.value.checkpoint)?.channel_versions });
    const channel = channels.includes("messages") ? "messages" : channels.find(name => /^[^:]*(messages|history|conversation)/i.test(name));
    if (!record || !channel) {
        return { ...EMPTY, note: "This thread's state has no list of messages." };
    }
    const slice = (await saver.list(store, record, channel, range)) ?? (isPreview ? EMPTY : sliceOf(await replayed(saver, store, record, channel), range));
    const written = pending.flatMap(writesOf).map(([name]) => name);
    const note = written.includes("__interrupt__") ? "This thread is paused at an interrupt." : written.includes("__error__") ? "The last step of this thread failed." : "";
    return { ...slice, note };
}
