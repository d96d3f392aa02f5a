/** Questions about an agent's past. Of a value no more is asked for than is shown. */
import { commits, listing, orNothing, read } from "./api.js";
import { isWhole, readValue } from "./json.js";
import { gone, lay, whole } from "./diff.js";

/** A larger value is neither read nor compared here: its beginning is shown, and the command that gets it. */
export const READ_BYTES_MAX = 256 << 10;

const SHOWN_BYTES = 16 << 10;
const KEYS_PAGE = 200;
const CHANGED_MAX = 200;
const START = { format: "VALUE_FORMAT_START" };

/** @typedef {{ ns: string, agent: string }} Who */

/**
 * What a commit, or all of them between two moments, made of a key.
 *
 * @typedef {{ before: number, after: number, isDeleted: boolean }} Change versions, 0 = it held nothing
 */

/**
 * The last commit of an agent, as of a moment when there is one; null = there is none, and no key.
 *
 * @param {Who} who
 * @param {number | undefined} at
 * @param {AbortSignal} signal
 * @returns {Promise<{ commitTs: number, changes: Map<string, Change> } | null>}
 */
export async function lastCommit({ ns, agent }, at, signal) {
    const until = at === undefined ? {} : { endTs: String(at) };
    const events = await commits({ namespace: ns, agentId: agent, reverse: true, limit: "1", ...until }, signal);
    /** @type {Map<string, Change>} */
    const changes = new Map();
    if (events.length === 0) {
        // Retention lets commits go, but never the newest version of a key.
        const options = at === undefined ? {} : { commitTs: String(at) };
        const { keys, readTs } = await read("keys", { namespace: ns, agentId: agent, pageSize: 1, options }, signal);
        return keys.length > 0 ? { commitTs: at ?? Number(readTs), changes } : null;
    }
    for (const { key, version, start } of events.flatMap(event => event.operations)) {
        const before = changes.get(key)?.before ?? Number(version) - 1;
        changes.set(key, { before, after: Number(version), isDeleted: start === undefined });
    }
    return { commitTs: Number(events[0].commitTs), changes };
}

/**
 * What differs between two moments.
 *
 * @param {Who} who
 * @param {number} from
 * @param {number} at
 * @param {AbortSignal} signal
 * @returns {Promise<{ changes: Map<string, Change>, hasMore: boolean }>}
 */
export async function changesBetween({ ns, agent }, from, at, signal) {
    const side = (/** @type {number} */ commitTs) => ({ namespace: ns, agentId: agent, point: { commitTs: String(commitTs) } });
    const { keys, nextPageToken } = await read("diff", { before: side(from), after: side(at), pageSize: CHANGED_MAX, namesOnly: true }, signal);
    const changes = keys.map((/** @type {any} */ { key, versionBefore, versionAfter, deleted }) => [
        key,
        { before: Number(versionBefore), after: Number(versionAfter), isDeleted: deleted },
    ]);
    return { changes: new Map(changes), hasMore: nextPageToken !== "" };
}

const keysOf = listing("scan", answer => answer.entries.map((/** @type {any} */ { key, version }) => ({ name: key, version: Number(version) })));

/**
 * The keys at a moment with their versions, and no value.
 *
 * @param {Who} who
 * @param {number} at
 * @param {{ prefix: string, pages: number }} how
 * @param {AbortSignal} signal
 */
export const keysAt = ({ ns, agent }, at, { prefix, pages }, signal) =>
    keysOf({ namespace: ns, agentId: agent, prefix, pageSize: KEYS_PAGE, list: { startBytes: 0 }, options: { commitTs: String(at) } }, pages, signal);

/**
 * What a key held.
 *
 * @typedef {object} Held
 * @property {boolean} exists
 * @property {number} version
 * @property {number} commitTs
 * @property {number} bytes how long its JSON text is
 * @property {string} [json] the value; absent where it is too large to be read
 */

/**
 * @param {"state" | "version"} name
 * @param {any} request
 * @param {AbortSignal} signal
 * @returns {Promise<Held>}
 */
async function held(name, request, signal) {
    const begun = await read(name, { ...request, options: { ...request.options, ...START } }, signal);
    const bytes = Number(begun.valueBytes ?? 0);
    const found = { exists: begun.exists, version: Number(begun.version), commitTs: Number(begun.commitTs), bytes };
    if (!begun.exists || bytes > READ_BYTES_MAX) {
        return found;
    }
    return { ...found, json: isWhole(begun.start, bytes) ? begun.start : (await read(name, request, signal)).json };
}

/**
 * The same of a version that retention may have let go; null = it is gone.
 *
 * @param {object} key
 * @param {number} version
 * @param {AbortSignal} signal
 */
const versionOf = (key, version, signal) => orNothing(held("version", { ...key, version: String(version) }, signal));

/**
 * A key at a moment, and what it is compared with: the value at the other moment, or, when that is the same, the version before.
 *
 * @typedef {object} KeyThen
 * @property {string} name
 * @property {Held} state
 * @property {Held | null} before null = there was nothing, or it is gone
 * @property {number} beforeVersion 0 = there was nothing
 * @property {import("./diff.js").Mark | null} mark what has changed; null = one of the two is too large
 * @property {boolean} isOfMoments whether it changed between the two moments
 */

/**
 * @param {Who} who
 * @param {string} key
 * @param {number} at
 * @param {Change | undefined} change undefined = it did not change between the two moments
 * @param {AbortSignal} signal
 * @returns {Promise<KeyThen>}
 */
export async function keyAt({ ns, agent }, key, at, change, signal) {
    const name = { namespace: ns, agentId: agent, key };
    const state = await held("state", { ...name, options: { commitTs: String(at) } }, signal);
    const beforeVersion = change ? change.before : state.version - 1;
    const before = beforeVersion > 0 ? await versionOf(name, beforeVersion, signal) : null;
    const mark = await markOf(name, { state, before, beforeVersion }, signal);
    return { name: key, state, before, beforeVersion, mark, isOfMoments: Boolean(change) };
}

/**
 * @param {object} name
 * @param {{ state: Held, before: Held | null, beforeVersion: number }} found
 * @param {AbortSignal} signal
 * @param {object} [other] what the name of the earlier one has otherwise
 * @returns {Promise<import("./diff.js").Mark | null>}
 */
async function markOf(name, { state, before, beforeVersion }, signal, other = {}) {
    if ((state.exists && !state.json) || (before?.exists && !before.json)) {
        return null;
    }
    const was = before?.json && readValue(before.json);
    if (!state.json) {
        return was === undefined ? null : gone(was);
    }
    if (was === undefined) {
        // What was there before may have been let go.
        const isNew = beforeVersion < 1 || before !== null;
        return { ...whole(readValue(state.json)), state: isNew ? "added" : "same" };
    }
    const side = (/** @type {number} */ version) => ({ ...name, version: String(version) });
    const { keys } = await read("diff", { before: { ...side(beforeVersion), ...other }, after: side(state.version) }, signal);
    return lay(was, keys[0] ? readValue(keys[0].jsonPatch) : []);
}

/**
 * What a key holds on a timeline, marked with what is otherwise on its parent; null = it is too large to be compared here.
 *
 * @param {string} namespace
 * @param {{ agentId: string, key: string }} key
 * @param {any} timeline as TimelineInfo has it
 * @param {AbortSignal} signal
 */
export async function onBoth(namespace, { agentId, key, parentKey }, { number, parent }, signal) {
    const name = { namespace, agentId, key };
    const [before, state] = await Promise.all([[parent, parentKey || key], [number, key]].map(([timeline, key]) => held("state", { ...name, key, options: { timeline } }, signal)));
    return { mark: await markOf({ ...name, timeline: number }, { state, before, beforeVersion: before.version }, signal, { timeline: parent }) };
}

/**
 * How a large value begins.
 *
 * @param {Who} who
 * @param {string} key
 * @param {number} at
 * @param {AbortSignal} signal
 * @returns {Promise<string>}
 */
export async function beginning({ ns, agent }, key, at, signal) {
    // Of all keys that begin so, the key itself is the first.
    const list = { limit: "1", startBytes: SHOWN_BYTES };
    const { entries } = await read("scan", { namespace: ns, agentId: agent, prefix: key, list, options: { commitTs: String(at) } }, signal);
    return entries[0]?.key === key ? entries[0].start : "";
}
