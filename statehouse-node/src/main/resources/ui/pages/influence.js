/** The conversations that wrote and read a stored value, such as a memory, for each of its versions. */
import { Ago } from "../components/controls.js";
import { Layout } from "../components/layout.js";
import { UnfinishedReaders } from "../components/readers.js";
import { Empty, Loaded } from "../components/states.js";
import { Writer } from "../components/writer.js";
import { briefValue, influenced } from "../conversations/reads.js";
import { useCall, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, namespaceOf } from "../router.js";
import { plural } from "../time.js";
import { html, useState } from "../vendor/preact.js";

const VERSIONS = 50;

/** @param {{ version: any }} props a VersionRef */
function Readers({ version }) {
    const [pages, setPages] = useState(1);
    const [isOpen, setOpen] = useState(false);
    const response = useRequest(`readers ${pages}`, signal => influenced(version, pages, signal));
    return html`<section class="card panel"><${Writer} version=${version} otherwise="No recorded tool call is known to have written this version." /><${Loaded} response=${response}>${(/** @type {Awaited<ReturnType<typeof influenced>>} */ { conversations, others, hasMore }) => html`
        <header><h2>${plural(conversations.length, "conversation", hasMore)} read version ${version.version}</h2>${others > 0 && html`<span class="soft">and ${plural(others, "other commit")}</span>`}
            <span class="grow" /><button class="button" onClick=${() => setOpen(true)}>Unfinished runs…</button></header>
        ${isOpen && html`<${UnfinishedReaders} version=${version} onClose=${() => setOpen(false)} />`}
        <div class="scroll"><ul>${conversations.map(({ id, link, ms }) => html`<li><a class="row-conversation" href=${link}><b class="name">${printable(id)}</b><span class="soft when"><${Ago} ms=${ms} /></span></a></li>`)}</ul>
            ${conversations.length === 0 && !hasMore && html`<${Empty}>No conversation recorded a read of this version.<//>`}
            ${hasMore && html`<div class="steps"><button class="button" onClick=${() => setPages(pages + 1)}>Show more</button></div>`}</div>`}<//></section>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Influence({ query }) {
    const ns = namespaceOf(query);
    const { agent = "", key = "" } = query;
    const name = { namespace: ns, agentId: agent, key };
    const response = useCall("versions", { ...name, pageSize: VERSIONS, values: true, options: { format: "VALUE_FORMAT_START" } });
    const selected = query.version ?? response.data?.versions[0]?.version;
    const head = html`<h1 class="wrap"><span class="faint">${printable(ns)} / ${printable(agent)} /</span> ${printable(key)}</h1>`;
    return html`<${Layout} title=${`Readers of ${key}`} head=${head} tools=${html`<a class="button" href=${href("agent", { ns, agent, key })}>Raw key</a>`} link=${href("influence", { ...query, ns, version: selected })} words=${["history", [agent, key]]}>
        <${Loaded} response=${response}>${(/** @type {{ versions: any[] }} */ { versions }) =>
            versions.length === 0
                ? html`<${Empty}>This key has never been written.<//>`
                : html`<div class="influence"><section class="card panel"><header><h2>Versions</h2></header><div class="scroll"><ul>${versions.map(version => html`<li>
                    <a class="row-conversation" aria-current=${version.version === selected ? "true" : undefined} href=${href("influence", { ...query, version: version.version })}><b class="name">v${version.version}</b><span class="soft when"><${Ago} ms=${Number(version.wallTimeMs)} /></span>
                        <span class="mono prose opening whole">${version.exists ? briefValue(agent, version) : "deleted"}</span></a></li>`)}</ul></div></section>
                    <${Readers} key=${JSON.stringify([name, selected])} version=${{ ...name, version: selected }} /></div>`}<//><//>`;
}
