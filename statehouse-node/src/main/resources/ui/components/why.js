/** The "Why?" panel of a step: the values that the conversation had read by then, and the request that the model saw. */
import { eachOf } from "../api.js";
import { isRecorded } from "../conversations/events.js";
import { asList, firstText, messagesOf } from "../conversations/messages.js";
import { briefValue, committedReads, recordedReads, withOutcome } from "../conversations/reads.js";
import { reconstruct, requestBefore } from "../conversations/request.js";
import { useKeys, useRequest } from "../hooks.js";
import { printable, stringifyPlain } from "../json.js";
import { href, setQuery } from "../router.js";
import { duration, plural } from "../time.js";
import { html, useEffect, useMemo, useRef, useState } from "../vendor/preact.js";
import { Data, Parts, Prose } from "./content.js";
import { CopyButton } from "./copy.js";
import { ForkButton } from "./fork.js";
import { Loaded } from "./states.js";
import { stepTitle, titleOf } from "./transcript.js";
import { Writer } from "./writer.js";

/** @typedef {import("../conversations/steps.js").Step} Step */

const READS_PAGE = 25;
const MESSAGES_SHOWN = 30;

/** Without a recording, each step costs a request, so only this many are examined. */
const STEPS_EXAMINED = 30;

/**
 * @param {Step} step
 * @param {Step[]} steps
 * @param {import("../conversations/events.js").EventCache | undefined} cache undefined for a thread
 * @param {boolean} hasEarlier
 * @param {AbortSignal} signal
 */
async function loadContext(step, steps, cache, hasEarlier, signal) {
    const events = (await cache?.range(1, step.lastId, signal)) ?? [];
    const event = step.role === "user" ? undefined : requestBefore(events, step.id);
    if (events.some(isRecorded)) {
        return { reads: await recordedReads(events, signal), request: event && reconstruct(events, event), raw: undefined, examined: 0 };
    }
    const earlier = steps.filter(one => one.id <= step.id);
    const last = earlier.slice(-STEPS_EXAMINED);
    return { reads: await committedReads(last, signal), request: undefined, raw: event?.payload, examined: hasEarlier || last.length < earlier.length ? last.length : 0 };
}

/** @param {{ read: Awaited<ReturnType<typeof withOutcome>> }} props */
function ValueRead({ read: { ref, by, ms, state, next, current, isDenied } }) {
    const key = { ns: ref.namespace, agent: ref.agentId, key: ref.key, timeline: ref.timeline || undefined };
    const delay = next ? Number(next.wallTimeMs) - ms : 0;
    const missing = isDenied ? "Your token cannot read this namespace." : ref.version === "0" || state ? "The key had no value." : "This version is no longer stored.";
    return html`<li class=${`read ${next ? "late" : ""}`}>
        <header><a class="link mono" href=${href("agent", { ...key, at: state?.commitTs, view: "value" })}>${printable(ref.agentId)} / ${printable(ref.key)}</a><span class="faint">v${ref.version}${by && `, read by ${printable(by)}`}</span>
            ${next && html`<span class="chip past">${next.exists ? "changed" : "deleted"} ${duration(Math.abs(delay))} ${delay < 0 ? "before this step ended" : "later"}</span>`}</header>
        ${state?.exists ? html`<p class="mono prose">${briefValue(ref.agentId, state)}</p>` : html`<p class="faint">${missing}</p>`}
        ${next && current?.exists && html`<p class="mono prose"><span class="label">Now</span> ${briefValue(ref.agentId, current)}</p>`}
        ${state && html`<${Writer} version=${ref} /><a class="link" href=${href("influence", { ...key, version: ref.version })}>Conversations that read this</a>`}
    </li>`;
}

/** @param {{ reads: import("../conversations/reads.js").Read[], examined: number }} props examined = the number of steps, or 0 if all were */
function Reads({ reads, examined }) {
    const [limit, setLimit] = useState(READS_PAGE);
    const response = useRequest(`reads ${limit} ${reads.length}`, signal => eachOf(reads.slice(0, limit), one => withOutcome(one, signal)));
    const changed = response.data?.filter((/** @type {any} */ one) => one.next) ?? [];
    return html`<section><h3>Memories and values read up to this step ${changed.length > 0 && html`<span class="chip past">${changed.length} changed afterwards</span>`}</h3>
        ${reads.length === 0 && html`<p class="faint">No reads of stored values were recorded.</p>`}
        <${Loaded} response=${response}>${(/** @type {any[]} */ all) => html`<ul>${[...changed, ...all.filter(one => !one.next)].map(read => html`<${ValueRead} read=${read} />`)}</ul>`}<//>
        ${reads.length > limit && html`<button class="button" onClick=${() => setLimit(limit + READS_PAGE)}>Show more of ${plural(reads.length, "read")}</button>`}
        ${examined > 0 && html`<p class="faint">This covers only the last ${plural(examined, "step")}.</p>`}</section>`;
}

/** @param {{ message: import("../conversations/messages.js").Message }} props */
const RequestMessage = ({ message }) => html`<li class="sent"><span class="label">${titleOf(message.role)}</span><${Parts} parts=${message.parts} showsCalls=${true} /></li>`;

/** @param {{ request: import("../conversations/request.js").ModelRequest }} props */
function Request({ request: { setup, messages, isComplete } }) {
    const [isExpanded, setExpanded] = useState(false);
    const hidden = isExpanded ? 0 : Math.max(0, messages.length - MESSAGES_SHOWN);
    const tools = asList(setup?.tool_definitions);
    const json = useMemo(() => stringifyPlain({ ...setup, messages }), [setup, messages]);
    return html`<section><h3>Model request <span class="faint">${printable(firstText(setup?.model))}, ${plural(messages.length, "message")}</span><span class="grow" /><${CopyButton} text=${json}>Copy JSON<//></h3>
        ${!isComplete && html`<p class="bad">The recording has a gap, so this request is incomplete.</p>`}
        ${tools.length > 0 && html`<details><summary>${plural(tools.length, "tool")}: ${printable(tools.map(tool => firstText(tool?.name)).join(", "))}</summary><${Data} value=${tools} name="tools" /></details>`}
        ${Object.keys(setup?.settings ?? {}).length > 0 && html`<details><summary>Settings</summary><${Data} value=${setup.settings} name="settings" /></details>`}
        <ul>${firstText(setup?.system_instructions) && html`<li class="sent"><span class="label">System</span><${Prose} text=${setup.system_instructions} /></li>`}
            ${hidden > 0 && html`<li><button class="button" onClick=${() => setExpanded(true)}>Show ${plural(hidden, "earlier message")}</button></li>`}
            ${messages.slice(hidden).flatMap(message => (message === undefined ? [] : messagesOf(message))).map(message => html`<${RequestMessage} message=${message} />`)}</ul></section>`;
}

/**
 * @param {object} props
 * @param {string} props.ns
 * @param {string} props.id the conversation's id
 * @param {Step} props.step
 * @param {Step[]} props.steps
 * @param {boolean} props.hasEarlier whether the conversation has steps before these
 * @param {import("../conversations/events.js").EventCache} [props.cache] the session's events; absent for a thread
 */
export function Why({ ns, id, step, steps, hasEarlier, cache }) {
    const response = useRequest(`why ${step.lastId}`, signal => loadContext(step, steps, cache, hasEarlier, signal));
    const panel = useRef(/** @type {any} */ (null));
    useEffect(() => panel.current.focus({ preventScroll: true }), []);
    const close = () => {
        setQuery({ step: undefined });
        // On a narrow screen the transcript is hidden until the next render.
        requestAnimationFrame(() => /** @type {HTMLElement | null} */ (document.querySelector(`[id="step-${step.id}"] .why-button`))?.focus());
    };
    useKeys({ Escape: { description: "close the explanation", run: close } });
    const stored = step.refs[0];
    const related = (response.data?.reads ?? []).map((/** @type {any} */ one) => one.ref.namespace);
    return html`<aside class="card panel explanation" aria-label="Explanation" ref=${panel} tabindex="-1">
        <header><h2 class="cut">Why: ${stepTitle(step)} ${printable(step.name ?? "")}</h2><span class="grow" /><a class="link" href=${href("agent", { ns, agent: stored.agentId, key: stored.key, view: "value" })}>Raw key</a>
            <${ForkButton} ns=${ns} id=${id} stored=${stored} related=${related} /><button class="button" onClick=${close}>Close</button></header>
        <div class="scroll" tabindex="0"><${Loaded} response=${response}>${(/** @type {Awaited<ReturnType<typeof loadContext>>} */ { reads, request, raw, examined }) => html`
            <${Reads} reads=${reads} examined=${examined} />
            ${request ? html`<${Request} request=${request} />` : html`<section><h3>Model request</h3>${raw !== undefined ? html`<${Data} value=${raw} name="request" />` : html`<p class="faint">${step.role === "user" ? "This step is input, so no model request led to it." : "The request was not recorded. Savers and session adapters store only the messages; record the run to keep system prompts, tools and cost."}</p>`}</section>`}`}<//></div>
    </aside>`;
}
