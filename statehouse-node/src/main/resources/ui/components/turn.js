/** The end of a turn: its run's status, its waterfall, its traces and its scores. */
import { mayAct } from "../actions.js";
import { spansOf } from "../conversations/turns.js";
import { printable } from "../json.js";
import { traceUrl } from "../links.js";
import { setQuery } from "../router.js";
import { duration } from "../time.js";
import { html, useState } from "../vendor/preact.js";
import { CopyButton } from "./copy.js";
import { ScoreButtons, Scores } from "./scores.js";
import { StatusChip, explain } from "./status.js";

/** The node's `http.dashboard.trace.url` setting. */
const TRACE_TEMPLATE = decodeURIComponent(document.querySelector('meta[name="trace-url"]')?.getAttribute("content") ?? "");
const TRACES_MAX = 5;

/** @param {{ span: ReturnType<typeof spansOf>[number], total: number }} props */
function Span({ span: { step, isWait, start, length }, total }) {
    const isTool = step.role === "tool";
    const isFailed = !isWait && (step.role === "error" || step.status === "error");
    const name = isWait ? `Waiting for ${isTool ? "approval" : "an answer"}` : isTool ? `Tool ${step.name}` : step.role === "error" && !step.model ? "Step" : `Model ${step.model ?? ""}`;
    const share = (/** @type {number} */ ms) => `${(100 * ms) / (total || 1)}%`;
    return html`<li><button class=${step.isNested ? "nested" : undefined} onClick=${() => setQuery({ step: step.id })}><span class="cut" title=${printable([step.node, name].filter(Boolean).join(": "))}>${step.node && html`<span class="mono soft">${printable(step.node)}</span>${" "}`}${printable(name)}${isFailed && " failed"}${step.role === "stop" && " stopped"}</span>
        <span class=${`track ${isWait ? "t-wait" : isFailed ? "t-error" : isTool ? "t-tool" : "t-llm"}`}><i style=${{ marginLeft: share(start), width: share(length) }} /></span>
        <span class="soft number">${isTool && !isWait && !step.status ? "no result" : duration(length)}</span></button></li>`;
}

/** @param {{ steps: import("../conversations/steps.js").Step[] }} props */
function Traces({ steps }) {
    // A run that was resumed has a trace for each attempt.
    const ids = [...new Set(steps.map(step => step.traceId ?? ""))].filter(id => /^[0-9a-f]{32}$/i.test(id)).slice(0, TRACES_MAX);
    return ids.map((id, index) => {
        const url = traceUrl(TRACE_TEMPLATE, id);
        const number = ids.length > 1 ? ` ${index + 1}` : "";
        return url ? html`<a class="button" href=${url} target="_blank" rel="noopener noreferrer">Open trace${number}</a>` : html`<${CopyButton} text=${id}>Copy trace id${number}<//>`;
    });
}

/**
 * @param {object} props
 * @param {string} props.ns
 * @param {string} props.id the session
 * @param {import("../conversations/turns.js").Turn} props.turn
 * @param {any} props.info the run, as `runs.list` describes it
 * @param {boolean} props.isScorable
 * @param {boolean} props.isPartial whether its first steps are not loaded
 * @param {() => void} props.onScored
 */
export function TurnEnd({ ns, id, turn: { run, steps, scores }, info, isScorable, isPartial, onScored }) {
    const [isOpen, setOpen] = useState(false);
    const spans = spansOf(steps);
    const total = spans.reduce((most, { start, length }) => Math.max(most, start + length), 0);
    return html`<li class="turn-end form">
        ${info && info.status !== "completed" && html`<p class="run-status soft"><${StatusChip} run=${info} /> ${explain(ns, info)}</p>`}
        ${total > 0 && html`<button class="button" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>Timing</button><span class="soft number">${duration(total)}${isPartial && " for the steps shown"}</span>`}
        <${Traces} steps=${steps} /><span class="grow" />${isScorable && mayAct("WRITER_OR_APPROVER", ns) && html`<${ScoreButtons} ...${{ ns, id, run, onScored }} />`}
        <${Scores} scores=${scores} />${isOpen && html`<ul class="card waterfall" aria-label="Timing of the steps">${spans.map(span => html`<${Span} span=${span} total=${total} />`)}</ul>`}</li>`;
}
