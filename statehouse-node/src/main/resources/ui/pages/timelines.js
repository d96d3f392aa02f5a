/** The tree of a namespace's timelines, and each one's differences from its parent. */
import { Ago, Name, Namespaces } from "../components/controls.js";
import { CodeBlock, CopyButton } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { List } from "../components/list.js";
import { Empty, Loaded } from "../components/states.js";
import { Lines } from "../components/value.js";
import { diffWithParent } from "../history.js";
import { now, useCall, useKeys, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { ROW_PX, lineage, pathOf } from "../lineage.js";
import { href, namespaceOf, navigate, setQuery } from "../router.js";
import { shell } from "../shell.js";
import { duration, plural } from "../time.js";
import { aheadMs } from "../token.js";
import { html } from "../vendor/preact.js";

const LIVE_MS = 5_000;
const KEY_PX = 26;

/** @param {{ ns: string, rows: any[], index: number, isChosen: boolean }} props */
function Row({ ns, rows, index, isChosen }) {
    const { number, name, x, parentName, forkTs, createdTimeMs, endsTimeMs } = rows[index];
    return html`<a class="row-agent branches" role="listitem" aria-current=${isChosen ? "true" : undefined} href=${href("timelines", { ns, timeline: number || undefined })}>
        <span class="mono cut">${name}</span>
        <svg viewBox="0 0 100 32" preserveAspectRatio="none" aria-hidden="true"><path d=${pathOf(rows, index)} /><path class="dot" d=${`M${x} 16h0`} /></svg>
        <span class="soft">${Number(endsTimeMs) > 0 ? `expires in ${duration(Math.max(0, Number(endsTimeMs) - now.value - aheadMs.value))}` : number > 0 && html`<${Ago} ms=${Number(createdTimeMs)} />`}</span>
        <span class="soft number">${number > 0 && `${parentName} up to ${Number(forkTs).toLocaleString("en")}`}</span></a>`;
}

/** Screen reader labels of the signs. */
const SIGN_LABELS = { "!": "changed on both", "−": "deleted", "+": "new", "~": "changed" };

/** @param {{ ns: string, query: Record<string, string>, change: any, isChosen: boolean }} props change = a TimelineDifference */
function Key({ ns, query, change, isChosen }) {
    const { agentId, key, conflict, deleted, appended, version, parentVersion } = change;
    const sign = conflict ? "!" : deleted ? "−" : parentVersion === "0" ? "+" : "~";
    return html`<a role="listitem" class="key" aria-current=${isChosen ? "true" : undefined} href=${href("timelines", { ...query, ns, agent: agentId, key })}>
        <i data-sign=${sign} role="img" aria-label=${SIGN_LABELS[sign]}>${sign}</i><${Name} name=${`${agentId} ${key}`} /><span class="faint number">${deleted ? "deleted" : appended ? `+${plural(appended, "item")}` : `v${version}`}</span></a>`;
}

/** @param {{ ns: string, timeline: any, query: Record<string, string> }} props */
function Changes({ ns, timeline, query }) {
    const { name, number, parentName } = timeline;
    const response = useCall("compare", { namespace: ns, number }, LIVE_MS);
    /** @type {any[]} */
    const keys = response.data?.keys ?? [];
    const index = Math.max(0, keys.findIndex(one => one.agentId === query.agent && one.key === query.key));
    const chosen = keys[index];
    const diff = useRequest(chosen ? JSON.stringify([ns, number, chosen]) : "", signal => diffWithParent(ns, chosen, timeline, signal));
    const step = (/** @type {number} */ by) => {
        const next = keys[Math.min(keys.length - 1, Math.max(0, index + by))];
        setQuery({ agent: next?.agentId, key: next?.key }, false);
    };
    useKeys({
        j: { description: "next key", run: () => step(1) },
        k: { description: "previous key", run: () => step(-1) },
    });
    const timelineCommand = (/** @type {string} */ verb) => shell(`timeline ${verb}`, [name]);
    return html`<${Loaded} response=${response}>${() =>
        keys.length === 0
            ? html`<${Empty}>${name} has no unmerged changes. <${CopyButton} text=${timelineCommand("delete")}>Copy delete command<//><//>`
            : html`<div class="agent"><section class="card panel keys"><header><h2>Changed on ${name}</h2><span class="soft">${plural(keys.length, "key")}</span></header>
                <${List} label="Changed keys" count=${keys.length} height=${KEY_PX} chosen=${index} row=${(/** @type {number} */ at) => html`<${Key} key=${at} ns=${ns} query=${query} change=${keys[at]} isChosen=${at === index} />`} /></section>
                <section class="card panel value"><header><h2 class="mono cut">${printable(chosen.key)}</h2><span class="soft">${parentName} → ${name}</span>${chosen.conflict && html`<span class="chip minus">${parentName} also changed it</span>`}<span class="grow" />
                    <a class="soft" href=${href("agent", { ns, timeline: number, agent: chosen.agentId, key: chosen.key })}>Open agent</a><${CopyButton} text=${timelineCommand("merge")}>Copy merge command<//></header>
                    <${Loaded} response=${diff}>${(/** @type {any} */ { mark }) => (mark ? html`<${Lines} mark=${mark} isFolded=${true} />` : html`<${Empty}>This value is too large to diff here.<//>`)}<//></section></div>`}<//>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Timelines({ query }) {
    const ns = namespaceOf(query);
    const response = useCall("timelines", { namespace: ns }, LIVE_MS);
    const rows = lineage(response.data?.timelines ?? []);
    const chosen = rows.findIndex(row => String(row.number) === (query.timeline ?? "0"));
    useKeys({ t: { description: "next timeline", run: () => navigate(href("timelines", { ns, timeline: rows[(chosen + 1) % rows.length].number || undefined })) } });
    const words = chosen > 0 ? ["timeline compare", [rows[chosen].name]] : ["timeline list"];
    return html`<${Layout} title="Timelines" head=${html`<h1>Timelines</h1><${Namespaces} value=${ns} />`} words=${words}><${Loaded} response=${response}>${() =>
        rows.length === 1 && !query.timeline
            ? html`<${Empty}><p>Namespace ${printable(ns)} has only the main timeline. Fork it to try a change that you can later merge or discard:</p>
                <${CodeBlock} text=${shell("timeline create", ["try"])} /><//>`
            : html`<section class="card panel lineage"><${List} label="Timelines" count=${rows.length} height=${ROW_PX} chosen=${chosen} row=${(/** @type {number} */ at) => html`<${Row} key=${rows[at].number} ns=${ns} rows=${rows} index=${at} isChosen=${at === chosen} />`} /></section>
                ${chosen > 0 ? html`<${Changes} key=${query.timeline} ns=${ns} timeline=${rows[chosen]} query=${query} />` : html`<${Empty}>${chosen < 0 ? "This timeline was deleted." : "Select a timeline to see its changes."}<//>`}`}<//><//>`;
}
