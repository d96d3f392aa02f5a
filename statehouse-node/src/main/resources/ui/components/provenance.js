/** The provenance graph of a transaction: the versions that it read, and the transactions that read its writes. */
import { listsRead } from "../conversations/events.js";
import { conversationOf } from "../conversations/reads.js";
import { explained, lateness } from "../explain.js";
import { useRequest, useSize } from "../hooks.js";
import { briefStart, printable } from "../json.js";
import { href } from "../router.js";
import { duration } from "../time.js";
import { caller, namespacesOf } from "../token.js";
import { html } from "../vendor/preact.js";
import { Name } from "./controls.js";
import { Loaded } from "./states.js";
import { Writer } from "./writer.js";

const NODE_PX = 44;
const GAP_PX = 6;

/** Below this width the columns are stacked, without connectors. */
const LINES_MIN_PX = 700;
const SELF_PX = 230;
const READERS_PX = 262;
const SPACE_PX = 54;
const PAD_PX = 14;

/** @typedef {import("../explain.js").Source} Source */
/** @typedef {import("../explain.js").Explained} Explained */

/**
 * Returns the URL of a key at a commit, optionally compared with an earlier one.
 *
 * @param {any} ref
 * @param {number | string} at
 * @param {number | string} [from]
 */
const keyAt = (ref, at, from) => href("agent", { ns: ref.namespace, agent: ref.agentId, key: ref.key, at, from, timeline: ref.timeline || undefined });

/**
 * Describes when a source was superseded, or else its age.
 *
 * @param {Source} source
 * @param {any} event
 */
function describeSource(source, event) {
    const late = lateness(source, event);
    if (late !== 0) {
        const what = source.next.exists ? `v${Number(source.ref.version) + 1} was written` : "was deleted";
        return late > 0 ? `${what} ${duration(late)} later` : `${what} ${duration(-late)} before`;
    }
    if (Number(source.ref.version) === 0) {
        return "did not exist";
    }
    return source.made ? `${duration(Number(event.wallTimeMs) - Number(source.made.wallTimeMs))} old` : "erased by retention";
}

/** @param {{ source: Source, event: any }} props */
function SourceNode({ source, event }) {
    const { ref, next } = source;
    const own = ref.agentId === event.agentId || ref.agentId === event.operations[0]?.agentId;
    const isLate = lateness(source, event) !== 0;
    const to = isLate ? keyAt(ref, next.commitTs, event.commitTs) : keyAt(ref, event.commitTs);
    return html`<a class=${`node ${isLate ? "late" : ""}`} href=${to} title=${briefStart(source, 300)}>
        <${Name} name=${own ? ref.key : `${ref.agentId} ${ref.key}`} /><span class="mono faint">v${ref.version}</span>
        <small class="cut">${describeSource(source, event)}</small>
    </a>`;
}

/** @param {{ reader: import("../explain.js").Reader, event: any }} props */
function ReaderNode({ reader, event }) {
    const { data: conversation, isStale } = useRequest(reader.txnId, signal => conversationOf(reader.commit, payload => listsRead(payload, reader.ref), signal));
    const versions = reader.commit?.versions ?? [];
    const written = (versions.find((/** @type {any} */ { ref }) => !ref.agentId.startsWith("@")) ?? versions[0])?.ref;
    const actor = reader.commit?.origin?.actor;
    const when = reader.commit ? `${duration(Number(reader.commit.wallTimeMs) - Number(event.wallTimeMs))} later` : `at ${reader.commitTs.toLocaleString("en")}`;
    const description = `${when}, read ${printable(reader.ref.key)}${actor && actor !== written?.agentId ? `, by ${printable(actor)}` : ""}`;
    if (conversation && !isStale) {
        return html`<a class="node" href=${conversation.link}><${Name} name=${conversation.id} /><span class="faint">conversation</span><small class="cut">${description}</small></a>`;
    }
    return html`<a class="node" href=${href("transaction", { ns: reader.ref.namespace, id: reader.txnId })}>
        <${Name} name=${written ? `${written.agentId} ${written.key}` : reader.txnId} /><span class="mono faint">${written && `v${written.version}`}</span>
        <small class="cut">${description}</small>
    </a>`;
}

/** @param {any} event */
export const labelsOf = event =>
    (event.origin?.labels ?? []).map((/** @type {any} */ label) => `${printable(label.name)}=${printable(label.value)}`).join(", ");

/** @param {{ event: any, name: string, version: string }} props */
function Self({ event, name, version }) {
    const labels = labelsOf(event);
    const actor = event.origin?.actor;
    return html`<div class="node self"><${Name} name=${name} /><span class="mono faint">${version}</span>
        <small class="cut">${actor ? `by ${printable(actor)}` : event.operations[0]?.expired ? "expired by its TTL" : "no actor recorded"}${labels && `, ${labels}`}</small>
        <small class="mono faint cut">txn ${printable(event.txnId)}</small></div>`;
}

/** @param {{ explained: Explained, width: number, height: number }} props */
function Lines({ explained, width, height }) {
    const middle = height / 2;
    const right = width - PAD_PX;
    const selfLeft = right - READERS_PX - SPACE_PX - SELF_PX;
    const y = (/** @type {number} */ index, /** @type {number} */ count) => middle + (index - (count - 1) / 2) * (NODE_PX + GAP_PX);
    const line = (/** @type {number} */ x, /** @type {number} */ from, /** @type {number} */ to) =>
        `M${x} ${from}C${x + SPACE_PX / 2} ${from} ${x + SPACE_PX / 2} ${to} ${x + SPACE_PX} ${to}`;
    const { event, sources, readers } = explained;
    return html`<svg class="lines" width=${width} height=${height} aria-hidden="true">
        ${sources.map((source, index) => html`<path class=${lateness(source, event) ? "late" : ""} d=${line(selfLeft - SPACE_PX, y(index, sources.length), middle)} />`)}
        ${readers.map((_, index) => html`<path d=${line(selfLeft + SELF_PX, middle, y(index, readers.length))} />`)}
    </svg>`;
}

const Unrecorded = () => html`<p class="faint">No reads were recorded. The clients' <code class="mono">transact</code> records them automatically; a plain commit can list them in <code class="mono">read_set</code>.</p>`;

/**
 * @param {{ explained: Explained, name: string, version: string }} props
 */
function Graph({ explained, name, version }) {
    const [ref, { width, height }] = useSize();
    const { event, sources, readers } = explained;
    return html`<div class="graph" ref=${ref}>
        ${width >= LINES_MIN_PX && html`<${Lines} explained=${explained} width=${width} height=${height} />`}
        <div class="stack" role="group" aria-label="Read">${sources.map(source => html`<${SourceNode} source=${source} event=${event} />`)}${sources.length === 0 && html`<${Unrecorded} />`}</div>
        <div class="stack"><${Self} event=${event} name=${name} version=${version} /></div>
        <div class="stack" role="group" aria-label="Read later by">${readers.map(reader => html`<${ReaderNode} reader=${reader} event=${event} />`)}${readers.length === 0 && html`<p class="faint">No later transaction recorded reading this.</p>`}</div>
    </div>`;
}

/**
 * Warns if sources were superseded, with the time of the nearest change.
 *
 * @param {Explained} explained
 */
function warning({ sources, event }) {
    const late = sources.map(source => lateness(source, event)).filter(Boolean);
    if (late.length === 0) {
        return null;
    }
    const first = Math.min(...late.map(Math.abs));
    const when = late.includes(first) ? `${duration(first)} later` : `${duration(first)} before`;
    return html`<span class="chip past">${late.length === 1 ? "One of its sources" : `${late.length} of its sources`} changed ${when}</span>`;
}

/**
 * The provenance panel for a version or a transaction id.
 *
 * @param {{ subject: { txnId: string } | { version: any } | null, name?: string, most?: number, isWhole?: boolean }} props
 */
export function Provenance({ subject, name = "", most = 3, isWhole = false }) {
    const response = useRequest(subject ? JSON.stringify([subject, most]) : "", signal => explained(/** @type {any} */ (subject), most, signal));
    const known = response.data;
    const own = known?.event.operations.find((/** @type {any} */ operation) => operation.key === name) ?? known?.event.operations[0];
    return html`<section class="card panel why">
        <header><h2>What this commit read</h2>${known && warning(known)}<span class="grow" />
            ${namespacesOf(caller.value?.token).length > 0 && html`<span class="faint">limited to your token's namespaces</span>`}
            ${known?.sourceCount > most && html`<span class="faint">${most} of ${known.sourceCount} sources</span>`}
            ${known?.hasMoreReaders && html`<span class="faint">first ${known.readers.length} readers</span>`}
            ${subject && "version" in subject && html`<a class="soft" href=${href("influence", { ns: subject.version.namespace, agent: subject.version.agentId, key: name, version: subject.version.version })}>Conversations that read this</a>`}
            ${known && !isWhole && html`<a class="soft" href=${href("transaction", { ns: known.event.namespace, id: known.event.txnId })}>Open transaction</a>`}</header>
        ${subject && "version" in subject && html`<${Writer} version=${subject.version} />`}
        ${subject && html`<${Loaded} response=${response}>${(/** @type {Explained} */ data) => html`<${Graph} explained=${data} name=${own?.key ?? ""} version=${own ? `v${own.version}` : ""} />`}<//>`}
    </section>`;
}
