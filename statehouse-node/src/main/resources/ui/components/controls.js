/** Small controls that several pages share. */
import { now, useCall } from "../hooks.js";
import { href, navigate, route } from "../router.js";
import { ago } from "../time.js";
import { html } from "../vendor/preact.js";

/** @param {{ d: string }} props */
export const Icon = ({ d }) => html`<svg viewBox="0 0 16 16" aria-hidden="true"><path d=${d} /></svg>`;

/**
 * The namespace selector, which lists the namespaces that the token can read.
 *
 * @param {{ value: string }} props
 */
export function Namespaces({ value }) {
    const response = useCall("namespaces", {});
    const known = [...new Set([value, ...(response.data?.namespaces ?? [])])].sort();
    const pick = (/** @type {any} */ event) => navigate(href(route.value.page, { ns: event.currentTarget.value }));
    return html`<label class="pick"><span class="faint">Namespace</span>
        <select value=${value} onChange=${pick}>${known.map(name => html`<option value=${name} selected=${name === value}>${name}</option>`)}</select></label>`;
}

/**
 * Shows a relative time in a single unit.
 *
 * @param {{ ms: number }} props
 */
export const Ago = ({ ms }) => html`<time datetime=${new Date(ms).toISOString()} title=${new Date(ms).toISOString()}>${ago(ms, now.value, true)}</time>`;
