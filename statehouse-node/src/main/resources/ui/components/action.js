/** Shared logic of the forms that change state. */
import { actorName, hasRole, setActorName } from "../actions.js";
import { printable } from "../json.js";
import { caller, personOf } from "../token.js";
import { html, useRef, useState } from "../vendor/preact.js";

/** After these errors, the request may or may not have been applied. */
const IN_DOUBT = /UNREACHABLE|OUTCOME_UNKNOWN|DEADLINE|^HTTP 5|INTERNAL|FAULT/;

/**
 * Runs one action at a time.
 *
 * @returns {{ run: (action: () => Promise<unknown>) => Promise<void>, isBusy: boolean, error: any, finished: number }}
 *     finished = how many have ended, with or without an error
 */
export function useAction() {
    const [state, setState] = useState({ isBusy: false, error: /** @type {any} */ (null), finished: 0 });
    const isRunning = useRef(false);
    const run = async (/** @type {() => Promise<unknown>} */ action) => {
        if (isRunning.current) {
            return;
        }
        isRunning.current = true;
        setState(before => ({ ...before, isBusy: true, error: null }));
        const error = await action().then(() => null, e => e);
        isRunning.current = false;
        setState(before => ({ isBusy: false, error, finished: before.finished + 1 }));
    };
    return { ...state, run };
}

/** @param {{ error: any, lostRace?: string }} props lostRace = the message if someone else acted first */
export function ActionError({ error, lostRace }) {
    if (!error) {
        return null;
    }
    const isInDoubt = IN_DOUBT.test(error.kind ?? "FAULT");
    return html`<p class="bad" role="alert">${isInDoubt ? `The outcome is unknown: ${printable(error.message)}. Check the state before you try again.` : lostRace || printable(error.message)}</p>`;
}

/**
 * A name that the node recorded. Of a session's events only scores qualify: a writer can put any name in the others.
 *
 * @param {{ name: string }} props
 */
export const Actor = ({ name }) =>
    html`<b>${printable(personOf(name) || name)}</b>${personOf(name) && html`${" "}<span class="chip plus" title="Signed in through the identity provider">verified</span>`}`;

/** Tells an approver whose grant is limited to other tools why there are no buttons. */
export const OtherTool = (/** @type {{ ns: string, tool: string }} */ { ns, tool }) =>
    hasRole("APPROVER", ns) && html`<p class="soft">Your approver role does not cover ${printable(tool)}.</p>`;

/** Asks for a name if there is no token to identify the caller. */
export const NameField = () =>
    caller.value?.asksForTokens === false &&
    html`<input class="field name" value=${actorName.value} placeholder="Your name" aria-label="Your name" maxlength="100" onInput=${(/** @type {any} */ event) => setActorName(event.currentTarget.value)} />`;

/**
 * Keeps every item that a polled list has had, in the order of first appearance. A card then never moves under the pointer, and one
 * that someone else resolved stays to show who did.
 *
 * @template T
 * @param {T[]} items
 * @param {(item: T) => string} keyOf
 * @param {number} [max] later items are left out
 * @returns {{ key: string, item: T, isListed: boolean }[]}
 */
export function useStableList(items, keyOf, max = Infinity) {
    const seen = useRef(/** @type {Map<string, T>} */ (new Map())).current;
    const listed = new Set(items.map(keyOf));
    items.forEach(item => (seen.size < max || seen.has(keyOf(item))) && seen.set(keyOf(item), item));
    return [...seen].map(([key, item]) => ({ key, item, isListed: listed.has(key) }));
}
