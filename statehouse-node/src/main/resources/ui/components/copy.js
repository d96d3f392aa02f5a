/** Copying to the clipboard. */
import { signal } from "../signal.js";
import { html, useEffect, useRef, useState } from "../vendor/preact.js";

/** Text that could not be copied because the clipboard is unavailable. */
const toCopy = signal("");

/**
 * Copies text. If the clipboard is unavailable, shows the text selected instead.
 *
 * @param {string} text
 * @returns {Promise<boolean>}
 */
export async function copy(text) {
    try {
        await navigator.clipboard.writeText(text);
        return true;
    } catch {
        toCopy.value = text;
        return false;
    }
}

/** @param {{ text: string, children?: any }} props */
export function CopyButton({ text, children = "Copy" }) {
    const [isDone, setDone] = useState(false);
    const run = async () => {
        setDone(await copy(text));
        setTimeout(() => setDone(false), 1_500);
    };
    return html`<button class="button" onClick=${run}>${isDone ? "Copied" : children}</button>`;
}

/**
 * A code block with a copy button.
 *
 * @param {{ text: string }} props
 */
export const CodeBlock = ({ text }) => html`<div class="box"><div class="tool"><${CopyButton} text=${text} /></div><pre>${text}</pre></div>`;

export function CopyFallback() {
    const input = useRef(/** @type {any} */ (null));
    useEffect(() => input.current?.select(), [toCopy.value]);
    if (!toCopy.value) {
        return null;
    }
    const close = () => {
        toCopy.value = "";
    };
    return html`<div class="banner" role="dialog" aria-label="Copy">
        <label class="grow">The clipboard is unavailable. Press Ctrl+C to copy.
            <input class="mono" readonly value=${toCopy.value} ref=${input} onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.key === "Escape" && close()} /></label>
        <button class="button" onClick=${close}>Close</button>
    </div>`;
}
