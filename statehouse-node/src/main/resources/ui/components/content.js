/** Renders the parts of a message. Only a model's answers are formatted, and only embedded images are displayed. */
import { printable, stringifyPlain } from "../json.js";
import { readable } from "../printable.js";
import { html, useMemo, useState } from "../vendor/preact.js";
import { markdown } from "./markdown.js";
import { Box } from "./value.js";

/** @typedef {import("../conversations/messages.js").Part} Part */

const SHOWN_CHARS = 2_000;

/** Raster formats only: an SVG is a document. */
const EMBEDDED_IMAGE = /^data:image\/(png|jpe?g|gif|webp|avif|bmp);base64,/i;

/** @param {{ text: string, kind?: string, isMarkdown?: boolean, limit?: number }} props limit = the characters shown at first */
export function Prose({ text, kind = "", isMarkdown = false, limit = SHOWN_CHARS }) {
    const [isExpanded, setExpanded] = useState(false);
    const isCut = !isExpanded && text.length > limit;
    const shown = useMemo(() => {
        const start = isCut ? `${text.slice(0, limit).replace(/[\ud800-\udbff]$/, "")} … ` : text;
        return (isMarkdown && markdown(start)) || readable(start);
    }, [text, isCut, isMarkdown]);
    return html`<div class=${`prose ${isMarkdown ? "markdown" : ""} ${kind}`} dir="auto">${shown}${isCut && html`<button class="link" onClick=${() => setExpanded(true)}>Show all ${text.length.toLocaleString("en")} characters</button>`}</div>`;
}

/** @param {{ value: unknown, name: string }} props */
export function Data({ value, name }) {
    const text = useMemo(() => stringifyPlain(value), [value]);
    return html`<${Box} text=${text} name=${name} />`;
}

/** @param {{ part: Part, showsCalls: boolean, isMarkdown: boolean }} props */
function PartView({ part, showsCalls, isMarkdown }) {
    switch (part.type) {
        case "text":
            return html`<${Prose} text=${part.text} isMarkdown=${isMarkdown} />`;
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

/** @param {{ parts: Part[], showsCalls?: boolean, isMarkdown?: boolean }} props showsCalls = whether to include the arguments of tool calls */
export const Parts = ({ parts, showsCalls = false, isMarkdown = false }) => parts.map(part => html`<${PartView} ...${{ part, showsCalls, isMarkdown }} />`);
