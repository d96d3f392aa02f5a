/** Renders values and diffs line by line. */
import { rows, unchanged } from "../diff.js";
import { brief, parseValue, printable } from "../json.js";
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
    return html`<div class=${`line ${state}`} role="listitem"><i role=${state === "same" ? undefined : "img"} aria-label=${state === "same" ? undefined : state}>${SIGNS[state]}</i><code>${"  ".repeat(depth)}${label}${inner}${end}</code></div>`;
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

/**
 * Saves JSON as a download, and returns the file's name.
 *
 * @param {string} text
 * @param {string} name
 */
export function saveJson(text, name) {
    const address = URL.createObjectURL(new Blob([text], { type: "application/json" }));
    const download = `${name.replace(/[^\w.-]+/g, "-").replace(/^\.+/, "").slice(0, 80) || "value"}.json`;
    Object.assign(document.createElement("a"), { href: address, download }).click();
    setTimeout(() => URL.revokeObjectURL(address), 60_000);
    return download;
}

/** A value up to this length is shown on one line. */
const ONE_LINE_CHARS = 80;

/** @param {string} text */
function formatted(text) {
    const value = parseValue(text);
    return text.length <= ONE_LINE_CHARS
        ? brief(value, Infinity)
        : rows(unchanged(value), false, Infinity).map(line => `${"  ".repeat(line.depth)}${line.label}${line.text}${line.end ?? ""}`).join("\n");
}

/**
 * Renders a value, such as a tool's input, in a box.
 *
 * @param {{ text: string | undefined, name: string, isWhole?: boolean, isUnlimited?: boolean }} props
 *     isWhole = do not truncate a large value, isUnlimited = grow instead of scrolling
 */
export function Box({ text = "null", name, isWhole = false, isUnlimited = false }) {
    const isLarge = !isShownWhole(text);
    const shown = useMemo(() => (isLarge && !isWhole ? `${printable(text.slice(0, 2_000))} …` : formatted(text)), [text, isWhole]);
    if (text === "null") {
        return html`<p class="faint">None</p>`;
    }
    return html`<div class=${`box ${isUnlimited ? "unlimited" : ""}`}><div class="tool">${isLarge ? html`<button class="button" onClick=${() => saveJson(text, name)}>Download</button>` : html`<${CopyButton} text=${text} />`}</div><pre>${shown}</pre></div>`;
}
