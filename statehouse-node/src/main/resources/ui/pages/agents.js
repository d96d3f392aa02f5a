/** The list of a namespace's agents and its recent writes. */
import { commits, listing } from "../api.js";
import { Ago, Name, Namespaces } from "../components/controls.js";
import { CodeBlock } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { List, Prefix, useRows } from "../components/list.js";
import { Empty, Loaded, Loading } from "../components/states.js";
import { useCall, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { shell } from "../shell.js";
import { commitsOf, plural } from "../time.js";
import { html, useState } from "../vendor/preact.js";

const PAGE = 500;
const ROW_PX = 40;
const SPANS = 48;
const SPARK_PX = 160;
const LATEST = 6;

/** The number of recent commits that are searched for recently updated agents. */
const COMMITS_SEARCHED = 40;

const LIVE_MS = 10_000;

/** Counting each visible agent's commits is expensive, so it is refreshed less often. */
const COUNTED_MS = 30_000;

/** Whether an agent is a system agent, which holds the agent layer's data. */
const isSystem = (/** @type {string} */ id) => id.startsWith("@");

const agentsOf = listing("agents", response => response.agentIds);

/**
 * Returns the most recently updated agents.
 *
 * @param {string} namespace
 * @param {AbortSignal} signal
 */
async function latestOf(namespace, signal) {
    /** @type {Map<string, any>} */
    const latest = new Map();
    for (const event of await commits({ namespace, allAgents: true, reverse: true, limit: String(COMMITS_SEARCHED) }, signal)) {
        for (const operation of event.operations) {
            const id = operation.agentId || event.agentId;
            if (!isSystem(id) && !latest.has(id)) {
                latest.set(id, { id, ms: Number(event.wallTimeMs), key: operation.key });
            }
        }
    }
    return [...latest.values()].slice(0, LATEST);
}

/** @param {{ ns: string, id: string, index: number, time: object | null }} props time = the time range, shared by all rows */
function Row({ ns, id, index, time }) {
    const response = useCall("activity", time && { namespace: ns, agentId: id, spans: SPANS, ...time });
    const spans = response.data?.spans ?? [];
    const most = Math.max(1, ...spans.map((/** @type {any} */ span) => Number(span.commits)));
    const step = SPARK_PX / SPANS;
    return html`<a class="row-agent" role="listitem" aria-busy=${!time || response.isStale} data-index=${index} href=${href("agent", { ns, agent: id })}>
        <${Name} name=${id} />
        <svg width=${SPARK_PX} height="22" aria-hidden="true">${spans.map((/** @type {any} */ span) => {
            const height = Math.max(1.5, (Number(span.commits) / most) * 20);
            return html`<rect class="bar" x=${span.index * step} y=${22 - height} width=${step - 0.8} height=${height} />`;
        })}</svg>
        <span class="number soft">${response.data ? commitsOf(spans) : ""}</span>
        <span class="soft">${spans.length > 0 && html`<${Ago} ms=${Number(spans.at(-1).lastTimeMs)} />`}</span>
    </a>`;
}

/** @param {{ ns: string }} props */
function Latest({ ns }) {
    const response = useRequest(`latest ${ns}`, signal => latestOf(ns, signal), LIVE_MS);
    if (!response.data?.length) {
        return null;
    }
    return html`<section class="card panel latest"><header><h2>Recently updated</h2></header>
        <ul>${response.data.map((/** @type {any} */ last) => html`<li><a href=${href("agent", { ns, agent: last.id, key: last.key })}><${Name} name=${last.id} /><${Name} name=${last.key} /><${Ago} ms=${last.ms} /></a></li>`)}</ul></section>`;
}

/** @param {{ ns: string, choice: any }} props */
function First({ ns, choice }) {
    const kept = useCall("agents", { namespace: ns, prefix: "@", pageSize: 1 });
    if (!kept.data && !kept.problem) {
        return html`<${Loading} />`;
    }
    if (kept.data?.agentIds.length > 0) {
        return html`<${Empty}><p>Namespace ${printable(ns)} has only system agents, which store data such as sessions and leases.</p>${choice}<//>`;
    }
    return html`<${Empty}>
        <p>No agents in ${printable(ns)} yet. Writing a key creates one:</p>
        <${CodeBlock} text=${shell("put", ["ada", "plan", '{"goal": "book a flight"}'])} /><//>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Agents({ query }) {
    const ns = namespaceOf(query);
    const { prefix = "" } = query;
    const showsSystem = Boolean(query.kept);
    const [pages, setPages] = useState(1);
    const request = { namespace: ns, prefix, pageSize: PAGE, withoutKept: !showsSystem && !isSystem(prefix) };
    const response = useRequest(JSON.stringify([request, pages]), signal => agentsOf(request, pages, signal), pages === 1 ? COUNTED_MS : 0);
    const all = useCall("activity", { namespace: ns }, COUNTED_MS).data;
    const time = all && { start: { wallTimeMs: all.startTimeMs }, end: { wallTimeMs: all.endTimeMs } };
    /** @type {string[]} */
    const shown = response.data?.items ?? [];
    const index = useRows("agent", shown.length);
    const head = html`<h1>Keys</h1><${Namespaces} value=${ns} />
        <label class="pick"><${Prefix} names="agents" onType=${() => setPages(1)} /></label>`;
    const choice = html`<label class="check"><input type="checkbox" checked=${showsSystem} onChange=${() => setQuery({ kept: showsSystem ? undefined : "yes" }, false)} /> Show system agents</label>`;
    return html`<${Layout} title="Keys" head=${head} words=${["agents", [], { prefix, all: showsSystem }]}>
        <div class="agents">
            <${Loaded} response=${response}>${() =>
                shown.length === 0
                    ? prefix
                        ? html`<${Empty}>No agent starts with “${printable(prefix)}”.<//>`
                        : html`<${First} ns=${ns} choice=${choice} />`
                    : html`<section class="card panel"><header><h2>Keys of ${plural(shown.length, "agent", response.data.hasMore)}</h2><span class="grow" />${choice}</header>
                        <div class="row-agent names" aria-hidden="true"><span>Agent</span><span>Commits over time</span><span /><span>Last written</span></div>
                        <${List} label="Agents" count=${shown.length} height=${ROW_PX} row=${(/** @type {number} */ at) => html`<${Row} key=${shown[at]} ns=${ns} id=${shown[at]} index=${at} time=${time} />`} chosen=${index} onEnd=${() => response.data?.hasMore && !response.isLoading && setPages(pages + 1)} /></section>`}<//>
            <${Latest} ns=${ns} />
        </div><//>`;
}
