/** The page of one transaction: its outcome, writes and provenance. */
import { CodeBlock } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { Provenance, labelsOf } from "../components/provenance.js";
import { Empty, Loaded } from "../components/states.js";
import { now, useCall } from "../hooks.js";
import { briefStart, printable } from "../json.js";
import { zone } from "../preferences.js";
import { href } from "../router.js";
import { shell } from "../shell.js";
import { ago, dateTime, plural } from "../time.js";
import { html } from "../vendor/preact.js";

const SOURCES_MAX = 12;

const WORDS = {
    UNKNOWN: "No outcome is known for this id: it was never seen, is still in flight, or is past the retention period for ids.",
    STAGED: "The transaction is staged: it has begun, but is neither committed nor aborted.",
    ABORTED: "The transaction was aborted; nothing was applied.",
    REFUSED: "The transaction was refused; nothing was applied.",
};

/** @param {{ event: any }} props */
function Written({ event }) {
    return html`<section class="card panel"><header><h2>Writes</h2><span class="faint">${plural(event.operations.length, "key")}</span></header>
        <div class="scroll"><table><tbody>${event.operations.map((/** @type {any} */ operation) => html`<tr>
            <td class="mono"><a href=${href("agent", { ns: operation.namespace || event.namespace, agent: operation.agentId || event.agentId, key: operation.key, at: event.commitTs, timeline: operation.timeline || undefined })}>${printable(operation.agentId || event.agentId)} <b>${printable(operation.key)}</b></a></td>
            <td class="mono faint">v${operation.version}</td>
            <td class="mono cut">${operation.erased ? html`<span class="faint">erased</span>` : operation.start === undefined ? html`<span class="faint">${operation.expired ? "expired" : "deleted"}</span>` : briefStart(operation, 160)}</td></tr>`)}</tbody></table></div></section>`;
}

/** @param {{ id: string }} props */
function Committed({ id }) {
    const response = useCall("explain", { txnId: id, options: { format: "VALUE_FORMAT_START" } });
    return html`<${Loaded} response=${response}>${(/** @type {any} */ { event }) => html`<div class="facts">
            <span>${dateTime(Number(event.wallTimeMs), zone.value, now.value)}, ${ago(Number(event.wallTimeMs), now.value)}</span>
            ${event.origin?.actor && html`<span>by <b>${printable(event.origin.actor)}</b></span>`}
            ${labelsOf(event) && html`<span>${labelsOf(event)}</span>`}
            ${event.origin?.traceId && html`<span class="mono">trace ${printable(event.origin.traceId)}</span>`}
        </div><${Written} event=${event} />`}<//>
        <${Provenance} subject=${{ txnId: id }} most=${SOURCES_MAX} isWhole=${true} />`;
}

/** @param {{ query: Record<string, string> }} props */
export function Transaction({ query }) {
    const id = query.id ?? "";
    const response = useCall("transaction", id ? { txnId: id } : null);
    const isCommitted = response.data?.status === "TRANSACTION_STATUS_COMMITTED";
    const head = html`<h1 class="cut"><span class="faint">Transaction</span> <span class="mono">${printable(id)}</span></h1>
        ${isCommitted && html`<span class="chip plus">committed</span><span class="soft">at <b class="number">${Number(response.data.commitTs).toLocaleString("en")}</b></span>`}`;
    return html`<${Layout} title=${`Transaction ${id}`} head=${head} link=${href("transaction", { ns: query.ns, id })} words=${["explain", [id], { replaced: true, downstream: true }]}>
        <div class="column"><${Loaded} response=${response}>${(/** @type {any} */ { status, refusal, changed }) => {
            const state = status.replace("TRANSACTION_STATUS_", "");
            if (state === "COMMITTED") {
                return changed
                    ? html`<${Empty}>Committed: it changed ${changed}, and no key.<//>`
                    : html`<${Committed} id=${id} />`;
            }
            return html`<${Empty}><p>${WORDS[/** @type {keyof typeof WORDS} */ (state)]}</p>
                ${refusal && html`<p class="mono">${refusal.code}: ${printable(refusal.message)}</p>`}
                ${state === "UNKNOWN" && html`<p>To get a final outcome, aborting the transaction if it has none:</p><${CodeBlock} text=${shell("txn resolve", [id])} />`}<//>`;
        }}<//></div><//>`;
}
