/** The list of goal sessions and event sessions, joined by label. */
import { query } from "../api.js";
import { Ago, Namespaces } from "../components/controls.js";
import { Layout } from "../components/layout.js";
import { List, useRows } from "../components/list.js";
import { Empty, Loaded } from "../components/states.js";
import { firstSequenceOf } from "../conversations/events.js";
import { useQuery, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { totalCost } from "../cost.js";
import { plural } from "../time.js";
import { html, useState } from "../vendor/preact.js";

const ROW_PX = 40;
const LIVE_MS = 10_000;

const PAGE = 100;

/** The agent layer's limit for one listing. */
const LISTED_MAX = 1_000;

const CHIPS = { active: "accent", paused: "past", completed: "plus", failed: "minus", abandoned: "" };

/**
 * Returns the id of the goal session that an event session belongs to.
 *
 * @param {any} events
 */
const ownerOf = events => events.labels?.session_id;

/**
 * Merges both kinds of session, newest first.
 *
 * @param {any[]} goals
 * @param {any[]} events
 */
function joined(goals, events) {
    const byOwner = new Map(events.filter(ownerOf).map(session => [ownerOf(session), session]));
    const known = new Set(goals.map(session => session.id));
    const rows = [
        ...goals.map(session => ({ ...rowOf(session), status: session.status, ...aboutOf(byOwner.get(session.id)) })),
        ...events.filter(session => !known.has(ownerOf(session))).map(session => ({ ...rowOf(session), status: "", ...aboutOf(session) })),
    ];
    return rows.sort((one, other) => other.ms - one.ms);
}

/** @param {any} session an event session, if any */
const aboutOf = session => session && { own: session.id, events: Number(session.event_count) - firstSequenceOf(session) + 1, name: session.name || session.id, agent: session.labels?.agent };

/** @param {any} session */
const rowOf = session => ({ id: session.id, name: session.id, ms: Date.parse(session.last_activity_at ?? session.updated_at ?? session.created_at) });

/** @param {{ ns: string, row: any, index: number }} props */
function Row({ ns, row, index }) {
    const { own, events, status } = row;
    // The totals change whenever the event count does.
    const totals = useRequest(Number(events) ? JSON.stringify([ns, own, events]) : "", signal => query(ns, "events.totals", { id: own }, signal)).data;
    const cost = totalCost(totals?.tokens);
    return html`<a class="row-agent" role="listitem" data-index=${index} href=${href("session", { ns, id: row.id })}>
    <span class="cut">${printable(row.name)} ${row.agent && html`<span class="faint">${printable(row.agent)}</span>`}</span>
    <span>${status && html`<span class=${`chip ${CHIPS[/** @type {keyof typeof CHIPS} */ (status)]}`}>${status}</span>`} ${totals?.errors && html`<span class="chip minus">${plural(Number(totals.errors), "error")}</span>`}</span>
    <span class="number soft">${events === undefined ? "" : plural(Number(events), "event")}${cost && ` · ${cost}`}</span>
    <span class="soft"><${Ago} ms=${row.ms} /></span></a>`;
}

/** @param {{ ns: string }} props */
const First = ({ ns }) => html`<${Empty}><p>No sessions in ${printable(ns)} yet. Threads that a saver or session adapter stores are on the <a class="link" href=${href("", { timeline: undefined })}>home page</a>.</p><//>`;

/** @param {{ query: Record<string, string> }} props */
export function Sessions({ query }) {
    const ns = namespaceOf(query);
    const { status } = query;
    const [pages, setPages] = useState(1);
    const limit = Math.min(LISTED_MAX, pages * PAGE);
    const goals = useQuery(ns, "list_sessions", { limit }, LIVE_MS);
    const events = useQuery(ns, "events.list_sessions", { limit }, LIVE_MS);
    // The node filters all sessions, not only those shown.
    const chosen = useQuery(ns, "list_sessions", status ? { status, limit } : null, LIVE_MS);
    const isFull = (/** @type {import("../hooks.js").RequestState[]} */ ...answers) => answers.some(response => response.data?.length >= limit);
    const all = joined(goals.data ?? [], events.data ?? []);
    const shown = status ? joined(chosen.data ?? [], events.data ?? []).filter(row => row.status) : all;
    const hasMore = status ? isFull(chosen) : isFull(goals, events);
    const counts = Object.keys(CHIPS).map(name => ({ name, count: all.filter(row => row.status === name).length }));
    const index = useRows("session", shown.length);
    const more = () => hasMore && limit < LISTED_MAX && setPages(pages + 1);
    const head = html`<h1>Sessions</h1><${Namespaces} value=${ns} />
        <div class="filters">${counts.filter(({ name, count }) => count > 0 || name === status || isFull(goals)).map(({ name, count }) => html`<button class=${`chip ${CHIPS[/** @type {keyof typeof CHIPS} */ (name)]}`} aria-pressed=${status === name} onClick=${() => setQuery({ status: status === name ? undefined : name }, false)}>${name} ${count}${isFull(goals) ? "+" : ""}</button>`)}</div>`;
    return html`<${Layout} title="Sessions" head=${head} words=${["sessions", [], { status }]}>
        <${Loaded} response=${[events, goals, status ? chosen : goals].find(response => response.problem || response.data === undefined) ?? goals}>${() =>
            all.length === 0
                ? html`<${First} ns=${ns} />`
                : html`<section class="card panel"><header><h2>${plural(shown.length, "session", hasMore)}</h2>${hasMore && limit === LISTED_MAX && html`<span class="soft">showing the newest</span>`}</header>
                    <${List} label="Sessions" count=${shown.length} height=${ROW_PX} chosen=${index} onEnd=${more} row=${(/** @type {number} */ at) => html`<${Row} key=${shown[at].id} ns=${ns} row=${shown[at]} index=${at} />`} /></section>`}<//><//>`;
}
