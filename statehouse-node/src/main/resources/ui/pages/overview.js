/** Runs, cost, tokens, errors and duration per day, grouped by agent, model, tool, node or label. */
import { query as agentQuery } from "../api.js";
import { Namespaces, Select } from "../components/controls.js";
import { DailyChart, Swatch } from "../components/daily.js";
import { Layout } from "../components/layout.js";
import { Period, selectedPeriod } from "../components/period.js";
import { Empty, Loaded } from "../components/states.js";
import { money, pricedCost, rounded, totalCost } from "../cost.js";
import { useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { COLORS, dailySums, seriesOf } from "../review/series.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { digits, duration, plural } from "../time.js";
import { html } from "../vendor/preact.js";

/**
 * @typedef {object} View
 * @property {string} ns
 * @property {any} totals the response of `runs.totals`, with the `by` and `label` of its request
 * @property {any} only the selected group, if any
 */

const LIVE_MS = 60_000;
const GROUPS_SHOWN = 10;
const GROUPS_MAX = 100;

const tokensOf = (/** @type {any} */ sums) => BigInt(String(sums.tokens_in)) + BigInt(String(sums.tokens_out));
const callsOf = (/** @type {any} */ sums) => sums.model_calls + sums.tool_calls;
const timeOf = (/** @type {number | null} */ ms) => (typeof ms === "number" ? duration(ms) : "–");

/** Models, tools and nodes have calls, but no runs. */
const hasRuns = (/** @type {any} */ { by }) => by === "agent" || by === "label";

/** @type {[string, (sums: any) => string][]} */
const COLUMNS = [
    ["Cost", sums => totalCost(sums, money) || money(0)],
    ["Runs", sums => digits(sums.runs)],
    ["Calls", sums => digits(callsOf(sums))],
    ["Tokens", sums => digits(String(tokensOf(sums)))],
    ["Errors", sums => digits(sums.errors)],
    ["Typical (p50)", sums => timeOf(sums.p50_ms)],
    ["Slow (p95)", sums => timeOf(sums.p95_ms)],
];

/** @param {View & { filter?: object, children: any }} props */
function RunsLink({ ns, totals: { since, until, by, label }, only, filter, children }) {
    // Runs cannot be filtered by model or node.
    return only && (by === "model" || by === "node")
        ? children
        : html`<a class="link" href=${href("find", { ns, since, until, sort: "cost", ...(only && { [by]: label ? `${label}=${only.name}` : only.name }), ...filter })}>${children}</a>`;
}

/** @param {View} view */
function Figures(view) {
    const { totals, only } = view;
    const { sums } = only ?? totals;
    const isOfRuns = !only || hasRuns(totals);
    const link = (/** @type {string} */ text, filter = {}) => isOfRuns && html`<${RunsLink} ...${view} filter=${filter}>${text}<//>`;
    const hasEstimates = Number(sums.estimated_usd) > 0;
    const headline = (/** @type {unknown} */ usd) => html`<span title=${money(usd)}>${rounded(usd)}</span>`;
    const figures = [
        ["Cost", sums.unpriced_calls > 0 && Number(sums.cost_usd) === 0 ? "Unknown" : headline(pricedCost(sums)), link("Most expensive runs")],
        ...(hasEstimates ? [["Estimates", headline(sums.estimated_usd), link("Highest estimates", { sort: "estimate" })]] : []),
        isOfRuns ? ["Runs", digits(sums.runs), link("Newest runs", { sort: undefined })] : ["Calls", digits(callsOf(sums))],
        ["Tokens", digits(String(tokensOf(sums))), `in ${plural(sums.model_calls, "model call")}`],
        ["Errors", digits(sums.errors), link(plural(sums.failed_runs, "failed run"), { status: "failed", sort: undefined })],
        ["Typical duration", timeOf(sums.p50_ms), link("Slowest runs", { sort: "duration" })],
    ];
    const notes = [
        sums.estimated_calls > 0 && `The cost of ${plural(sums.estimated_calls, "call")} is estimated${hasEstimates ? " from budget reservations, and is not part of the cost chart or the ranking" : ""}.`,
        sums.unpriced_calls > 0 && `The cost leaves out ${plural(sums.unpriced_calls, "call")} without a known price.`,
        !only && totals.unsettled.calls > 0 && `Another ${rounded(totals.unsettled.reserved_usd)} is reserved for ${plural(totals.unsettled.calls, "call")} in flight or cut off by a crash.`,
        totals.is_partial && "There are too many groups to rank them all; choose a shorter period. The totals are complete.",
    ].filter(Boolean);
    return html`<ul class="figures">${figures.map(([title, value, more]) => html`<li class="card"><span class="label">${title}</span><b class="number">${value}</b><span class="soft">${more}</span></li>`)}</ul>
        ${notes.length > 0 && html`<p class="soft">${notes.join(" ")}</p>`}`;
}

/** @param {View} view */
function Charts({ totals, only }) {
    const days = totals.days.map((/** @type {any} */ { day }) => day);
    /** @type {(title: string, measure: (sums: any) => unknown, more?: object) => unknown} */
    const bars = (title, measure, more) => html`<${DailyChart} key=${title} title=${`${title} per day`} days=${days} series=${seriesOf(totals, measure, only)} format=${digits} ...${more} />`;
    const percentiles = [["Typical (p50)", "--bar", "p50_ms"], ["Slow (p95)", "--ink", "p95_ms"]].map(([name, color, field]) => ({ name, color, values: dailySums(totals, only ?? totals).map(sums => sums?.[field] ?? null) }));
    return html`<ul class="legend" aria-label="Legend">${seriesOf(totals, callsOf, only).map(({ name, color }) => html`<li class="cut"><${Swatch} color=${color} />${printable(name)}</li>`)}</ul>
        <div class="charts">${totals.by !== "tool" && bars("Cost", pricedCost, { format: money, hasFractions: true })}
            ${totals.by !== "tool" && Number((only ?? totals).sums.estimated_usd) > 0 && bars("Estimates", sums => sums.estimated_usd ?? 0, { format: money, hasFractions: true })}
            ${hasRuns(totals) ? bars("Runs", sums => sums.runs) : bars("Calls", callsOf)}${totals.by !== "tool" && bars("Tokens", tokensOf)}${bars("Errors", sums => sums.errors)}
            <${DailyChart} key="duration" title=${`Duration of ${!only || hasRuns(totals) ? "runs" : "calls"}`} days=${days} series=${percentiles} format=${duration} isLines=${true} /></div>`;
}

/** @param {{ noun: string, rows: [unknown, any][], showsRuns: boolean, children: any }} props rows = each one's heading and sums */
function Table({ noun, rows, showsRuns, children }) {
    const columns = COLUMNS.filter(([title]) => showsRuns || title !== "Runs");
    return html`<section class="card panel sums"><header><h2 class="cut grow">By ${noun}</h2>${children}</header><div class="scroll" tabindex="0"><table aria-label=${`By ${noun}`}>
        <thead><tr><th>${noun}</th>${columns.map(([title]) => html`<th>${title}</th>`)}</tr></thead>
        <tbody>${rows.map(([heading, sums]) => html`<tr><th scope="row">${heading}</th>${columns.map(([, text]) => html`<td class="number">${text(sums)}</td>`)}</tr>`)}</tbody></table></div></section>`;
}

/** @param {View} view */
function Body(view) {
    const { ns, totals, only } = view;
    const { groups, other, sums, group_count: count } = totals;
    if (sums.runs + callsOf(sums) === 0) {
        return html`<${Empty}>No runs or calls were recorded in ${printable(ns)} from ${totals.since} to ${totals.until}. Choose another period or namespace.<//>`;
    }
    const rows = groups.map((/** @type {any} */ group, /** @type {number} */ index) => [html`<${Swatch} color=${COLORS[index] ?? "--bar"} /><${RunsLink} ...${view} only=${group}>${printable(group.name) || '""'}<//>`, group.sums]);
    const days = (only ?? totals).days.map((/** @type {any} */ one) => [html`<${RunsLink} ...${view} filter=${{ since: one.day, until: one.day }}>${one.day}<//>`, one.sums]);
    return html`<${Figures} ...${view} /><${Charts} ...${view} />
        ${!only && html`<${Table} noun=${printable(totals.label ?? totals.by)} showsRuns=${hasRuns(totals)} rows=${other ? [...rows, [html`<${Swatch} color="--bar" />Other or none`, other.sums]] : rows}>
            ${count > groups.length && html`<span class="soft">Top ${groups.length} of ${digits(count)}</span>${groups.length === GROUPS_SHOWN && html`<button class="button" onClick=${() => setQuery({ more: "yes" }, false)}>Show more</button>`}`}<//>`}
        <${Table} noun="day" showsRuns=${!only || hasRuns(totals)} rows=${days.toReversed()} />`;
}

/** @param {{ query: Record<string, string> }} props */
export function Overview({ query }) {
    const ns = namespaceOf(query);
    const grouping = query.by || "agent";
    const label = /^label:(.+)$/s.exec(grouping)?.[1];
    const period = selectedPeriod();
    const params = { ...period, by: label ? "label" : grouping, label, limit: query.more ? GROUPS_MAX : GROUPS_SHOWN };
    const response = useRequest(JSON.stringify([ns, params]), async signal => ({ ...params, ...(await agentQuery(ns, "runs.totals", params, signal)) }), LIVE_MS);
    /** @type {{ groups: any[], labels: string[] }} */
    const { groups = [], labels = [] } = response.data ?? {};
    const only = groups.find(({ name }) => name === query.only);
    const byLabel = [...new Set([...labels.filter(name => name !== "agent"), ...(label ? [label] : [])])].map(name => [`label:${name}`, name === "user" ? "User" : `Label ${printable(name)}`]);
    return html`<${Layout} title="Overview" head=${html`<h1>Overview</h1><${Namespaces} value=${ns} />`} link=${href("overview", { ...query, ...period, ns, days: undefined })} words=${["runs totals", [], { ...period, by: grouping }]}>
        <div class="form criteria"><${Period} />
            <${Select} label="Group by" value=${grouping} options=${[["agent", "Agent"], ["model", "Model"], ["tool", "Tool"], ["node", "Graph node"], ...byLabel]} onChange=${(/** @type {string} */ by) => setQuery({ by, only: undefined })} />
            <${Select} label="Show" value=${only?.name} options=${[["", "All"], ...groups.filter(({ name }) => name).map(({ name }) => [name, printable(name)])]} onChange=${(/** @type {string} */ name) => setQuery({ only: name })} /></div>
        <div class="column"><${Loaded} response=${response}>${(/** @type {any} */ totals) => html`<${Body} ...${{ ns, totals, only }} />`}<//></div><//>`;
}
