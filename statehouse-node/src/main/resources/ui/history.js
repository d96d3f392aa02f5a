/** Historical reads of an agent. They fetch no more of a value than is displayed. */
import { commits, listing, orNull, read } from "./api.js";
import { applyPatch, removed, unchanged } from "./diff.js";
import { isWhole, parseValue } from "./json.js";

/** A larger value is not fetched or diffed; the page shows its start and a download command. */
export const READ_BYTES_MAX = 256 << 10;

const SHOWN_BYTES = 16 << 10;
const KEYS_PAGE = 200;
const CHANGED_MAX = 200;
const START = { format: "VALUE_FORMAT_START" };

/** @typedef {{ ns: string, agent: string }} AgentRef */

/**
 * The net change to a key by one commit or a range of commits.
 *
 * @typedef {{ before: number, after: number, isDeleted: boolean }} Change versions; 0 if the key had no value
 */

/**
 * Returns the agent's last commit at or before `at`, or null if it has no commits and no keys.
 *
 * @param {AgentRef} who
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
 * @param {AgentRef} who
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

const keysOf = listing("scan", response => response.entries.map((/** @type {any} */ { key, version }) => ({ name: key, version: Number(version) })));

/**
 * Lists the keys and their versions at a commit, without values.
 *
 * @param {AgentRef} who
 * @param {number} at
 * @param {{ prefix: string, pages: number }} how
 * @param {AbortSignal} signal
 */
export const keysAt = ({ ns, agent }, at, { prefix, pages }, signal) =>
    keysOf({ namespace: ns, agentId: agent, prefix, pageSize: KEYS_PAGE, list: { startBytes: 0 }, options: { commitTs: String(at) } }, pages, signal);

/**
 * The state of a key.
 *
 * @typedef {object} KeyState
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
 * @returns {Promise<KeyState>}
 */
async function keyState(name, request, signal) {
    const start = await read(name, { ...request, options: { ...request.options, ...START } }, signal);
    const bytes = Number(start.valueBytes ?? 0);
    const found = { exists: start.exists, version: Number(start.version), commitTs: Number(start.commitTs), bytes };
    if (!start.exists || bytes > READ_BYTES_MAX) {
        return found;
    }
    return { ...found, json: isWhole(start.start, bytes) ? start.start : (await read(name, request, signal)).json };
}

/**
 * Reads a version, or returns null if retention has erased it.
 *
 * @param {object} key
 * @param {number} version
 * @param {AbortSignal} signal
 */
const versionOf = (key, version, signal) => orNull(keyState("version", { ...key, version: String(version) }, signal));

/**
 * A key at a commit, compared with its state at the other commit or, if it is unchanged, with its previous version.
 *
 * @typedef {object} KeyAtCommit
 * @property {string} name
 * @property {KeyState} state
 * @property {KeyState | null} before null if there was no value or it was erased
 * @property {number} beforeVersion 0 if there was no value
 * @property {import("./diff.js").Mark | null} mark the diff; null if either side is too large
 * @property {boolean} isChangedInRange whether the key changed between the two commits
 */

/**
 * @param {AgentRef} who
 * @param {string} key
 * @param {number} at
 * @param {Change | undefined} change undefined if the key did not change between the two commits
 * @param {AbortSignal} signal
 * @returns {Promise<KeyAtCommit>}
 */
export async function keyAt({ ns, agent }, key, at, change, signal) {
    const name = { namespace: ns, agentId: agent, key };
    const state = await keyState("state", { ...name, options: { commitTs: String(at) } }, signal);
    const beforeVersion = change ? change.before : state.version - 1;
    const before = beforeVersion > 0 ? await versionOf(name, beforeVersion, signal) : null;
    const mark = await markOf(name, { state, before, beforeVersion }, signal);
    return { name: key, state, before, beforeVersion, mark, isChangedInRange: Boolean(change) };
}

/**
 * @param {object} name
 * @param {{ state: KeyState, before: KeyState | null, beforeVersion: number }} found
 * @param {AbortSignal} signal
 * @param {object} [other] overrides for the address of the earlier version
 * @returns {Promise<import("./diff.js").Mark | null>}
 */
async function markOf(name, { state, before, beforeVersion }, signal, other = {}) {
    if ((state.exists && !state.json) || (before?.exists && !before.json)) {
        return null;
    }
    const was = before?.json && parseValue(before.json);
    if (!state.json) {
        return was === undefined ? null : removed(was);
    }
    if (was === undefined) {
        // The earlier version may have been erased.
        const isNew = beforeVersion < 1 || before !== null;
        return { ...unchanged(parseValue(state.json)), state: isNew ? "added" : "same" };
    }
    const side = (/** @type {number} */ version) => ({ ...name, version: String(version) });
    const { keys } = await read("diff", { before: { ...side(beforeVersion), ...other }, after: side(state.version) }, signal);
    return applyPatch(was, keys[0] ? parseValue(keys[0].jsonPatch) : []);
}

/**
 * Diffs a key on a timeline against its parent. The mark is null if either value is too large.
 *
 * @param {string} namespace
 * @param {{ agentId: string, key: string, parentKey?: string }} key
 * @param {any} timeline a TimelineInfo
 * @param {AbortSignal} signal
 */
export async function diffWithParent(namespace, { agentId, key, parentKey }, { number, parent }, signal) {
    const name = { namespace, agentId, key };
    const [before, state] = await Promise.all([[parent, parentKey || key], [number, key]].map(([timeline, key]) => keyState("state", { ...name, key, options: { timeline } }, signal)));
    return { mark: await markOf({ ...name, timeline: number }, { state, before, beforeVersion: before.version }, signal, { timeline: parent }) };
}

/**
 * Returns the start of a large value.
 *
 * @param {AgentRef} who
 * @param {string} key
 * @param {number} at
 * @param {AbortSignal} signal
 * @returns {Promise<string>}
 */
export async function valueStart({ ns, agent }, key, at, signal) {
    // The key itself sorts first among the keys with this prefix.
    const list = { limit: "1", startBytes: SHOWN_BYTES };
    const { entries } = await read("scan", { namespace: ns, agentId: agent, prefix: key, list, options: { commitTs: String(at) } }, signal);
    return entries[0]?.key === key ? entries[0].start : "";
}
