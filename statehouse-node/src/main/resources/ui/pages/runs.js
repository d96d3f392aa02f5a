/** The unfinished runs of a namespace, or all runs of one session, and the holds. */
import { mayAct, setHold } from "../actions.js";
import { query as queryAgents } from "../api.js";
import { ActionError, useAction, useStableList } from "../components/action.js";
import { Namespaces } from "../components/controls.js";
import { Layout } from "../components/layout.js";
import { Hold, InFlight, ReasonFields, Run, runKey } from "../components/run.js";
import { Empty, Loaded } from "../components/states.js";
import { listRuns } from "../conversations/runs.js";
import { useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { plural } from "../time.js";
import { html, useState } from "../vendor/preact.js";

const LIVE_MS = 3_000;
const SHOWN_MAX = 100;
const STATUSES = ["", "running", "paused", "ready", "abandoned", "parked"];

/** @param {{ ns: string }} props */
function Holds({ ns }) {
    const action = useAction();
    const [scope, setScope] = useState("");
    const [reason, setReason] = useState("");
    const [placed, setPlaced] = useState(/** @type {any} */ (null));
    const response = useRequest(`holds ${action.finished}`, signal => queryAgents(ns, "holds.list", {}, signal), LIVE_MS);
    const holds = useStableList(response.data?.holds ?? [], (/** @type {any} */ hold) => `${hold.scope}/${hold.set_at}`);
    const submit = (/** @type {Event} */ event) => {
        event.preventDefault();
        setPlaced(null);
        action.run(async () => setPlaced(await setHold(ns, scope.trim(), reason.trim())));
    };
    return html`<aside class="attention" aria-label="Holds"><section class="group"><h2>Holds</h2>
        <p class="soft">A hold pauses runs at their next model request or tool call, until an operator lifts it.</p>
        ${mayAct("OPERATOR", ns) && html`<form class="card request" onSubmit=${submit}>
            <input class="field" required value=${scope} placeholder="agent:NAME, tool:NAME or label:NAME=VALUE" aria-label="Scope" onInput=${(/** @type {any} */ event) => setScope(event.currentTarget.value)} />
            <div class="form"><${ReasonFields} value=${reason} onChange=${setReason} /><button class="button danger" disabled=${action.isBusy}>Hold</button></div>
            <${ActionError} error=${action.error} />${placed?.warnings?.map((/** @type {string} */ text) => html`<p class="bad" role="alert">Warning: ${printable(text)}.</p>`)}${placed && html`<${InFlight} ns=${ns} calls=${placed.in_flight} />`}</form>`}
        ${holds.map(({ key, item, isListed }) => html`<${Hold} key=${key} ns=${ns} hold=${item} isListed=${isListed} />`)}</section></aside>`;
}

/** @param {{ ns: string, runs: any[], hasMore: boolean, noun: string, onRefresh: () => void }} props */
function RunList({ ns, runs, hasMore, noun, onRefresh }) {
    const entries = useStableList(runs, run => runKey(ns, run), SHOWN_MAX);
    const isComplete = entries.filter(entry => entry.isListed).length === runs.length && !hasMore;
    return html`<section class="group run-list" tabindex="0" aria-label="Runs"><div class="form"><h2>${plural(runs.length, noun, hasMore)}</h2>
            ${!isComplete && html`<span class="soft">Showing ${entries.length}.</span><button class="button" onClick=${onRefresh}>Refresh</button>`}</div>
        ${entries.map(({ key, item, isListed }) => html`<${Run} key=${key} ns=${ns} known=${item} isListed=${isListed} />`)}
        ${entries.length === 0 && html`<${Empty}>No ${noun}s in ${printable(ns)}.<//>`}</section>`;
}

/** @param {{ ns: string, session?: string, status?: string }} props */
function Body({ ns, session, status }) {
    const [refreshes, setRefreshes] = useState(0);
    // A session lists its runs oldest first, and the newest matter.
    const response = useRequest("runs", signal => listRuns(ns, { session_id: session, status }, session ? Infinity : SHOWN_MAX, signal), LIVE_MS);
    const noun = status ? `${status} run` : session ? "run" : "unfinished run";
    return html`<${Loaded} response=${response}>${(/** @type {any} */ { runs, hasMore }) =>
        html`<div class="home"><${Holds} ns=${ns} /><${RunList} key=${refreshes} ...${{ ns, hasMore, noun }} runs=${runs.toReversed()} onRefresh=${() => setRefreshes(refreshes + 1)} /></div>`}<//>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Runs({ query }) {
    const ns = namespaceOf(query);
    const { session, status } = query;
    const head = html`<h1>Runs</h1><${Namespaces} value=${ns} />
        <label class="pick"><span class="faint">Status</span><select onChange=${(/** @type {any} */ event) => setQuery({ status: event.currentTarget.value })}>${STATUSES.map(one => html`<option value=${one} selected=${one === (status ?? "")}>${one || "any"}</option>`)}</select></label>
        ${session && html`<a class="link cut" href=${href("conversation", { ns, id: session })}>${printable(session)}</a>`}`;
    return html`<${Layout} title="Runs" head=${head} words=${["runs list", [], { session, status }]}><${Body} key=${JSON.stringify(query)} ...${{ ns, session, status }} /><//>`;
}
