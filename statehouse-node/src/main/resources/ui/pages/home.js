/** The home page: what needs attention, and the recent conversations of every namespace that the token can read. */
import { Attention } from "../components/attention.js";
import { Ago } from "../components/controls.js";
import { CodeBlock } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { useRows } from "../components/list.js";
import { Empty, Loaded } from "../components/states.js";
import { LISTED_MAX, WITH_ERRORS, findConversations, linkTo, openingLine } from "../conversations/catalog.js";
import { useCall, useDebounced, useKeys, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { titleOf } from "../names.js";
import { zone } from "../preferences.js";
import { href, setQuery } from "../router.js";
import { totalCost } from "../cost.js";
import { parseTime, plural } from "../time.js";
import { html, useRef, useState } from "../vendor/preact.js";

/** @typedef {import("../conversations/catalog.js").Conversation} Conversation */

const PAGE = 25;
const LIVE_MS = 10_000;
const HOUR = 3_600_000;
const LABELS_SHOWN = 3;

const STATUSES = { "": "Any status", paused: "Paused", failed: "Failed", [WITH_ERRORS]: "With errors", ok: "OK" };
const PERIODS = { "": "Any time", 1: "Last hour", 24: "Last 24 hours", 168: "Last 7 days", 720: "Last 30 days", day: "On a day…" };

const FIRST_RUN = `from langgraph_checkpoint_statehouse.middleware import StatehouseMiddleware
from statehouse import Client

house = StatehouseMiddleware(Client(), "support")
agent = create_agent(model, tools, middleware=[house])
agent.invoke({"messages": [("user", "Hello")]}, {"configurable": {"thread_id": "first"}})`;

/**
 * Returns the time range that the URL selects.
 *
 * @param {Record<string, string>} query
 */
function rangeOf({ period, day }) {
    const start = period === "day" && day ? parseTime(day, zone.peek(), Date.now()) : undefined;
    return start ? { from: start, to: start + 24 * HOUR - 1 } : Number(period) > 0 ? { from: Date.now() - Number(period) * HOUR } : {};
}

/** @param {{ name: string, label: string, value: string | undefined, options: [string, string][] }} props */
const Choice = ({ name, label, value = "", options }) =>
    html`<select aria-label=${label} value=${value} onChange=${(/** @type {any} */ event) => setQuery({ [name]: event.currentTarget.value }, false)}>${options.map(([id, title]) => html`<option value=${id} selected=${id === value}>${title}</option>`)}</select>`;

/** Returns options for some names, after the option for all of them. */
const named = (/** @type {string} */ all, /** @type {string[]} */ names) => [["", all], ...[...new Set(names)].filter(Boolean).sort().map(name => [name, printable(name)])];

/** @param {{ query: Record<string, string>, namespaces: string[], agents: string[] }} props */
function Filters({ query, namespaces, agents }) {
    const input = useRef(/** @type {any} */ (null));
    useKeys({ f: { description: "filter conversations", run: () => input.current.focus() } });
    const set = (/** @type {string} */ name) => (/** @type {any} */ event) => setQuery({ [name]: event.currentTarget.value }, false);
    return html`<div class="form toolbar" role="group" aria-label="Filters"><h2>Conversations</h2>
        <input class="field" type="search" ref=${input} value=${query.q ?? ""} placeholder="Id, label value, or name=value" aria-label="Filter by id or label" onInput=${set("q")} />
        <${Choice} name="by" label="Agent" value=${query.by} options=${named("All agents", [query.by, ...agents])} />
        <${Choice} name="status" label="Status" value=${query.status} options=${Object.entries(STATUSES)} />
        <${Choice} name="period" label="Time" value=${query.period} options=${Object.entries(PERIODS).sort(([one], [other]) => Number(other === "") - Number(one === ""))} />
        ${query.period === "day" && html`<input class="filter" type="date" aria-label="Day" value=${query.day} onChange=${set("day")} />`}
        <${Choice} name="in" label="Namespace" value=${query.in} options=${named("All namespaces", [query.in, ...namespaces])} /></div>`;
}

/** @param {{ conversation: Conversation, index: number }} props */
function Row({ conversation, index }) {
    const { ns, id, ms, session, thread } = conversation;
    const line = useRequest(`line ${session?.event_count === 0}`, signal => openingLine(conversation, signal));
    const { status, errors, tokens } = session?.summary ?? {};
    const { agent, ...labels } = session?.labels ?? {};
    const tags = Object.entries(labels).slice(0, LABELS_SHOWN).map(([name, value]) => `${name}=${value}`);
    return html`<li><a class="row-conversation" data-index=${index} aria-busy=${line.isStale} href=${linkTo(conversation, { timeline: undefined })}>
        <span class="name"><b>${printable(session?.name || titleOf(id))}</b> <span class="faint">${printable([agent ?? thread?.layout.framework, ...tags, !thread && ns === "default" ? "" : ns].filter(Boolean).join(" · "))}</span></span>
        <span class="state">${status === "paused" && html`<span class="chip past">paused</span>`}${status === "failed" ? html`<span class="chip minus">failed</span>` : errors > 0 && html`<span class="chip minus">${plural(errors, "error")}</span>`}</span>
        <span class="soft number cost">${totalCost(tokens)}</span><span class="soft when"><${Ago} ms=${ms} /></span>
        <span class="soft opening" dir="auto">${printable(line.data ?? "")}</span></a></li>`;
}

/** @param {{ namespaces: string[] }} props */
const FirstRun = ({ namespaces }) => html`<${Empty}><h2>No conversations yet</h2>
    <p>Add the middleware to a LangChain agent, and its next conversation appears here:</p><${CodeBlock} text=${FIRST_RUN} />
    <p>Threads that a Statehouse saver or session adapter stores appear too. Programs that use keys directly are under <a class="link" href=${href("agents", { ns: namespaces.includes("default") ? undefined : namespaces[0] })}>Keys</a>.</p><//>`;

/** @param {{ query: Record<string, string>, all: string[], namespaces: string[] }} props namespaces = the selected ones */
function Conversations({ query, all, namespaces }) {
    const text = useDebounced((query.q ?? "").trim());
    const { by: agent, status, period, day } = query;
    const filterKey = JSON.stringify([namespaces, text, agent, status, period, day]);
    const [more, setMore] = useState({ filterKey, limit: PAGE });
    const limit = more.filterKey === filterKey ? more.limit : PAGE;
    const response = useRequest(filterKey + limit, signal => findConversations(namespaces, { text, agent, status, ...rangeOf(query) }, limit, signal), LIVE_MS);
    /** @type {Conversation[]} */
    const items = response.data?.items ?? [];
    const agents = useRef(new Set()).current;
    items.forEach(({ session }) => agents.add(String(session?.labels?.agent ?? "")));
    useRows("conversation", items.length);
    const isFiltered = Boolean(query.q || text || agent || status || period || query.in);
    const isFirstRun = !isFiltered && response.isCurrent && items.length === 0;
    return html`<section class="card panel conversations" aria-label="Conversations" aria-busy=${text !== (query.q ?? "").trim()}>
        ${!isFirstRun && html`<${Filters} query=${query} namespaces=${all} agents=${[...agents]} />`}
        <${Loaded} response=${response}>${(/** @type {any} */ { hasMore }) =>
            isFirstRun
                ? html`<${FirstRun} namespaces=${all} />`
                : html`<div class="scroll"><ul>${items.map((one, index) => html`<${Row} key=${`${one.ns}/${one.thread?.agent ?? ""}/${one.id}`} conversation=${one} index=${index} />`)}</ul>
                    ${items.length === 0 && html`<${Empty}>No conversation matches. This list searches ids and labels. <a class="link" href=${href("find", { ns: query.in ?? query.ns, text })}>Search the text of messages</a><//>`}
                    ${hasMore && html`<div class="steps">${limit < LISTED_MAX ? html`<button class="button" onClick=${() => setMore({ filterKey, limit: Math.min(LISTED_MAX, 2 * limit) })}>Show more</button>` : html`<span class="soft">Use the filters to find older conversations.</span>`}</div>`}</div>`}<//></section>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Home({ query }) {
    const response = useCall("namespaces", {}, LIVE_MS);
    return html`<${Layout} title="Home" head=${html`<h1>Home</h1>`}>
        <${Loaded} response=${response}>${(/** @type {{ namespaces: string[] }} */ { namespaces: all }) => {
            const namespaces = query.in ? [query.in] : all;
            return html`<div class="home"><${Attention} key=${query.in} namespaces=${namespaces} /><${Conversations} query=${query} all=${all} namespaces=${namespaces} /></div>`;
        }}<//><//>`;
}
