/** Virtualized lists and their controls. */
import { useKeys, useSize } from "../hooks.js";
import { route, setQuery } from "../router.js";
import { html, useLayoutEffect, useRef, useState } from "../vendor/preact.js";

/** Extra rows rendered at both ends, so that fast scrolling shows no gap. */
const SPARE = 8;

/**
 * @param {object} props
 * @param {number} props.count
 * @param {number} props.height the row height in pixels
 * @param {(index: number) => any} props.row
 * @param {number} [props.chosen] the row to scroll into view
 * @param {string} [props.label]
 * @param {string} [props.kind] a CSS class; "lines" makes the list focusable, because its rows are not
 * @param {() => void} [props.onEnd] called when the last row is almost visible
 * @param {boolean} [props.isAtEnd] keeps the list scrolled to the end as rows are added
 */
export function List({ count, height, row, chosen = -1, label, kind = "", onEnd, isAtEnd = false }) {
    const [ref, size] = useSize();
    const [top, setTop] = useState(0);
    const first = Math.max(0, Math.floor(top / height) - SPARE);
    const last = Math.min(count, Math.ceil((top + (size.height || 800)) / height) + SPARE);
    useLayoutEffect(() => {
        const element = ref.current;
        if (chosen >= 0 && (chosen * height < element.scrollTop || (chosen + 1) * height > element.scrollTop + element.clientHeight)) {
            element.scrollTop = chosen * height - element.clientHeight / 3;
        }
    }, [chosen, size.height > 0]);
    useLayoutEffect(() => {
        if (isAtEnd) {
            ref.current.scrollTop = count * height;
        }
    }, [count, isAtEnd]);
    useLayoutEffect(() => {
        if (onEnd && last >= count) {
            onEnd();
        }
    }, [last, count]);
    const rows = [];
    for (let index = first; index < last; index++) {
        rows.push(row(index));
    }
    return html`<div class=${`list ${kind}`} ref=${ref} role="list" aria-label=${label} tabindex=${kind === "lines" ? "0" : "-1"} onScroll=${(/** @type {any} */ event) => setTop(event.currentTarget.scrollTop)}>
        <div style=${{ height: `${count * height}px`, paddingTop: `${first * height}px` }}>${rows}</div>
    </div>`;
}

/**
 * Binds j and k to move the focus between rows, which must have `data-index`. Returns the current index.
 *
 * @param {string} name the noun for a row, for the keyboard help
 * @param {number} count
 */
export function useRows(name, count) {
    const [index, setIndex] = useState(-1);
    const step = (/** @type {number} */ by) => {
        const next = Math.min(count - 1, Math.max(0, index + by));
        setIndex(next);
        // The row may not be rendered yet.
        requestAnimationFrame(() => requestAnimationFrame(() => /** @type {any} */ (document.querySelector(`[data-index="${next}"]`))?.focus()));
    };
    useKeys({
        j: { description: `next ${name}`, run: () => step(1) },
        k: { description: `previous ${name}`, run: () => step(-1) },
    });
    return index;
}

/**
 * A prefix filter, stored in the URL.
 *
 * @param {{ names: string, onType: () => void }} props names = the plural noun for what is filtered
 */
export function Prefix({ names, onType }) {
    const input = useRef(/** @type {any} */ (null));
    const description = `filter ${names} by prefix`;
    useKeys({ f: { description, run: () => input.current.focus() } });
    return html`<input class="filter" ref=${input} value=${route.value.query.prefix ?? ""} placeholder="Prefix" aria-label=${description} onInput=${(/** @type {any} */ event) => (onType(), setQuery({ prefix: event.currentTarget.value }, false))} onKeyDown=${(/** @type {any} */ event) => (event.key === "Escape" || event.key === "Enter") && event.currentTarget.blur()} /><kbd>f</kbd>`;
}

/**
 * Paging buttons. The cursor is stored in the URL.
 *
 * @param {{ next: string | null | undefined }} props the cursor of the next page, if any
 */
export const Pages = ({ next }) =>
    (next || route.value.query.after) &&
    html`<div class="steps"><button class="button" disabled=${!route.value.query.after} onClick=${() => setQuery({ after: undefined })}>First</button><button class="button" disabled=${!next} onClick=${() => setQuery({ after: next ?? undefined })}>Next</button></div>`;
