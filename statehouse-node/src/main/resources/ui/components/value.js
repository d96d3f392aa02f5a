/** Renders values and diffs line by line. */
import { rows, unchanged } from "../diff.js";
import { parseValue, printable } from "../json.js";
import { html, useMemo } from "../vendor/preact.js";
import { CopyButton } from "./copy.js";
import { List } from "./list.js";

/** A larger value is truncated in a box. */
const SHOWN_CHARS = 16 << 10;

/**
 * Whether a box shows the text without truncation.
 *
 * @param {string} text
 */
export const isShownWhole = text => text.length <= SHOWN_CHARS;

/** Splits unformatted text into lines without breaking a surrogate pair. */
const LINE = /[^]{1,120}/gu;
const LINE_PX = 20;
const SIGNS = { same: "", fold: "⋯", added: "+", removed: "−", replaced: "~" };

/** @param {{ row: import("../diff.js").Row }} props */
function Line({ row }) {
    const { state, depth, label, text, was, end = "" } = row;
    const inner = was === undefined ? text : html`<s>${was}</s> <ins>${text}</ins>`;
    return html`<div class=${`line ${state}`} role="listitem"><i aria-label=${state === "same" ? undefined : state}>${SIGNS[state]}</i><code>${"  ".repeat(depth)}${label}${inner}${end}</code></div>`;
}

/**
 * Renders a diff tree.
 *
 * @param {{ mark: import("../diff.js").Mark, isFolded?: boolean }} props
 */
export function Lines({ mark, isFolded = false }) {
    const lines = useMemo(() => rows(mark, isFolded), [mark, isFolded]);
    return html`<${List} kind="lines" label="Value" count=${lines.length} height=${LINE_PX} row=${(/** @type {number} */ index) => html`<${Line} key=${index} row=${lines[index]} />`} />`;
}

/**
 * Renders a JSON value.
 *
 * @param {{ text: string }} props
 */
export function Value({ text }) {
    const mark = useMemo(() => unchanged(parseValue(text)), [text]);
    return html`<${Lines} mark=${mark} />`;
}

/**
 * Renders the start of a value, which need not be valid JSON.
 *
 * @param {{ text: string }} props
 */
export function ValueStart({ text }) {
    const lines = useMemo(() => text.match(LINE) ?? [], [text]);
    return html`<${List} kind="lines" label="Start of the value" count=${lines.length} height=${LINE_PX} row=${(/** @type {number} */ index) => html`<div class="line" role="listitem" key=${index}><i /><code>${printable(lines[index])}</code></div>`} />`;
}

/** @param {{ text: string, name: string }} props */
export function Download({ text, name }) {
    const save = () => {
        const address = URL.createObjectURL(new Blob([text], { type: "application/json" }));
        const link = Object.assign(document.createElement("a"), {
            href: address,
            download: `${name.replace(/[^\w.-]+/g, "-").slice(0, 80) || "value"}.json`,
        });
        link.click();
        setTimeout(() => URL.revokeObjectURL(address), 60_000);
    };
    return html`<button class="button" onClick=${save}>Download</button>`;
}

/**
 * Renders a small value, such as a tool's input, in a box.
 *
 * @param {{ text: string | undefined, name: string }} props
 */
export function Box({ text, name }) {
    if (text === undefined || text === "null") {
        return html`<p class="faint">None</p>`;
    }
    const isLarge = !isShownWhole(text);
    const lines = isLarge ? [] : rows(unchanged(parseValue(text)), false, SHOWN_CHARS);
    return html`<div class="box"><div class="tool">${isLarge ? html`<${Download} text=${text} name=${name} />` : html`<${CopyButton} text=${text} />`}</div><pre>${isLarge ? `${printable(text.slice(0, 2_000))} …` : lines.map(line => `${"  ".repeat(line.depth)}${line.label}${line.text}${line.end ?? ""}\n`)}</pre></div>`;
}
