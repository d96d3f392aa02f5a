/** The cards of a run and of a hold, with the buttons that cancel, retry, release and lift. */
import { cancelRun, liftHold, mayAct, releaseRestored, retryRun } from "../actions.js";
import { query } from "../api.js";
import { useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { titleOf } from "../names.js";
import { href } from "../router.js";
import { html, useState } from "../vendor/preact.js";
import { ActionError, NameField, useAction } from "./action.js";
import { Ago } from "./controls.js";
import { RESTORE, StatusChip, byAndReason, explain } from "./status.js";

const LIVE_MS = 3_000;

const ENDED = /completed|cancelled|superseded/;

export const runKey = (/** @type {string} */ ns, /** @type {any} */ run) => JSON.stringify([ns, run.session_id, run.id]);

/** @param {{ value: string, onChange: (text: string) => void }} props */
export const ReasonFields = ({ value, onChange }) =>
    html`<input class="field" value=${value} placeholder="Reason" aria-label="Reason (optional)" maxlength="1024" onInput=${(/** @type {any} */ event) => onChange(event.currentTarget.value)} /><${NameField} />`;

/** @param {{ ns: string, calls: any[] }} props */
export const InFlight = ({ ns, calls }) =>
    html`<p role="status">${calls.length === 0 ? "No guarded calls were in flight." : "Already in flight, and may still take effect:"}${calls.map(({ key }) => html`${" "}<a class="link mono" href=${href("tool", { ns, key })}>${printable(key)}</a>`)}</p>`;

/** @param {{ ns: string, known: any, isListed: boolean }} props isListed = whether a listing still keeps `known` up to date */
export function Run({ ns, known, isListed }) {
    const action = useAction();
    const [reason, setReason] = useState(/** @type {string | null} */ (null));
    const [cancelled, setCancelled] = useState(/** @type {any} */ (null));
    const [isFinal, setFinal] = useState(false);
    const { session_id, id } = known;
    const isFetched = Boolean(id) && (!isListed || action.finished > 0);
    const load = async (/** @type {AbortSignal} */ signal) => {
        const found = await query(ns, "runs.get", { session_id, id }, signal);
        setFinal(ENDED.test(found.status));
        return found;
    };
    const fetched = useRequest(isFetched ? `run ${action.finished}` : "", load, isFinal ? 0 : LIVE_MS);
    const run = cancelled?.run ?? ((isFetched && fetched.data) || known);
    const note = explain(ns, run);
    const cancel = () => action.run(async () => setCancelled(await cancelRun(ns, run, reason?.trim() ?? "")));
    const release = run.hold?.scope === RESTORE && mayAct("OPERATOR", ns) && html`<button class="button" disabled=${action.isBusy} onClick=${() => action.run(() => releaseRestored(ns, run))}>Release</button>`;
    return html`<article class="card request" aria-label=${`Run ${printable(id ?? session_id)}`}>
        <header><b class="mono">${printable(run.agent)}</b><${StatusChip} run=${run} /></header>
        <p class="soft">${id && "Run "}<span class="mono">${printable(id ?? "A paused call")}</span> in <a class="link" href=${href("conversation", { ns, id: session_id })}>${printable(titleOf(session_id))}</a>, <${Ago} ms=${Date.parse(run.since ?? run.updated_at)} /></p>
        ${note && html`<p>${note}</p>`}${cancelled?.commit_ts && html`<${InFlight} ns=${ns} calls=${cancelled.in_flight} />`}
        <${ActionError} error=${action.error} />
        ${!id && isListed && release && html`<div class="form">${release}</div>`}
        ${id && !ENDED.test(run.status) && mayAct("WRITER", ns) && (reason === null
            ? html`<div class="form">${release}${/parked|failed/.test(run.status) && html`<button class="button" disabled=${action.isBusy} onClick=${() => action.run(() => retryRun(ns, run))}>Retry</button>`}<button class="button" onClick=${() => setReason("")}>Cancel…</button></div>`
            : html`<div class="form"><${ReasonFields} value=${reason} onChange=${setReason} /><span class="buttons"><button class="button danger" disabled=${action.isBusy} onClick=${cancel}>Cancel run</button><button class="button" onClick=${() => setReason(null)}>Keep</button></span></div>`)}
    </article>`;
}

/** @param {{ ns: string, hold: any, isListed: boolean }} props */
export function Hold({ ns, hold, isListed }) {
    const action = useAction();
    const isActive = isListed && (action.finished === 0 || action.isBusy || action.error);
    return html`<article class=${`card request ${isActive ? "pending" : ""}`} aria-label=${`Hold on ${printable(hold.scope)}`}>
        <header><b class="mono">${printable(hold.scope)}</b><span class=${`chip ${isActive ? "past" : ""}`}>${isActive ? "on hold" : action.finished > 0 ? "lifted" : "lifted or replaced"}</span></header>
        <p class="soft">Set in ${printable(ns)} <${Ago} ms=${Date.parse(hold.set_at)} />${byAndReason(hold)}</p>
        <${ActionError} error=${action.error} />
        ${isActive && mayAct("OPERATOR", ns) && html`<div class="form"><button class="button" disabled=${action.isBusy} onClick=${() => action.run(() => liftHold(ns, hold.scope))}>Lift</button></div>`}
    </article>`;
}
