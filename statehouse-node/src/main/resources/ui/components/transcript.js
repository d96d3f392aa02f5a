/** The steps of a conversation, from top to bottom. */
import { preview } from "../conversations/messages.js";
import { useKeys } from "../hooks.js";
import { printable } from "../json.js";
import { zone } from "../preferences.js";
import { setQuery } from "../router.js";
import { callCost } from "../cost.js";
import { duration, plural, stamp } from "../time.js";
import { html, useLayoutEffect, useMemo, useRef, useState } from "../vendor/preact.js";
import { Approval } from "./approval.js";
import { Data, Parts } from "./content.js";
import { ToolCall } from "./toolcall.js";

/** @typedef {import("../conversations/steps.js").Step} Step */

const TITLES = new Map(Object.entries({ user: "User", assistant: "Assistant", system: "System", tool: "Tool", error: "Error", event: "Event", stop: "Stopped", question: "Interrupt", answer: "Answer" }));

/** The class and label of a step's status; a plain success has none. */
const STATUSES = new Map(Object.entries({ error: ["minus", "error"], rejected: ["minus", "rejected"], conflict: ["minus", "conflict"], duplicate: ["", "duplicate, not used"], reused: ["accent", "stored result reused"], withdrawn: ["", "approval withdrawn"] }));

/** Within this distance of the end, the transcript follows new steps. */
const FOLLOW_PX = 40;

/** Returns the display name of a role. */
export const titleOf = (/** @type {string} */ role) => TITLES.get(role) ?? printable(role);

/** Returns the display name of a step. Inside a tool, the "user" is the calling agent. */
export const stepTitle = (/** @type {Step} */ { role, isNested, isInternal }) => (isInternal ? (role === "user" ? "Internal prompt" : "Internal call") : isNested && role === "user" ? "Input to subagent" : titleOf(role));

const awaitsApproval = (/** @type {Step} */ step) => Boolean(step.approvalId) && !step.decision && !step.status;

const awaitsOutcome = (/** @type {Step} */ step) => Boolean(step.unknownKey) && !step.status;

/** @param {Step} step */
function metrics({ model, tokensIn, tokensOut, cost, costBasis, durationMs }) {
    const tokens = (tokensIn ?? 0) + (tokensOut ?? 0);
    return [model && printable(model), tokens > 0 && plural(tokens, "token"), callCost(cost, costBasis), durationMs !== undefined && duration(durationMs)].filter(Boolean).join(" · ");
}

/** @param {{ ns: string, step: Step }} props */
function ToolBody({ ns, step }) {
    const { input, parts, decision } = step;
    const verdict = decision && { approved: "Approved", refused: "Rejected" }[decision.status];
    return html`${awaitsApproval(step) ? html`<${Approval} ns=${ns} id=${step.approvalId} isInline=${true} />` : input !== undefined && html`<${Data} value=${input} name="arguments" />`}
        ${decision && html`<p class="prose">${verdict ? html`${verdict} by <b>${printable(decision.by)}</b>` : decision.status === "withdrawn" ? "The approval was withdrawn" : "The approval expired"}${decision.reason && `: ${printable(decision.reason)}`}</p>`}
        ${awaitsOutcome(step) ? html`<${ToolCall} ns=${ns} name=${step.unknownKey} isInline=${true} />` : parts.length > 0 && html`<div class="result"><span class="label">Result</span><${Parts} parts=${parts} /></div>`}`;
}

/** @param {{ ns: string, step: Step, isSelected: boolean }} props */
function StepView({ ns, step, isSelected }) {
    const { id, role, name, agent, status, ms } = step;
    const [isOpen, setOpen] = useState(false);
    const node = step.node && html`<span class="chip" title="Graph node"><span class="cut mono">${printable(step.node)}</span></span>`;
    const isFolded = step.isInternal && !isOpen && !isSelected;
    const isTool = role === "tool";
    const [chip, label] = STATUSES.get(status ?? (step.decision?.status === "withdrawn" ? "withdrawn" : "")) ?? (isTool && !status && !awaitsApproval(step) && !awaitsOutcome(step) ? ["", "no result yet"] : []);
    const subject = name ?? (!isFolded && (role === "assistant" || step.isNested) ? agent : "");
    return html`<li class=${`turn ${TITLES.has(role) ? `role-${role}` : ""} ${step.isNested ? "nested" : ""} ${step.isInternal ? "internal" : ""}`} id=${`step-${id}`} aria-current=${isSelected ? "true" : undefined}>
        <header>${step.isInternal ? html`<button class="fold" aria-expanded=${!isFolded} onClick=${() => setOpen(!isOpen)}>${stepTitle(step)}</button>` : html`<b class="role">${stepTitle(step)}</b>`}${subject && html`<span class=${name ? "mono subject" : "soft"}>${printable(subject)}</span>`}${node}${label && html`<span class=${`chip ${chip}`}>${label}</span>`}
            <span class="grow cut soft">${isFolded && printable(preview(step.parts))}</span><span class="faint number metrics">${metrics(step)}</span><span class="faint number">${stamp(ms, zone.value, Date.now()).replace(/\.\d+$/, "")}</span>
            ${step.refs.length > 0 && html`<button class="button small why-button" aria-expanded=${isSelected} onClick=${() => setQuery({ step: isSelected ? undefined : id })}>Why?</button>`}</header>
        ${isFolded ? null : isTool ? html`<${ToolBody} ns=${ns} step=${step} />` : step.parts.length > 0 ? html`<${Parts} parts=${step.parts} isMarkdown=${role === "assistant"} />` : html`<p class="faint">${step.refs.length > 0 ? "No content" : "The message has not been recorded."}</p>`}
    </li>`;
}

/**
 * @param {object} props
 * @param {string} props.ns
 * @param {Step[]} props.steps
 * @param {Step | undefined} props.selected
 * @param {(() => void) | undefined} props.onEarlier loads earlier steps; undefined if all are shown
 * @param {Step} [props.linked] the step to open at, without explaining it
 * @param {Map<Step | undefined, unknown>} [props.endings] what follows the last step of each turn
 * @param {string} [props.note] shown after the last step
 */
export function Transcript({ ns, steps, selected, onEarlier, linked, endings, note }) {
    const ref = useRef(/** @type {any} */ (null));
    const isAtEnd = useRef(false);
    const move = (/** @type {number} */ by) => {
        const stored = steps.filter(step => step.refs.length > 0);
        const index = selected ? stored.indexOf(selected) + by : by > 0 ? 0 : stored.length - 1;
        setQuery({ step: stored[index]?.id ?? selected?.id }, false);
    };
    useKeys({ j: { description: "next step", run: () => move(1) }, k: { description: "previous step", run: () => move(-1) } });
    useLayoutEffect(() => {
        const waiting = steps.find(step => awaitsApproval(step) || awaitsOutcome(step));
        const target = selected ?? linked ?? waiting ?? (onEarlier && steps.at(-1));
        document.getElementById(`step-${target?.id}`)?.scrollIntoView({ block: target === waiting || target === linked ? "start" : "nearest" });
    }, []);
    useLayoutEffect(() => {
        document.getElementById(`step-${selected?.id}`)?.scrollIntoView({ block: "nearest" });
    }, [selected?.id]);
    useLayoutEffect(() => {
        if (isAtEnd.current && !selected) {
            ref.current.scrollTop = ref.current.scrollHeight;
        }
    }, [steps.at(-1)?.lastId, steps.length]);
    const onScroll = () => {
        isAtEnd.current = ref.current.scrollHeight - ref.current.scrollTop - ref.current.clientHeight < FOLLOW_PX;
    };
    const list = useMemo(() => steps.flatMap(step => [html`<${StepView} key=${step.id} ns=${ns} step=${step} isSelected=${step === selected} />`, endings?.get(step)]).filter(Boolean), [steps, selected, endings]);
    return html`<section class="transcript" ref=${ref} onScroll=${onScroll} aria-label="Conversation">
        ${onEarlier && html`<button class="button" onClick=${onEarlier}>Show earlier steps</button>`}
        <ol>${list}</ol>
        ${(note || (steps.length === 0 && !onEarlier)) && html`<p class="note">${note || "This conversation has no messages."}</p>`}
    </section>`;
}
