/** Small controls that several pages share. */
import { now, useCall } from "../hooks.js";
import { printable } from "../json.js";
import { splitName } from "../names.js";
import { href, navigate, route } from "../router.js";
import { ago } from "../time.js";
import { html, useEffect, useRef } from "../vendor/preact.js";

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

/** @param {{ title: string, onClose: () => void, children: any }} props */
export function Dialog({ title, onClose, children }) {
    const dialog = useRef(/** @type {any} */ (null));
    useEffect(() => dialog.current.showModal(), []);
    return html`<dialog ref=${dialog} onClose=${onClose} aria-label=${title}>
        <header><h2 class="grow">${title}</h2><button class="button" onClick=${() => dialog.current.close()}>Close</button></header>${children}</dialog>`;
}

/**
 * A name on one line. If it does not fit, the part that it shares with its neighbors is shortened instead of its end.
 *
 * @param {{ name: string, neighbors?: (string | undefined)[] }} props
 */
export function Name({ name, neighbors = [] }) {
    const [start, end] = splitName(printable(name), neighbors.map(other => printable(other ?? "")));
    return start ? html`<span class="mono split" title=${start + end}><span class="cut">${start}</span><span class="cut">${end}</span></span>` : html`<span class="mono cut">${end}</span>`;
}

/** @param {{ label: string, value?: string, options: string[][], onChange: (id: string) => void }} props options = ids and titles */
export const Select = ({ label, value = "", options, onChange }) => html`<label class="labeled"><span>${label}</span>
    <select class="field" value=${value} onChange=${(/** @type {any} */ event) => onChange(event.currentTarget.value)}>${options.map(([id, title]) => html`<option value=${id} selected=${id === value}>${title}</option>`)}</select></label>`;
