/** Forks timelines at the commit of a step. */
import { fork, mayAct } from "../actions.js";
import { ApiError, eachOf, read } from "../api.js";
import { quoted } from "../command.js";
import { threadsAmong } from "../conversations/threads.js";
import { useRequest } from "../hooks.js";
import { printable } from "../json.js";
import { href, route } from "../router.js";
import { html, useState } from "../vendor/preact.js";
import { ActionError, useAction } from "./action.js";
import { Dialog } from "./controls.js";
import { CodeBlock } from "./copy.js";
import { Loaded } from "./states.js";

/** @typedef {{ ns: string, id: string, stored: import("../conversations/steps.js").Ref, related: string[] }} ForkProps related = namespaces that it read */

/**
 * Finds the step's commit, and the namespaces that the conversation uses. Commit numbers are global, so all fork at the same point.
 *
 * @param {ForkProps} props
 * @param {AbortSignal} signal
 */
async function loadPlan({ ns, id, stored, related }, signal) {
    const [{ commitTs }, { namespaces }] = await Promise.all([read("commit", { version: stored }, signal), read("namespaces", {}, signal)]);
    const writable = /** @type {string[]} */ (namespaces).filter(one => mayAct("WRITER", one));
    const savers = (await eachOf(writable, one => threadsAmong(one, [id], signal))).flat().flatMap(thread => [thread.ns, `${thread.ns}-store`]);
    return { commitTs, writable, used: writable.filter(one => one === ns || related.includes(one) || savers.includes(one)) };
}

/**
 * Returns, for a namespace, the number of the timeline that has the same name as the one being viewed; 0 (main) if there is none.
 *
 * @param {string} viewed the namespace of the page
 * @param {string} ns
 */
async function parentIn(viewed, ns) {
    const number = Number(route.peek().query.timeline ?? 0);
    if (!number || ns === viewed) {
        return number;
    }
    const [own, other] = await Promise.all([viewed, ns].map(async namespace => /** @type {any[]} */ ((await read("timelines", { namespace })).timelines)));
    return other.find(timeline => timeline.name === own.find(one => one.number === number)?.name)?.number ?? 0;
}

/** @param {{ ns: string, plan: Awaited<ReturnType<typeof loadPlan>> }} props */
function ForkForm({ ns, plan: { commitTs, writable, used } }) {
    const [name, setName] = useState(`fork-${commitTs}`);
    const [chosen, setChosen] = useState(used);
    const [withoutEffects, setWithoutEffects] = useState(true);
    const [created, setCreated] = useState(/** @type {Map<string, number>} */ (new Map()));
    const action = useAction();
    const remaining = chosen.filter(one => !created.has(one));
    const submit = (/** @type {Event} */ event) => {
        event.preventDefault();
        action.run(async () => {
            for (const one of remaining) {
                const number = await fork(one, { name, parent: await parentIn(ns, one), commitTs, withoutEffects }).catch(e => {
                    throw new ApiError(e.kind, `${one}: ${e.message}`);
                });
                setCreated(before => new Map(before).set(one, number));
            }
        });
    };
    const toggle = (/** @type {string} */ one) => setChosen(chosen.includes(one) ? chosen.filter(other => other !== one) : [...chosen, one]);
    const result = created.size > 0 && html`<p role="status">Created timeline <b>${name}</b> in ${printable([...created.keys()].join(", "))}.</p>`;
    if (created.size > 0 && remaining.length === 0) {
        return html`${result}<p class="soft">To run your agent on it:</p><${CodeBlock} text=${`export STATEHOUSE_TIMELINE=${quoted(name)}`} />
            ${created.has(ns) && html`<a class="link" href=${href("conversation", { ...route.value.query, step: undefined, timeline: created.get(ns) })}>Open this conversation on ${name}</a>`}`;
    }
    return html`<form onSubmit=${submit}>
        <p class="soft">The fork starts with the state at commit ${Number(commitTs).toLocaleString("en")}. The original does not change.</p>
        <label>Name <input class="field" required disabled=${created.size > 0} pattern="[a-z0-9][a-z0-9._\\-]{0,62}" title="Lowercase letters, digits, dots, hyphens and underscores" value=${name} onInput=${(/** @type {any} */ event) => setName(event.currentTarget.value)} /></label>
        <fieldset><legend>Namespaces</legend>${writable.map(one => html`<label class="check"><input type="checkbox" checked=${chosen.includes(one)} disabled=${created.has(one)} onChange=${() => toggle(one)} />${printable(one)}</label>`)}</fieldset>
        <label class="check"><input type="checkbox" checked=${withoutEffects} onChange=${() => setWithoutEffects(!withoutEffects)} />Block new side effects of guarded tools</label>
        ${result}<${ActionError} error=${action.error} />
        <button class="button first" disabled=${action.isBusy || remaining.length === 0}>Create timeline</button></form>`;
}

/** @param {ForkProps} props */
export function ForkButton(props) {
    const [isOpen, setOpen] = useState(false);
    const plan = useRequest(isOpen ? "plan" : "", signal => loadPlan(props, signal));
    return (
        mayAct("WRITER", props.ns) &&
        html`<button class="button" onClick=${() => setOpen(true)}>Fork here</button>
            ${isOpen && html`<${Dialog} title="Fork a timeline at this step" onClose=${() => setOpen(false)}><${Loaded} response=${plan}>${(/** @type {any} */ data) => html`<${ForkForm} ns=${props.ns} plan=${data} />`}<//><//>`}`
    );
}
