/** A tool's arguments as a table. */
import { brief, parseValue, printable, scalar } from "../json.js";
import { html, useMemo } from "../vendor/preact.js";

const DEPTH_MAX = 4;

/** Without quotes, these strings would look like another type or another string. */
const NEEDS_QUOTES = /^(true|false|null|-?\d[\d.]*(e[+-]?\d+)?|)$|^[\s"[{]|\s$|\\/i;

const plain = (/** @type {string} */ text) => (NEEDS_QUOTES.test(text) ? scalar(text) : text.replace(/[^\n]+/g, printable));

const shown = (/** @type {any} */ value) => (typeof value === "string" ? plain(value) : brief(value, Infinity));

const stepName = (/** @type {string | number} */ step) => (typeof step === "number" ? `#${step + 1}` : /[#›]/.test(step) ? scalar(step) : plain(step));

/**
 * Flattens a value, because nested tables do not fit a phone.
 *
 * @param {any} value
 * @param {(string | number)[]} path
 * @returns {{ path: (string | number)[], text: string }[]}
 */
function rowsOf(value, path) {
    const members = value instanceof Map || (Array.isArray(value) && value.some(item => item instanceof Map)) ? [...value.entries()] : [];
    return members.length === 0 || path.length === DEPTH_MAX ? [{ path, text: shown(value) }] : members.flatMap(([step, member]) => rowsOf(member, [...path, step]));
}

/** @param {{ text: string, changed?: unknown[] }} props text = JSON, which is shown in full; changed = the names to highlight */
export function Arguments({ text, changed = [] }) {
    const rows = useMemo(() => rowsOf(parseValue(text), []), [text]);
    if (text === "{}" || text === "null") {
        return html`<p class="faint">No arguments</p>`;
    }
    return html`<div class="arguments"><table aria-label="Arguments"><tbody>${rows.map(row => html`<tr>
        ${row.path.length > 0 && html`<th scope="row">${row.path.map(stepName).join(" › ")}</th>`}<td>${changed.includes(row.path[0]) ? html`<mark>${row.text}</mark>` : row.text}</td></tr>`)}</tbody></table></div>`;
}
