/** The reports of reruns, or one report with its differences. */
import { query as agentQuery } from "../api.js";
import { Comparison, StatusChip } from "../components/comparison.js";
import { Ago, Namespaces } from "../components/controls.js";
import { Layout } from "../components/layout.js";
import { Pages } from "../components/list.js";
import { Empty, Loaded } from "../components/states.js";
import { rounded } from "../cost.js";
import { useQuery, useRequest } from "../hooks.js";
import { parsePlain, printable } from "../json.js";
import { STATUSES, byImportance, findingsOf, summaryOf } from "../review/reruns.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { digits, plural } from "../time.js";
import { html, useState } from "../vendor/preact.js";

const LIVE_MS = 10_000;
const SHOWN = 20;

/** The most pages of results that are loaded at a time. */
const PAGES_MAX = 25;

const nameOf = (/** @type {any} */ { name }) => printable(name || "Unnamed rerun");
const finishedOf = (/** @type {any} */ { counts }) => Object.values(counts).reduce((sum, count) => sum + count, 0);
const isUnfinished = (/** @type {any} */ report) => finishedOf(report) < report.conversations * report.repeats;

const describe = (/** @type {any} */ { conversations, repeats, model }) =>
    `${plural(conversations, "conversation")}${repeats > 1 ? `, ${repeats} times each` : ""}, with ${model === "live" ? "the live model" : "the recorded responses"}`;

/** @param {{ report: any }} props */
const Counts = ({ report }) => html`${[...STATUSES.keys()].map(status => report.counts[status] > 0 && html`<${StatusChip} status=${status} count=${digits(report.counts[status])} />`)}
    ${isUnfinished(report) && html`<span class="chip accent">unfinished</span>`}`;

/** @param {{ ns: string, after?: string }} props */
function Reports({ ns, after }) {
    const response = useQuery(ns, "reruns.list", { cursor: after }, LIVE_MS);
    return html`<${Loaded} response=${response}>${(/** @type {{ reports: any[], cursor: string | null }} */ { reports, cursor }) => html`${reports.length === 0
        ? html`<${Empty}><h2>No reruns in ${printable(ns)}</h2><p>A rerun gives recorded conversations to a new prompt or model, and reports where the agent would act differently. Start one from the Python or TypeScript client, and its report appears here.</p><//>`
        : html`<ul class="card results">${reports.map(report => html`<li><a class="row-conversation" href=${href("reruns", { ns, id: report.id })}><b class="name">${nameOf(report)}</b><span class="state"><${Counts} report=${report} /></span>
            <span class="soft number cost">${rounded(report.cost_usd)}</span><span class="soft when"><${Ago} ms=${Date.parse(report.updated_at)} /></span><span class="soft opening">${describe(report)}</span></a></li>`)}</ul>`}<${Pages} next=${cursor} />`}<//>`;
}

/**
 * @param {string} ns
 * @param {string} id
 * @param {string | undefined} after
 * @param {AbortSignal} signal
 */
async function loadReport(ns, id, after, signal) {
    const cases = [];
    for (let pages = 1, cursor = after; ; pages++) {
        const page = await agentQuery(ns, "reruns.get", { id, cursor }, signal);
        cases.push(...page.cases.map((/** @type {any} */ one) => ({ ...one, result: parsePlain(one.result) })));
        cursor = page.cursor;
        if (!cursor || pages === PAGES_MAX) {
            return { report: page.report, cases: byImportance(cases), cursor };
        }
    }
}

/** @param {{ ns: string, query: Record<string, string>, onRefresh: () => void } & Awaited<ReturnType<typeof loadReport>>} props */
function Results({ ns, query, report, cases, cursor, onRefresh }) {
    const [limit, setLimit] = useState(SHOWN);
    const selected = cases.filter(({ result }) => (query.finding ? findingsOf(result).includes(query.finding) : query.all || result?.status !== "same"));
    const missing = finishedOf(report) - cases.length;
    const view = (/** @type {string} */ title, /** @type {string | undefined} */ all) => html`<button aria-pressed=${!query.finding && query.all === all} onClick=${() => setQuery({ all, finding: undefined })}>${title}</button>`;
    return html`<section class="card request summary"><header><h2>${nameOf(report)}</h2><${Counts} report=${report} /></header>
            <p class="soft">${describe(report)} · ${rounded(report.cost_usd)} · <${Ago} ms=${Date.parse(report.updated_at)} /></p>
            <ul>${summaryOf(cases).map(({ finding, count }) => html`<li><a class="link" aria-current=${finding === query.finding ? "true" : undefined} href=${href("reruns", { ...query, finding })}><b>${digits(count)} of ${plural(report.conversations, "conversation")}</b> ${printable(finding)}</a></li>`)}</ul>
            ${isUnfinished(report) && html`<p>${digits(finishedOf(report))} of ${plural(report.conversations * report.repeats, "rerun")} finished. The rest are running or were interrupted. <button class="link" onClick=${onRefresh}>Refresh</button></p>`}
            ${cursor || query.after ? html`<p>This page summarizes ${digits(cases.length)} of the results.</p><${Pages} next=${cursor} />` : missing > 0 && html`<p class="soft">Not shown: ${plural(missing, "result")} whose conversation was erased or is not stored here.</p>`}</section>
        <div class="form"><span class="segments" role="group" aria-label="Results">${view("Differences", undefined)}${view("All", "yes")}</span><span class="soft">${plural(selected.length, "result")}</span></div>
        ${selected.slice(0, limit).map(one => html`<${Comparison} key=${one.number} ns=${ns} id=${one.session_id} result=${one.result} />`)}
        ${selected.length > limit && html`<div class="form"><button class="button" onClick=${() => setLimit(limit + SHOWN)}>Show more</button></div>`}`;
}

/** @param {{ ns: string, query: Record<string, string> }} props */
function Report({ ns, query }) {
    const response = useRequest(JSON.stringify([ns, query.id, query.after]), signal => loadReport(ns, query.id, query.after, signal));
    return html`<${Loaded} response=${response}>${(/** @type {any} */ found) => html`<${Results} ...${found} ns=${ns} query=${query} onRefresh=${response.retry} />`}<//>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Reruns({ query }) {
    const ns = namespaceOf(query);
    const head = query.id ? html`<h1>Rerun</h1><a class="link" href=${href("reruns", { ns })}>All reruns</a>` : html`<h1>Reruns</h1><${Namespaces} value=${ns} />`;
    return html`<${Layout} title="Reruns" head=${head} link=${query.id && href("reruns", query)}>
        <div class="column reruns">${query.id ? html`<${Report} ns=${ns} query=${query} />` : html`<${Reports} ns=${ns} after=${query.after} />`}</div><//>`;
}
