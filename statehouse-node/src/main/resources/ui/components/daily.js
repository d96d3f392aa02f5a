/** A chart with a value per day: stacked bars, or lines. */
import { useSize } from "../hooks.js";
import { printable } from "../json.js";
import { prefersDark, theme } from "../preferences.js";
import { stacked } from "../review/series.js";
import { html, useEffect, useState } from "../vendor/preact.js";
import uPlot from "../vendor/uPlot.esm.js";

/**
 * @typedef {object} Props
 * @property {string} title
 * @property {string[]} days
 * @property {import("../review/series.js").Series[]} series
 * @property {(value: number) => string} format
 * @property {boolean} [isLines]
 * @property {boolean} [hasFractions]
 */

const HEIGHT = 160;
const CHARACTER_PX = 6.5;
const WHOLE_STEPS = Array.from({ length: 16 }, (_, power) => [1, 2, 5].map(step => step * 10 ** power)).flat();

const shortDay = (/** @type {string | undefined} */ day) => (day ? new Date(day).toLocaleDateString("en", { month: "short", day: "numeric", timeZone: "UTC" }) : "");

/** @param {{ color: string }} props */
export const Swatch = ({ color }) => html`<i class="sample" style=${{ background: `var(${color})` }} />`;

/**
 * @param {HTMLElement} parent
 * @param {Props} props
 * @param {(index: number | null) => void} onPoint
 */
function draw(parent, { days, series, format, isLines, hasFractions }, onPoint) {
    // A canvas understands neither variables nor light-dark().
    const resolve = (/** @type {string} */ color) => {
        Object.assign(parent.style, { colorScheme: theme.peek() || "light dark", color: `var(${color})` });
        return getComputedStyle(parent).color;
    };
    const axis = { stroke: resolve("--soft"), font: `11px ${getComputedStyle(parent).fontFamily}`, ticks: { show: false } };
    const style = (/** @type {string} */ color) =>
        isLines ? { stroke: color, width: 2, points: { show: true, size: 5, fill: color } } : { fill: color, width: 0, points: { show: false }, paths: uPlot.paths.bars({ size: [0.7, 48] }) };
    const labels = (/** @type {(value: number) => string} */ text) => (/** @type {uPlot} */ _, /** @type {number[]} */ ticks) => ticks.map(tick => text(tick));
    const options = {
        width: parent.clientWidth,
        height: HEIGHT,
        padding: [10, 14, 0, 0],
        legend: { show: false },
        cursor: { y: false, points: { show: false }, drag: { x: false } },
        scales: { x: { time: false, range: () => [-0.5, days.length - 0.5] }, y: { range: (/** @type {any[]} */ ...[, , max]) => [0, max * 1.1 || 1] } },
        axes: [
            { ...axis, size: 24, grid: { show: false }, incrs: [1, 2, 3, 7, 14, 28, 56, 112], values: labels(index => shortDay(days[index])) },
            {
                ...axis,
                ...(!hasFractions && { incrs: WHOLE_STEPS }),
                grid: { stroke: resolve("--line"), width: 1 },
                space: 24,
                values: labels(format),
                size: (/** @type {uPlot} */ _, /** @type {string[] | null} */ texts) => 10 + CHARACTER_PX * Math.max(2, ...(texts ?? []).map(text => text.length)),
            },
        ],
        // The tallest bar of a stack is drawn first, and the others cover it.
        series: [{}, ...series.toReversed().map(({ color }) => style(resolve(color)))],
        hooks: { setCursor: [(/** @type {uPlot} */ chart) => onPoint(chart.cursor.idx)] },
    };
    const rows = series.map(({ values }) => values);
    return new uPlot(options, [days.map((_, index) => index), ...(isLines ? rows : stacked(rows)).toReversed()], parent);
}

/** @param {Props} props */
export function DailyChart(props) {
    const { title, days, series, format, isLines } = props;
    const [ref, { width }] = useSize();
    const [index, setIndex] = useState(/** @type {number | null} */ (null));
    useEffect(() => {
        const chart = width > 0 && series.length > 0 ? draw(ref.current, props, setIndex) : null;
        return () => chart?.destroy();
    }, [JSON.stringify([days, series]), width, theme.value, prefersDark.value]);
    return html`<section class="card daily"><header class="form"><h2 class="grow">${title}</h2>${isLines && series.map(({ name, color }) => html`<span class="soft"><${Swatch} color=${color} />${name}</span>`)}</header>
        <div class="plot" ref=${ref} role="img" aria-label=${`${title}. The table “By day” has the numbers.`} />
        ${index !== null && html`<div class=${`card tip ${index < days.length / 2 ? "at-end" : ""}`}><b>${shortDay(days[index])}</b>
            ${series.map(({ name, color, values }) => html`<p class="pick"><span class="cut grow"><${Swatch} color=${color} />${printable(name)}</span>${typeof values[index] === "number" ? format(values[index]) : "–"}</p>`)}</div>`}</section>`;
}
