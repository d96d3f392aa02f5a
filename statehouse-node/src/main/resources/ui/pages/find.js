/** Sorts, filters and searches the runs of a period. */
import { query as agentQuery } from "../api.js";
import { Ago, Namespaces, Select } from "../components/controls.js";
import { Layout } from "../components/layout.js";
import { useRows } from "../components/list.js";
import { Period, selectedPeriod } from "../components/period.js";
import { ScoreChip } from "../components/scores.js";
import { Empty, ErrorState } from "../components/states.js";
import { StatusChip } from "../components/status.js";
import { totalCost } from "../cost.js";
import { WAIT, useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { titleOf } from "../names.js";
import { filtersOf, labelOf } from "../review/filters.js";
import { href, namespaceOf, setQuery } from "../router.js";
import { digits, duration, plural } from "../time.js";
import { html, useLayoutEffect, useState } from "../vendor/preact.js";

const PAGE = 50;
const SHOWN_MAX = 1_000;
const LABELS_SHOWN = 3;
const SCORES_SHOWN = 3;
const SORTS = [["", "Newest"], ["cost", "Most expensive"], ["estimate", "Highest estimate"], ["duration", "Slowest"]];
const STATUSES = ["", "completed", "failed", "running", "paused", "ready", "abandoned", "parked", "cancelled", "superseded"].map(id => [id, id || "Any"]);
const RATINGS = [["", "Any"], ["thumbs=0", "Rated bad"], ["thumbs=1", "Rated good"]];
const OTHER_SCORE = "=";

/** @param {{ query: Record<string, string>, onSearch: () => void }} props */
function Filters({ query, onSearch }) {
    const [draft, setDraft] = useState(/** @type {Record<string, string>} */ ({}));
    const apply = (changes = {}) => {
        setQuery({ ...Object.fromEntries(Object.entries(draft).map(([name, value]) => [name, value.trim()])), ...changes });
        setDraft({});
    };
    const submit = (/** @type {Event} */ event) => {
        event.preventDefault();
        apply();
        onSearch();
    };
    const field = (/** @type {string} */ name, /** @type {string} */ label, placeholder = "Any") =>
        html`<label class=${`labeled ${name === "text" ? "wide" : ""}`}><span>${label}</span><input class="field" name=${name} value=${draft[name] ?? query[name] ?? ""} placeholder=${placeholder} onInput=${(/** @type {any} */ event) => setDraft({ ...draft, [name]: event.currentTarget.value })} /></label>`;
    const isOtherScore = "score" in draft || !RATINGS.some(([id]) => id === (query.score ?? ""));
    return html`<form class="form criteria" role="search" aria-label="Runs" onSubmit=${submit}>${field("text", "Text in messages", "A word or phrase")}<${Period} />
        <${Select} label="Sort" value=${query.sort} options=${SORTS} onChange=${(/** @type {string} */ sort) => apply({ sort })} />
        <${Select} label="Status" value=${query.status} options=${STATUSES} onChange=${(/** @type {string} */ status) => apply({ status })} />
        <${Select} label="Score" value=${isOtherScore ? OTHER_SCORE : query.score} options=${[...RATINGS, [OTHER_SCORE, "Another score…"]]} onChange=${(/** @type {string} */ score) => (score === OTHER_SCORE ? setDraft({ ...draft, score: "" }) : apply({ score }))} />
        ${isOtherScore && field("score", "Name and range", "quality=0..0.5")}${field("label", "User or label", "u-42 or plan=pro")}${field("agent", "Agent")}${field("tool", "Tool")}
        <button class="button first">Search</button></form>`;
}

/** @param {{ text: string, wanted?: string }} props */
function Excerpt({ text, wanted }) {
    const pieces = wanted ? text.split(new RegExp(`(${wanted.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")})`, "iu")) : [text];
    return pieces.map(piece => printable(piece.replace(/\s+/g, " "))).map((piece, index) => (index % 2 ? html`<mark>${piece}</mark>` : piece));
}

/** @param {{ ns: string, run: any, index: number, wanted?: string }} props */
function Row({ ns, run, index, wanted }) {
    const { session_id: id, status, match, errors } = run;
    const labels = Object.entries(run.labels).filter(([name]) => name !== "agent").slice(0, LABELS_SHOWN).map(([name, value]) => `${name}=${value}`);
    return html`<li><a class="row-conversation" data-index=${index} href=${href("conversation", { ns, id, show: match?.sequence ?? run.first_sequence })}>
        <span class="name"><b>${printable(titleOf(id))}</b> <span class="faint">${printable([run.agent, ...labels].join(" · "))}</span></span>
        <span class="state">${run.scores.slice(0, SCORES_SHOWN).map((/** @type {any} */ score) => html`<${ScoreChip} score=${score} />`)}
            ${status !== "completed" ? html`<${StatusChip} run=${run} />` : errors > 0 && html`<span class="chip minus">${plural(errors, "error")}</span>`}</span>
        <span class="number cost">${[totalCost(run), duration(run.duration_ms)].filter(Boolean).join(" · ")}</span><span class="soft when"><${Ago} ms=${Date.parse(run.started_at)} /></span>
        <span class=${`soft opening ${match ? "whole" : ""}`} dir="auto"><${Excerpt} text=${match?.excerpt ?? JSON.parse(run.input ?? "null") ?? ""} wanted=${wanted} /></span></a></li>`;
}

/**
 * Follows the search's cursor until it has the wanted number of runs.
 *
 * @param {string} ns
 * @param {Record<string, string>} query
 * @param {number} wanted
 */
function useSearch(ns, query, wanted) {
    // A cursor is valid only for its dates, even after midnight.
    const [period] = useState(selectedPeriod);
    const [found, setFound] = useState({ runs: /** @type {any[]} */ ([]), cursor: /** @type {string | null | undefined} */ (undefined), scanned: 0, total: 0, is_partial: false, pages: 0 });
    const isSearching = found.cursor !== null && found.runs.length < wanted;
    const response = useRequest(isSearching ? `page ${found.pages}` : WAIT, async signal => {
        const page = await agentQuery(ns, "runs.find", { ...period, ...filtersOf(query), limit: PAGE, cursor: found.cursor }, signal);
        return { ...page, runs: [...found.runs, ...page.runs], is_partial: found.is_partial || page.is_partial, pages: found.pages + 1 };
    });
    useLayoutEffect(() => response.data && setFound(response.data), [response.data]);
    return { ...found, response, isSearching: isSearching && !response.problem };
}

/** @param {{ ns: string, query: Record<string, string> }} props */
function Results({ ns, query }) {
    const [wanted, setWanted] = useState(PAGE);
    const { runs, cursor, scanned, total, is_partial: isPartial, response, isSearching } = useSearch(ns, query, wanted);
    useRows("run", runs.length);
    const isDone = cursor === null;
    const isStopped = !isDone && wanted === 0;
    const more = (/** @type {string} */ title) => html`<button class="button" onClick=${() => setWanted(runs.length + PAGE)}>${title}</button>`;
    if (response.problem && runs.length === 0) {
        return html`<${ErrorState} response=${response} />`;
    }
    return html`<div class="shown"><section class="card panel results"><header><h2 aria-live="polite">${isSearching ? "Searching…" : isStopped ? `Stopped with ${plural(runs.length, "run")}` : plural(runs.length, "run", !isDone)}</h2>
            ${(isSearching || isStopped) && total > 0 && html`<progress aria-label="Runs searched" max=${total} value=${scanned} /><span class="soft number">${digits(scanned)} of ${digits(total)} searched</span>`}
            <span class="grow" />${isSearching ? html`<button class="button" onClick=${() => setWanted(0)}>Stop</button>` : isStopped && more("Continue")}</header>
        <div class="scroll" aria-busy=${isSearching}>${isPartial && html`<p class="note">There are too many unfinished runs to sort them all, so some may be missing.</p>`}
            <ul>${runs.map((run, index) => html`<${Row} ...${{ ns, run, index }} wanted=${query.text} />`)}</ul><${ErrorState} response=${response} />
            ${isDone && runs.length === 0 && html`<${Empty}>No run in ${printable(ns)} matches. Choose a longer period, or remove a filter.<//>`}
            ${!isDone && !isStopped && runs.length >= wanted && html`<div class="steps">${runs.length < SHOWN_MAX ? more("Show more") : html`<span class="soft">Use the filters to find other runs.</span>`}</div>`}</div></section></div>`;
}

/** @param {{ query: Record<string, string> }} props */
export function Find({ query }) {
    const ns = namespaceOf(query);
    const [searches, setSearches] = useState(0);
    const { agent, label, status, tool, score, text, sort } = query;
    const options = { ...selectedPeriod(), agent, label: labelOf(label), status, tool, score, text, sort };
    return html`<${Layout} title="Find runs" head=${html`<h1>Find runs</h1><${Namespaces} value=${ns} />`} link=${href("find", { ns, ...options })} words=${["runs find", [], options]}>
        <${Filters} query=${query} onSearch=${() => setSearches(searches + 1)} /><${Results} key=${JSON.stringify([query, searches])} ns=${ns} query=${query} /><//>`;
}
