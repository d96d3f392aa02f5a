/** A chart of tokens per model call and cumulative cost over a session. */
import { useSize } from "../hooks.js";
import { marks, since } from "../time.js";
import { html } from "../vendor/preact.js";

const HEIGHT = 58;
const BAR_PX = 6;
const TICKS = 7;

/** @typedef {{ ms: number, tokensIn: number, tokensOut: number, cost: number }} ModelCall */

/**
 * @param {{ calls: ModelCall[], start: number, end: number, chosen: number | undefined }} props chosen = the time of the selected event
 */
export function Chart({ calls, start, end, chosen }) {
    const [ref, { width }] = useSize();
    const length = Math.max(1, end - start);
    const x = (/** @type {number} */ ms) => ((ms - start) / length) * (width - BAR_PX);
    const most = Math.max(1, ...calls.map(call => call.tokensIn + call.tokensOut));
    const total = calls.reduce((sum, call) => sum + call.cost, 0) || 1;
    let paid = 0;
    let line = `M0 ${HEIGHT}`;
    for (const call of calls) {
        line += `H${x(call.ms)}`;
        paid += call.cost;
        line += `V${HEIGHT - (paid / total) * (HEIGHT - 12)}`;
    }
    const scale = (HEIGHT - 8) / most;
    return html`<div ref=${ref}><svg class="chart" width=${width} height="76" role="img" aria-label="Tokens per model call and cumulative cost">
        <path class="base" d=${`M0 ${HEIGHT + 0.5}H${width}`} />
        ${calls.map(call => html`<g><rect class="in" x=${x(call.ms)} y=${HEIGHT - call.tokensIn * scale} width=${BAR_PX} height=${call.tokensIn * scale} />
            <rect class="out" x=${x(call.ms)} y=${HEIGHT - (call.tokensIn + call.tokensOut) * scale} width=${BAR_PX} height=${call.tokensOut * scale} /></g>`)}
        ${calls.length > 0 && html`<path class="cost" d=${`${line}H${width}`} />`}
        ${chosen !== undefined && html`<path class="chosen" d=${`M${x(chosen)} 0V${HEIGHT}`} />`}
        ${width > 0 && marks(length, TICKS).map(ms => html`<text x=${Math.min(width - 24, x(start + ms)) + 2} y="71">${since(ms).replace(/\.0+$/, "")}</text>`)}
    </svg></div>`;
}
