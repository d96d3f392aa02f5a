/** Budgets and spending. */
import { query as agentQuery, read } from "../api.js";
import { defaultLabelOf } from "../attention.js";
import { Namespaces } from "../components/controls.js";
import { CodeBlock, CopyButton } from "../components/copy.js";
import { Layout } from "../components/layout.js";
import { Pages } from "../components/list.js";
import { Empty, Loaded } from "../components/states.js";
import { linkTo, sessionsAmong } from "../conversations/catalog.js";
import { amountOf } from "../cost.js";
import { useQuery, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, namespaceOf, route, setQuery } from "../router.js";
import { shell } from "../shell.js";
import { digits } from "../time.js";
import { html } from "../vendor/preact.js";

const PAGE = 100;
const LIVE_MS = 5_000;

/** Aggregating usage is more expensive than reading balances. */
const USAGE_MS = 60_000;
const UNITS = /** @type {const} */ (["money", "tokens", "calls"]);
const GROUPS = { agent: "Agent", model: "Model", tool: "Tool", day: "Day" };

/** The default period of the usage table. */
const DAYS = 30;
const DAY_MS = 24 * 3_600_000;
const ROWS_MAX = 200;

/** @param {any} amount an exact number, if any */
const isSome = amount => amount !== undefined && amount !== null && Number(amount) !== 0;

/**
 * Returns the page of a budget's agent or session, or null if it has none: a spender's name need not be an agent with keys.
 *
 * @param {string} ns
 * @param {string} kind
 * @param {string} name
 * @param {AbortSignal} signal
 */
async function pageOf(ns, kind, name, signal) {
    if (kind === "session") {
        return (await sessionsAmong(ns, [name], signal)).map(session => linkTo(session))[0] ?? null;
    }
    if ((await agentQuery(ns, "events.list_sessions", { labels: { agent: name }, limit: 1 }, signal)).length > 0) {
        return href("", { in: ns, by: name, timeline: undefined });
    }
    return (await read("keys", { namespace: ns, agentId: name, pageSize: 1 }, signal)).keys.length > 0 ? href("agent", { ns, agent: name }) : null;
}

/** @param {{ ns: string, subject: string }} props */
function Subject({ ns, subject }) {
    const [, kind, name] = /^(agent|session):(.+)$/s.exec(subject) ?? [];
    const { data: to, isStale } = useRequest(kind ? `${ns}/${subject}` : "", signal => pageOf(ns, kind, name, signal));
    const label = defaultLabelOf(subject);
    if (label) {
        return html`each ${printable(label)} <span class="chip accent">default</span>`;
    }
    return kind ? html`${kind} ${to ? html`<a class="link mono" href=${to}>${printable(name)}</a>` : html`<span class="mono" aria-busy=${isStale}>${printable(name)}</span>`}` : html`<span class="mono">${printable(subject)}</span>`;
}

/** @param {{ budget: any, unit: typeof UNITS[number] }} props */
function Amount({ budget, unit }) {
    const { limits, spent, reserved, left } = budget;
    const limit = limits[unit];
    if (limit === undefined || limit === null) {
        return html`<td class="number soft">${isSome(spent[unit]) ? amountOf(unit, spent[unit]) : ""}</td>`;
    }
    if (defaultLabelOf(budget.budget)) {
        return html`<td class="number">${amountOf(unit, limit)} each</td>`;
    }
    const used = Number(spent[unit] ?? 0) + Number(reserved[unit] ?? 0);
    return html`<td class="number"><b>${amountOf(unit, spent[unit])}</b> of ${amountOf(unit, limit)} <meter min="0" max=${Number(limit) || 1} high=${Number(limit) * 0.8} optimum="0" value=${used} aria-hidden="true" />
        ${isSome(reserved[unit]) && html`<div class="soft">${amountOf(unit, reserved[unit])} reserved</div>`}${Number(left[unit]) <= 0 && html` <span class="chip minus">exhausted</span>`}</td>`;
}

/**
 * Returns the command that sets the current limits, for the user to edit.
 *
 * @param {any} budget
 */
const setting = ({ budget, period, limits }) =>
    shell("budget set", [budget], { per: period, ...Object.fromEntries(UNITS.map(unit => [unit, limits[unit] ?? undefined])) });

/** @param {{ ns: string, budgets: any[] }} props */
const Table = ({ ns, budgets }) => html`<section class="card panel"><div class="scroll" tabindex="0"><table><thead><tr><th>Budget</th><th>Per</th>${UNITS.map(unit => html`<th>${unit}</th>`)}<th /></tr></thead>
    <tbody>${budgets.map(budget => html`<tr key=${budget.budget + budget.period}><td><${Subject} ns=${ns} subject=${budget.budget} />${budget.inherited_from && html` <span class="chip">from the default</span>`}</td><td>${budget.period} <span class="faint">${budget.period === "total" ? "" : budget.span}</span></td>
        ${UNITS.map(unit => html`<${Amount} budget=${budget} unit=${unit} />`)}<td><${CopyButton} text=${setting(budget)}>Copy set command<//></td></tr>`)}</tbody></table></div></section>`;

/**
 * Looks up one account under a default budget, since those are not listed.
 *
 * @param {{ ns: string, label: string }} props
 */
function Account({ ns, label }) {
    const prefix = `label:${label}=`;
    const { budget = "" } = route.value.query;
    const value = budget.startsWith(prefix) ? budget.slice(prefix.length) : "";
    const response = useQuery(ns, "budget.get", value ? { budget } : null, LIVE_MS);
    const submit = (/** @type {any} */ event) => {
        event.preventDefault();
        setQuery({ budget: prefix + event.currentTarget.elements.account.value.trim() });
    };
    return html`<form class="card request" onSubmit=${submit}><p>The default applies to each ${printable(label)} without a budget of their own. <a class="link" href=${href("overview", { ns, by: `label:${label}`, timeline: undefined })}>See who spends the most</a></p>
            <div class="form criteria"><label class="labeled"><span>Look up one ${printable(label)}</span><input class="field" name="account" required defaultValue=${value} /></label><button class="button">Show budget</button></div></form>
        ${value && html`<${Loaded} response=${response}>${(/** @type {any[]} */ budgets) => html`<${Table} ns=${ns} budgets=${budgets} />`}<//>`}`;
}

/** @param {{ ns: string }} props */
const First = ({ ns }) => html`<${Empty}><p>Namespace ${printable(ns)} has no budgets, so spending is unlimited. An operator can set one:</p>
    <${CodeBlock} text=${shell("budget set", ["namespace"], { per: "month", money: "500" })} /><//>`;

/** @param {{ name: "from" | "to", value: string | undefined }} props */
const Day = ({ name, value }) => html`<label class="pick">${name} <input class="filter" type="date" value=${value} onChange=${(/** @type {any} */ event) => setQuery({ [name]: event.currentTarget.value }, false)} /></label>`;

/** @param {{ ns: string, by: keyof typeof GROUPS }} props */
function Usage({ ns, by }) {
    const { from = new Date(Date.now() - DAYS * DAY_MS).toISOString().slice(0, 10), to } = route.value.query;
    const response = useQuery(ns, "budget.usage", { by: [by], from, to }, USAGE_MS);
    const ordered = (/** @type {any[]} */ sums) =>
        by === "day" ? sums.toReversed() : sums.toSorted((one, other) => Number(other.money) - Number(one.money) || Number(other.tokens) - Number(one.tokens));
    return html`<section class="card panel"><header><h2>Spending (UTC days)</h2><${Day} name="from" value=${from} /><${Day} name="to" value=${to} /><span class="segments" role="group" aria-label="Group by">${Object.entries(GROUPS).map(([id, title]) => html`<button aria-pressed=${by === id} onClick=${() => setQuery({ by: id === "agent" ? undefined : id }, false)}>${title}</button>`)}</span><span class="grow" /><${CopyButton} text=${shell("budget usage", [], { by, from, to })}>Copy command<//></header>
        <${Loaded} response=${response}>${(/** @type {any[]} */ sums) =>
            sums.length === 0
                ? html`<${Empty}>Nothing was charged in this period. Agents record spending with <code class="mono">budget.reserve</code> and <code class="mono">budget.settle</code>.<//>`
                : html`<div class="scroll" tabindex="0"><table><thead><tr><th>${GROUPS[by]}</th>${UNITS.map(unit => html`<th>${unit}</th>`)}</tr></thead><tbody>${ordered(sums).slice(0, ROWS_MAX).map(sum => html`<tr><td class="mono">${printable(sum[by]) || html`<span class="faint">unspecified</span>`}</td>${UNITS.map(unit => html`<td class="number">${amountOf(unit, sum[unit])}</td>`)}</tr>`)}</tbody></table>${sums.length > ROWS_MAX && html`<p class="note">The first ${ROWS_MAX} of ${digits(sums.length)}; the command lists all of them.</p>`}</div>`}<//></section>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Budgets({ query }) {
    const ns = namespaceOf(query);
    const response = useQuery(ns, "budget.list", { limit: PAGE, ...(query.after && { after: query.after }) }, LIVE_MS);
    const by = /** @type {keyof typeof GROUPS} */ (Object.hasOwn(GROUPS, query.by ?? "") ? query.by : "agent");
    const defaults = new Set(response.data?.budgets.flatMap((/** @type {any} */ { budget }) => defaultLabelOf(budget) ?? []));
    return html`<${Layout} title="Budgets" head=${html`<h1>Budgets</h1><${Namespaces} value=${ns} />`} words=${["budget list"]}><div class="column">
        <${Loaded} response=${response}>${(/** @type {any} */ { budgets, next }) => html`${budgets.length === 0 && !query.after ? html`<${First} ns=${ns} />` : html`<${Table} ns=${ns} budgets=${budgets} />`}<${Pages} next=${next} />`}<//>
        ${[...defaults].map(label => html`<${Account} key=${label} ns=${ns} label=${label} />`)}<${Usage} ns=${ns} by=${by} /></div><//>`;
}
