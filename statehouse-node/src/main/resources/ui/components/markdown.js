/** Renders Markdown from the lexer's tokens. HTML stays text, images are not loaded, and a link shows where it leads. */
import { externalUrl } from "../links.js";
import { readable } from "../printable.js";
import { lexer } from "../vendor/marked.esm.js";
import { html } from "../vendor/preact.js";

/** Longer text stays plain, because lexing can take quadratic time. */
const CHARS_MAX = 20_000;
const DEPTH_MAX = 16;

/** @type {Record<string, string>} */
const ENTITIES = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'", "#39": "'", nbsp: " " };

const decoded = (/** @type {string} */ text) => text.replace(/&(amp|lt|gt|quot|apos|#39|nbsp);/g, (_, name) => ENTITIES[name]);

/** Returns the elements for a text, or null if it must be shown as it is. */
export function markdown(/** @type {string} */ text) {
    try {
        return text.length > CHARS_MAX ? null : lexer(text, { gfm: true }).map(token => render(token, 0));
    } catch {
        // Deep nesting overflows the lexer's stack.
        return null;
    }
}

/**
 * @param {any} token
 * @param {number} depth
 * @returns {unknown}
 */
function render(token, depth) {
    const inner = (parent = token) => parent.tokens.map((/** @type {any} */ child) => render(child, depth + 1));
    const row = (/** @type {any[]} */ cells) => html`<tr>${cells.map(cell => html`<${cell.header ? "th" : "td"} style=${{ textAlign: cell.align }}>${inner(cell)}<//>`)}</tr>`;
    switch (depth > DEPTH_MAX ? "" : token.type) {
        case "space":
            return null;
        case "paragraph":
            return html`<p dir="auto">${inner()}</p>`;
        case "heading":
            // A message must not add to the page's outline.
            return html`<p class="heading" dir="auto">${inner()}</p>`;
        case "strong":
        case "em":
        case "blockquote":
            return html`<${token.type}>${inner()}<//>`;
        case "del":
            // Models write a single tilde for "about".
            return token.raw.startsWith("~~") ? html`<del>${inner()}</del>` : ["~", inner(), "~"];
        case "br":
        case "hr":
            return html`<${token.type} />`;
        case "code":
            return html`<pre>${readable(token.text)}</pre>`;
        case "codespan":
            return html`<code>${readable(token.text)}</code>`;
        case "list":
            return html`<${token.ordered ? "ol" : "ul"} start=${token.ordered ? token.start : undefined}>${token.items.map((/** @type {any} */ item) => html`<li>${inner(item)}</li>`)}<//>`;
        case "checkbox":
            return token.checked ? "☑ " : "☐ ";
        case "table":
            return html`<div class="scroll" tabindex="0"><table><thead>${row(token.header)}</thead><tbody>${token.rows.map(row)}</tbody></table></div>`;
        case "link":
            return link(token, inner());
        case "image":
            return html`<span class="soft">Image, not loaded: ${readable(`${token.text} ${token.href.slice(0, 300)}`.trim())}</span>`;
        case "text":
        case "escape":
            return token.tokens ? inner() : readable(decoded(token.text));
        default:
            return depth === 0 ? html`<p>${readable(token.raw.trimEnd())}</p>` : readable(token.raw);
    }
}

/**
 * @param {any} token
 * @param {unknown} label
 */
function link({ href, text, raw }, label) {
    const url = externalUrl(decoded(href));
    if (!url || !text.trim()) {
        return readable(raw);
    }
    const destination = url.host || url.pathname;
    const isEvident = [url.href, destination].some(one => one === text || one === `${text}/`);
    return html`<a class="link" href=${url.href} target="_blank" rel="noopener noreferrer">${label}</a>${!isEvident && html` <span class="soft">(${destination})</span>`}`;
}
