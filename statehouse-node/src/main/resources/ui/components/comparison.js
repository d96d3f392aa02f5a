/** A recorded conversation and its rerun, side by side. */
import { asList, firstText } from "../conversations/messages.js";
import { money } from "../cost.js";
import { printable, stringifyPlain } from "../json.js";
import { STATUSES, comparedTurns, findingsOf } from "../review/reruns.js";
import { href } from "../router.js";
import { html } from "../vendor/preact.js";
import { Arguments } from "./arguments.js";
import { Prose } from "./content.js";

const SHOWN_CHARS = 600;
const KINDS = new Map(Object.entries({ added: "new call", dropped: "no longer called", changed: "changed", moved: "in another turn", result: "different result" }));

/** @param {{ status: unknown, count?: string }} props */
export function StatusChip({ status, count }) {
    const [kind, label] = STATUSES.get(firstText(status)) ?? ["", "unknown"];
    return html`<span class=${`chip ${kind}`}>${count} ${label}</span>`;
}

/** @param {{ call: any, difference?: any }} props */
const Call = ({ call, difference }) => html`<details class=${`call ${difference ? "differs" : ""}`} open=${Boolean(difference)}>
    <summary><b class="mono">${printable(firstText(call.tool))}</b> ${difference && html`<span class=${`chip ${difference.is_guarded ? "minus" : "past"}`}>${KINDS.get(difference.kind) ?? "changed"}</span>`}</summary>
    <${Arguments} text=${stringifyPlain(call.arguments)} changed=${asList(difference?.fields)} />
    ${(call.result ?? null) !== null && html`<${Prose} kind="soft" limit=${SHOWN_CHARS} text=${`Result: ${firstText(call.result, stringifyPlain(call.result))}`} />`}</details>`;

/** @param {{ title: string } & ReturnType<typeof comparedTurns>[number]["now"]} props */
const Side = ({ title, calls, answer }) => html`<div class="side"><h3>${title}</h3>${calls.map(one => html`<${Call} ...${one} />`)}
    ${answer ? html`<${Prose} text=${answer} isMarkdown=${true} limit=${SHOWN_CHARS} />` : html`<p class="faint">No answer</p>`}</div>`;

/** @param {{ ns: string, id: string, result: any }} props id = the recorded session */
export function Comparison({ ns, id, result }) {
    const { status, repeat, detail, score = null, recorded, now } = result ?? {};
    const cost = (/** @type {any} */ side) => money(stringifyPlain(side?.cost_usd));
    const facts = [Number.isInteger(repeat) && repeat > 0 && `Repeat ${repeat + 1}`, score !== null && `Score: ${stringifyPlain(score)}`, `Recorded: ${cost(recorded)}`, `Now: ${cost(now)}${result?.unpriced_calls ? " + calls of unknown cost" : ""}`];
    return html`<article class="card request comparison"><header><h2><a class="link" href=${href("conversation", { ns, id })}>${printable(id)}</a></h2><${StatusChip} status=${status} /><span class="grow" /><span class="soft number">${printable(facts.filter(Boolean).join(" · "))}</span></header>
        ${findingsOf(result).map(finding => html`<p class="sentence">${printable(finding)}</p>`)}
        ${status !== "skipped" && comparedTurns(result).map(turn => html`${turn.input && html`<div class="turn role-user"><b class="role">User</b><${Prose} text=${turn.input} limit=${SHOWN_CHARS} /></div>`}
            <div class="sides"><${Side} title="Recorded" ...${turn.recorded} /><${Side} title="Now" ...${turn.now} /></div>`)}
        ${result?.is_stopped === true && html`<p class="soft">The rerun stopped early, so later steps were not compared.</p>`}
        ${firstText(detail) && html`<${Prose} text=${detail} kind=${detail.includes("\n") ? "mono" : "soft sentence"} />`}
        ${result?.is_masked === true && html`<p class="soft">Parts of this recording are masked, which can cause differences.</p>`}</article>`;
}
