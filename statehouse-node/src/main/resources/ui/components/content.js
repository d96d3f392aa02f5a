/** Renders the parts of a message. Nothing in them becomes markup or a link, and only embedded images are displayed. */
import { printable, stringifyPlain } from "../json.js";
import { html, useMemo, useState } from "../vendor/preact.js";
import { Box } from "./value.js";

/** @typedef {import("../conversations/messages.js").Part} Part */

const SHOWN_CHARS = 2_000;

/** Raster formats only: an SVG is a document. */
const EMBEDDED_IMAGE = /^data:image\/(png|jpe?g|gif|webp|avif|bmp);base64,/i;

/** Keeps line breaks, tabs and ordinary typography, and escapes the characters that hide or reorder text. */
export const readable = (/** @type {string} */ text) => text.normalize().replace(/\r\n/g, "\n").replace(/\p{Zs}/gu, " ").replace(/[^\n\t]+/g, printable);

/** @param {{ text: string, kind?: string }} props */
export function Prose({ text, kind = "" }) {
    const [isExpanded, setExpanded] = useState(false);
    const isCut = !isExpanded && text.length > SHOWN_CHARS;
    const shown = useMemo(() => readable(isCut ? text.slice(0, SHOWN_CHARS).replace(/[\ud800-\udbff]$/, "") : text), [text, isCut]);
    return html`<p class=${`prose ${kind}`} dir="auto">${shown}${isCut && html`… <button class="link" onClick=${() => setExpanded(true)}>Show all ${text.length.toLocaleString("en")} characters</button>`}</p>`;
}

/** @param {{ value: unknown, name: string }} props */
export function Data({ value, name }) {
    const text = useMemo(() => stringifyPlain(value), [value]);
    return html`<${Box} text=${text} name=${name} />`;
}

/** @param {{ part: Part, showsCalls: boolean }} props */
function PartView({ part, showsCalls }) {
    switch (part.type) {
        case "text":
            return html`<${Prose} text=${part.text} />`;
        case "error":
            return html`<${Prose} text=${part.text} kind="bad" />`;
        case "reasoning":
            return html`<details><summary>Reasoning</summary><${Prose} text=${part.text} kind="soft" /></details>`;
        case "image":
            return EMBEDDED_IMAGE.test(part.url)
                ? html`<img src=${part.url} alt="Attachment" />`
                : html`<p class="soft prose">Image, not loaded: <span class="mono">${printable(part.url.slice(0, 300))}</span></p>`;
        case "call":
            return html`<p class="soft prose">Calls <span class="mono">${printable(part.name)}</span></p>${showsCalls && html`<${Data} value=${part.input} name="arguments" />`}`;
        case "result":
            return html`<${Parts} parts=${part.parts} />`;
        default:
            return html`${part.label && html`<p class="soft prose">${printable(part.label)}</p>`}${part.value !== undefined && html`<${Data} value=${part.value} name="value" />`}`;
    }
}

/** @param {{ parts: Part[], showsCalls?: boolean }} props showsCalls = whether to include the arguments of tool calls */
export const Parts = ({ parts, showsCalls = false }) => parts.map(part => html`<${PartView} part=${part} showsCalls=${showsCalls} />`);
