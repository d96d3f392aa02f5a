/** Loads a transaction's provenance: what it read, how that changed later, and who read its writes. */
import { orNull, read } from "./api.js";
import { EVENTS_AGENT } from "./conversations/events.js";

/**
 * A version that the transaction read.
 *
 * @typedef {object} Source
 * @property {any} ref a VersionRef
 * @property {string} [start] the start of the value
 * @property {string} [valueBytes] the size of the value
 * @property {boolean} exists
 * @property {boolean} isErased whether retention has erased the value
 * @property {any} made the GetCommitResponse of the commit that wrote it; null if erased
 * @property {any} next the NextVersion that superseded it, or null
 */

/**
 * A later commit that read the transaction's writes.
 *
 * @typedef {{ txnId: string, commitTs: number, ref: any, commit: any }} Reader
 */

/** @typedef {{ event: any, sources: Source[], sourceCount: number, readers: Reader[], hasMoreReaders: boolean }} Explained */

const READERS = 20;

/**
 * Loads the provenance, with details for at most `most` sources and readers.
 *
 * @param {{ txnId: string } | { version: any }} subject
 * @param {number} most
 * @param {AbortSignal} signal
 * @returns {Promise<Explained>}
 */
export async function explained(subject, most, signal) {
    const response = await read("explain", { ...subject, downstream: true, downstreamPageSize: READERS, options: { format: "VALUE_FORMAT_START" } }, signal);
    const later = unique(response.downstream);
    const [sources, { readers, hasMore }] = await Promise.all([
        Promise.all(response.reads.slice(0, most).map((/** @type {any} */ found) => source(found, signal))),
        visibleReaders(later, most, signal),
    ]);
    return {
        event: response.event,
        sources,
        sourceCount: response.reads.length,
        readers,
        hasMoreReaders: hasMore || response.nextDownstreamPageToken !== "",
    };
}

/** Whether a commit wrote only system keys, such as those of `@spending`, and no event of a conversation. */
export const isBookkeeping = (/** @type {any} */ commit) =>
    commit?.versions.length > 0 && commit.versions.every((/** @type {any} */ { ref }) => ref.agentId.startsWith("@") && !(ref.agentId.startsWith(EVENTS_AGENT) && ref.key.startsWith("events/")));

/**
 * Loads the first readers. Bookkeeping is shown only as a reader of system keys.
 *
 * @param {any[]} later DownstreamRead messages
 * @param {number} most
 * @param {AbortSignal} signal
 */
async function visibleReaders(later, most, signal) {
    const left = [...later];
    /** @type {Reader[]} */
    const readers = [];
    while (readers.length < most && left.length > 0) {
        const loaded = await Promise.all(left.splice(0, most - readers.length).map(reader => withCommit(reader, signal)));
        readers.push(...loaded.filter(({ ref, commit }) => ref.agentId.startsWith("@") || !isBookkeeping(commit)));
    }
    return { readers, hasMore: left.length > 0 };
}

/**
 * Deduplicates transactions that read several of the versions.
 *
 * @param {any[]} readers
 * @returns {any[]}
 */
const unique = readers => [...new Map(readers.map(reader => [reader.txnId, reader])).values()];

/**
 * @param {any} found an ExplainedRead
 * @param {AbortSignal} signal
 * @returns {Promise<Source>}
 */
async function source(found, signal) {
    const made = await commitOf({ version: found.ref }, signal);
    return { ref: found.ref, start: found.start, valueBytes: found.valueBytes, exists: found.exists, isErased: found.erased, made, next: made?.next ?? null };
}

/**
 * @param {any} reader a DownstreamRead
 * @param {AbortSignal} signal
 * @returns {Promise<Reader>}
 */
async function withCommit(reader, signal) {
    const commit = await commitOf({ txnId: reader.txnId }, signal);
    return { txnId: reader.txnId, commitTs: Number(reader.commitTs), ref: reader.ref, commit };
}

/**
 * Returns the commit of a version or a transaction, or null.
 *
 * @param {{ txnId: string } | { version: any }} subject
 * @param {AbortSignal} signal
 * @returns {Promise<any>}
 */
export const commitOf = (subject, signal) => orNull(read("commit", subject, signal));

/**
 * Returns the milliseconds from the transaction until another commit superseded the source (negative if earlier), or 0 if none did.
 *
 * @param {Source} source
 * @param {any} event
 */
export function lateness(source, event) {
    const commits = source.next ? Number(source.next.commitTs) - Number(event.commitTs) : 0;
    // Two commits may have the same wall time.
    return commits === 0 ? 0 : Number(source.next.wallTimeMs) - Number(event.wallTimeMs) || Math.sign(commits);
}
