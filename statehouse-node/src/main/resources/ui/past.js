/** Historical reads of an agent. They fetch no more of a value than is displayed. */
import { commits, listing, orNothing, read } from "./api.js";
import { gone, lay, whole } from "./diff.js";
import { isWhole, readValue } from "./json.js";

/** A larger value is not fetched or diffed; the page shows its start and a download command. */
export const READ_BYTES_MAX = 256 << 10;

const SHOWN_BYTES = 16 << 10;
const KEYS_PAGE = 200;
const CHANGED_MAX = 200;
const START = { format: "VALUE_FORMAT_START" };

/** @typedef {{ ns: string, agent: string }} Who */

/**
 * The net change to a key by one commit or a range of commits.
 *
 * @typedef {{ before: number, after: number, isDeleted: boolean }} Change versions; 0 if the key had no value
 */

/**
 * Returns the agent's last commit at or before `at`, or null if it has no commits and no keys.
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
        // Retention erases commits, but never the latest version of a key.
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
 * Returns the keys that differ between two commits.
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
 * Lists the keys and their versions at a commit, without values.
 *
 * @param {Who} who
 * @param {number} at
 * @param {{ prefix: string, pages: number }} how
 * @param {AbortSignal} signal
 */
export const keysAt = ({ ns, agent }, at, { prefix, pages }, signal) =>
    keysOf({ namespace: ns, agentId: agent, prefix, pageSize: KEYS_PAGE, list: { startBytes: 0 }, options: { commitTs: String(at) } }, pages, signal);

/**
 * The state of a key.
 *
 * @typedef {object} Held
 * @property {boolean} exists
 * @property {number} version
 * @property {number} commitTs
 * @property {number} bytes the size of its JSON text
 * @property {string} [json] the value; absent if it is too large to fetch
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
 * Reads a version, or returns null if retention has erased it.
 *
 * @param {object} key
 * @param {number} version
 * @param {AbortSignal} signal
 */
const versionOf = (key, version, signal) => orNothing(held("version", { ...key, version: String(version) }, signal));

/**
 * A key at a commit, compared with its state at the other commit or, if it is unchanged, with its previous version.
 *
 * @typedef {object} KeyThen
 * @property {string} name
 * @property {Held} state
 * @property {Held | null} before null if there was no value or it was erased
 * @property {number} beforeVersion 0 if there was no value
 * @property {import("./diff.js").Mark | null} mark the diff; null if either side is too large
 * @property {boolean} isOfMoments whether the key changed between the two commits
 */

/**
 * @param {Who} who
 * @param {string} key
 * @param {number} at
 * @param {Change | undefined} change undefined if the key did not change between the two commits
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
 * @param {object} [other] overrides for the address of the earlier version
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
        // The earlier version may have been erased.
        const isNew = beforeVersion < 1 || before !== null;
        return { ...whole(readValue(state.json)), state: isNew ? "added" : "same" };
    }
    const side = (/** @type {number} */ version) => ({ ...name, version: String(version) });
    const { keys } = await read("diff", { before: { ...side(beforeVersion), ...other }, after: side(state.version) }, signal);
    return lay(was, keys[0] ? readValue(keys[0].jsonPatch) : []);
}

/**
 * Diffs a key on a timeline against its parent. The mark is null if either value is too large.
 *
 * @param {string} namespace
 * @param {{ agentId: string, key: string, parentKey?: string }} key
 * @param {any} timeline a TimelineInfo
 * @param {AbortSignal} signal
 */
export async function onBoth(namespace, { agentId, key, parentKey }, { number, parent }, signal) {
    const name = { namespace, agentId, key };
    const [before, state] = await Promise.all([[parent, parentKey || key], [number, key]].map(([timeline, key]) => held("state", { ...name, key, options: { timeline } }, signal)));
    return { mark: await markOf({ ...name, timeline: number }, { state, before, beforeVersion: before.version }, signal, { timeline: parent }) };
}

/**
 * Returns the start of a large value.
 *
 * @param {Who} who
 * @param {string} key
 * @param {number} at
 * @param {AbortSignal} signal
 * @returns {Promise<string>}
 */
export async function beginning({ ns, agent }, key, at, signal) {
    // The key itself sorts first among the keys with this prefix.
    const list = { limit: "1", startBytes: SHOWN_BYTES };
    const { entries } = await read("scan", { namespace: ns, agentId: agent, prefix: key, list, options: { commitTs: String(at) } }, signal);
    return entries[0]?.key === key ? entries[0].start : "";
}
