/** The dialog that cancels the unfinished runs that read a version. */
import { cancelRun, mayAct } from "../actions.js";
import { eachOf } from "../api.js";
import { unfinishedReaders } from "../conversations/runs.js";
import { useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href } from "../router.js";
import { plural } from "../time.js";
import { html, useState } from "../vendor/preact.js";
import { ActionError, useAction } from "./action.js";
import { Dialog } from "./controls.js";
import { InFlight, ReasonFields, runKey } from "./run.js";
import { Loaded } from "./states.js";

/** @param {{ ns: string, run: any, outcome?: any }} props outcome = the response to the cancellation, or its error */
const Reader = ({ ns, run, outcome }) => html`<li class="request">
    <header><a class="link" href=${href("runs", { ns, session: run.session_id })}>${printable(run.session_id)}</a><span class="soft">${printable(`${run.agent} · ${ns}`)}</span><span class="chip">${(outcome?.run ?? run).status}</span></header>
    ${outcome?.commit_ts && html`<${InFlight} ns=${ns} calls=${outcome.in_flight} />`}<${ActionError} error=${outcome?.error} /></li>`;

/** @param {Awaited<ReturnType<typeof unfinishedReaders>>} props */
function Selection({ readers, uncertain }) {
    const action = useAction();
    const [reason, setReason] = useState("");
    const [outcomes, setOutcomes] = useState(/** @type {Record<string, any>} */ ({}));
    const open = readers.filter(({ ns, run }) => mayAct("WRITER", ns) && !outcomes[runKey(ns, run)]?.run);
    const cancelAll = () =>
        eachOf(open, async ({ ns, run }) => {
            const outcome = await cancelRun(ns, run, reason.trim()).catch(error => ({ error }));
            setOutcomes(before => ({ ...before, [runKey(ns, run)]: outcome }));
        });
    return html`${readers.length === 0 && html`<p>No unfinished run recorded a read of this version.</p>`}
        <ul>${readers.map(({ ns, run }) => html`<${Reader} ns=${ns} run=${run} outcome=${outcomes[runKey(ns, run)]} />`)}</ul>
        ${open.length > 0 && html`<div class="form"><${ReasonFields} value=${reason} onChange=${setReason} /><button class="button danger" disabled=${action.isBusy} onClick=${() => action.run(cancelAll)}>Cancel ${plural(open.length, "run")}</button></div>`}
        ${uncertain.length > 0 && html`<p>These runs have events that are too large to examine. Check them individually.</p><ul>${uncertain.map(one => html`<${Reader} ...${one} />`)}</ul>`}`;
}

/** @param {{ version: any, onClose: () => void }} props version = a VersionRef */
export function UnfinishedReaders({ version, onClose }) {
    const response = useRequest("unfinished", signal => unfinishedReaders(version, signal));
    return html`<${Dialog} title=${`Unfinished runs that read version ${version.version}`} onClose=${onClose}>
        <${Loaded} response=${response}>${(/** @type {any} */ found) => html`<${Selection} ...${found} />`}<//><//>`;
}
