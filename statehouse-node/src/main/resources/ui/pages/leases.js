/** Leases, their holders and their queues. */
import { query, read } from "../api.js";
import { Namespaces } from "../components/controls.js";
import { Layout } from "../components/layout.js";
import { Empty, Loaded } from "../components/states.js";
import { now, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, namespaceOf } from "../router.js";
import { duration } from "../time.js";
import { aheadMs } from "../token.js";
import { html } from "../vendor/preact.js";

const AGENT = "@leases";
const HELD = "held/";
const SHOWN_MAX = 200;
const LIVE_MS = 2_000;
const SOON_MS = 5_000;

/**
 * @param {string} namespace
 * @param {AbortSignal} signal
 */
async function leasesOf(namespace, signal) {
    const { keys, nextPageToken } = await read("keys", { namespace, agentId: AGENT, prefix: HELD, pageSize: SHOWN_MAX }, signal);
    const all = await Promise.all(keys.map((/** @type {string} */ key) => query(namespace, "lease.get", { resource: key.slice(HELD.length) }, signal)));
    return { leases: all.filter(lease => lease.held), hasMore: nextPageToken !== "" };
}

/** @param {{ ns: string, lease: any }} props */
function Row({ ns, lease }) {
    const left = Date.parse(lease.expires_at) - now.value - aheadMs.value;
    return html`<tr><td class="mono"><a href=${href("agent", { ns, agent: AGENT, key: `token/${lease.resource}` })}>${printable(lease.resource)}</a></td>
        <td>${printable(lease.holder)}</td><td class="number">${String(lease.token)}</td>
        <td><span class=${left < SOON_MS ? "chip past" : "soft"}>${left > 0 ? `expires in ${duration(left)}` : "expiring"}</span></td>
        <td>${String(lease.waiting)} <span class="soft">${(lease.queue ?? []).map(printable).join(", ")}</span></td></tr>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Leases({ query }) {
    const ns = namespaceOf(query);
    const response = useRequest(`leases ${ns}`, signal => leasesOf(ns, signal), LIVE_MS);
    return html`<${Layout} title="Leases" head=${html`<h1>Leases</h1><${Namespaces} value=${ns} />`} words=${["leases"]}>
        <${Loaded} response=${response}>${(/** @type {any} */ { leases, hasMore }) =>
            leases.length === 0
                ? html`<${Empty}>No leases are held in ${printable(ns)}. An agent acquires one with <code class="mono">lease.acquire</code>.<//>`
                : html`<section class="card panel"><div class="scroll" tabindex="0"><table><thead><tr><th>Resource</th><th>Holder</th><th>Fencing token</th><th>Expiry</th><th>Waiting</th></tr></thead><tbody>${leases.map((/** @type {any} */ lease) => html`<${Row} key=${lease.resource} ns=${ns} lease=${lease} />`)}</tbody></table>${hasMore && html`<p class="note">Showing the first ${SHOWN_MAX}.</p>`}</div></section>`}<//><//>`;
}
