/** The time bar: a histogram of an agent's commits, with handles for the selected commit and the one it is compared with. */
import { read } from "../api.js";
import { now, useActivity, useCall, useKeys, useSize } from "../hooks.js";
import { zone } from "../preferences.js";
import { route, setQuery } from "../router.js";
import { ago, dateTime, ticks, windowFor } from "../time.js";
import { html, useRef, useState } from "../vendor/preact.js";
import { Icon } from "./controls.js";

const SPANS_MAX = 400;
const BAR_PX = 5;
const TICK_PX = 96;
const TOP = 12;
const BASE = 54;
const HOUR = 3_600_000;
const WINDOWS = { hour: HOUR, day: 24 * HOUR, week: 7 * 24 * HOUR };

/** The minimum interval between requests during a drag. */
const DRAG_REQUEST_MS = 250;

/** The shortest range drawn for several commits; a single commit gets SINGLE_COMMIT_MS. */
const WHOLE_MIN_MS = 1_000;
const SINGLE_COMMIT_MS = 10_000;

/** The shortest range when zooming. */
const SHORTEST_MS = 20;

/** @typedef {{ start: number, end: number }} Span */

/** @param {string} text */
function windowOf(text) {
    const [start, end] = text.split("-").map(Number);
    return end > start ? { start, end } : null;
}

/**
 * Returns the selected time range, or null for the whole history.
 *
 * @param {string} chosen
 * @param {number | undefined} atMs the time of the selected commit
 * @returns {Span | null}
 */
function wanted(chosen, atMs) {
    const length = WINDOWS[/** @type {keyof typeof WINDOWS} */ (chosen)];
    return length ? windowFor(length, SPANS_MAX, now.value, atMs) : windowOf(chosen);
}

/**
 * Returns an ActivitySpan with the agent's first and last commit within the bounds, or null.
 *
 * @param {string} namespace
 * @param {string} agentId
 * @param {object} bounds the start or end of a GetActivityRequest
 */
export async function commitsWithin(namespace, agentId, bounds) {
    const { spans } = await read("activity", { namespace, agentId, ...bounds });
    return spans[0] ?? null;
}

/**
 * Returns the time of a commit; undefined while loading and for a future commit.
 *
 * @param {string} namespace
 * @param {string} agentId
 * @param {number | undefined} commitTs
 * @returns {number | undefined}
 */
export function useTimeOf(namespace, agentId, commitTs) {
    const point = { commitTs: String(commitTs) };
    const response = useCall("activity", commitTs ? { namespace, agentId, start: point, end: point } : null);
    return response.isCurrent && Number(commitTs) <= Number(response.data.readTs) ? Number(response.data.startTimeMs) : undefined;
}

/**
 * @typedef {object} TimeBarProps
 * @property {string} ns
 * @property {string} agent
 * @property {number | undefined} at undefined for the present
 * @property {number | undefined} from
 * @property {number} newest the latest known commit; the histogram is reloaded when it changes
 * @property {(preview: { at?: number, from?: number } | null) => void} onDrag
 */

/** @param {TimeBarProps} props */
export function TimeBar({ ns, agent, at, from, newest, onDrag }) {
    const [ref, { width }] = useSize();
    const chosen = route.value.query.span ?? "all";
    const atMs = useTimeOf(ns, agent, at);
    const fromMs = useTimeOf(ns, agent, from);
    // Keep the current range until the time of the newly selected commit is known.
    const middle = useRef(atMs);
    middle.current = atMs ?? (at && middle.current);
    const part = wanted(chosen, middle.current);
    const spans = Math.min(SPANS_MAX, Math.max(20, Math.floor(width / BAR_PX)));
    const bounds = part && { start: { wallTimeMs: String(Math.round(part.start)) }, end: { wallTimeMs: String(Math.round(part.end)) } };
    const request = { namespace: ns, agentId: agent, spans, ...bounds };
    const response = useActivity(width > 0 ? request : null, newest);
    const isPast = at !== undefined;
    // The first step returns to the present and keeps the comparison; the second clears it.
    const back = () => setQuery({ at: undefined, from: isPast ? from : undefined });
    const compare = () => setQuery({ from: at ?? (newest || undefined) });
    const step = async (/** @type {number} */ by) => {
        // Commit numbers start at 1.
        const here = at ?? Number((await commitsWithin(ns, agent, {}))?.lastCommitTs ?? 1);
        const bounds = by < 0 ? { end: { commitTs: String(here - 1) } } : { start: { commitTs: String(here + 1) } };
        const next = await commitsWithin(ns, agent, bounds);
        if (next) {
            setQuery({ at: by < 0 ? next.lastCommitTs : next.firstCommitTs });
        }
    };
    useKeys({
        ArrowLeft: { description: "previous commit of the agent", run: () => step(-1) },
        ArrowRight: { description: "next commit of the agent", run: () => step(1) },
        m: { description: "compare with this commit", run: compare },
        n: { description: "back to now", run: back },
    });
    const titles = { hour: "Hour", day: "Day", week: "Week", all: "All" };
    return html`<section class=${`card time ${isPast ? "past" : ""}`} aria-label="Time">
        <div class="row">
            <span class="step"><button aria-label="Previous commit" onClick=${() => step(-1)}>‹</button><button aria-label="Next commit" disabled=${!isPast} onClick=${() => step(1)}>›</button></span>
            <span class="moment number" aria-live="polite">${isPast ? (atMs ? dateTime(atMs, zone.value, now.value) : "") : "Now"}</span>
            <span class="soft cut">${atMs ? `${ago(atMs, now.value)}, ` : ""}${isPast ? html`commit <span class="number">${at.toLocaleString("en")}</span>` : "drag the bar to view the past, or search for a time such as 14:30"}${from !== undefined && html`, compared with <span class="number">${from.toLocaleString("en")}</span>`}</span>
            <span class="grow" />
            <span class="segments" role="group" aria-label="Time range">${Object.entries(titles).map(([name, title]) => html`<button aria-pressed=${chosen === name} onClick=${() => setQuery({ span: name === "all" ? undefined : name }, false)}>${title}</button>`)}</span>
            <button class="button" onClick=${compare}>Compare with this</button>
            <button class="button" disabled=${!isPast && from === undefined} onClick=${back}><${Icon} d="M4 4l4 4-4 4M12 3.5v9" />Back to now</button>
        </div>
        <div ref=${ref} class="rail-box" aria-busy=${response.isStale}>${response.problem && !response.data && html`<span class="faint">Cannot load the commit history: ${response.problem.message}</span>`}${width > 0 && response.data && html`<${Drawing} ...${{ ns, agent, width, at, from, atMs, fromMs, onDrag }} data=${response.data} isAll=${!part} spans=${spans} />`}</div>
    </section>`;
}

/**
 * Returns the drawn time range and the conversions between times and x positions.
 *
 * @param {any} data a GetActivityResponse
 * @param {boolean} isAll
 * @param {number} width
 */
function scale(data, isAll, width) {
    const from = Number(data.startTimeMs);
    const to = Math.max(Number(data.endTimeMs), from);
    const floor = Number(data.floorTs) > 0 ? Number(data.floorTimeMs) : 0;
    // The whole-history view leaves room on the left for erased history.
    const start = isAll && floor ? from - (to - from) * 0.08 : from;
    const end = isAll ? Math.max(to + (to - start) * 0.01, start + (to === from ? SINGLE_COMMIT_MS : WHOLE_MIN_MS)) : Math.max(to, from + SHORTEST_MS);
    const x = (/** @type {number} */ ms) => ((ms - start) / (end - start)) * width;
    const ms = (/** @type {number} */ at) => start + (at / width) * (end - start);
    return { start, end, from, to, floor, x, ms };
}

/**
 * Returns the agent's last commit at or before a time.
 *
 * @param {any[]} spans
 * @param {number} ms
 */
function commitAt(spans, ms) {
    const past = spans.filter(span => Number(span.firstTimeMs) <= ms);
    const span = past.at(-1) ?? spans[0];
    const isWhole = !span || Number(span.lastTimeMs) <= ms;
    return span && Number(isWhole ? span.lastCommitTs : span.firstCommitTs);
}

/** @param {any} props */
function Drawing({ ns, agent, data, width, spans, isAll, at, from, atMs, fromMs, onDrag }) {
    const svg = useRef(/** @type {any} */ (null));
    const asked = useRef(0);
    const [drag, setDrag] = useState(/** @type {{ name: "at" | "from", ms: number } | null} */ (null));
    const { start, end, from: first, to, floor, x, ms } = scale(data, isAll, width);
    const most = Math.max(1, ...data.spans.map((/** @type {any} */ span) => Number(span.commits)));
    const barWidth = (x(to) - x(first)) / spans;
    const isSparse = data.spans.length < width / 10;
    const thinnest = isSparse ? 3 : 1.4;
    // A sparse bar is drawn at its exact time, where the handle will be.
    const left = (/** @type {any} */ span) => (isSparse ? x((Number(span.firstTimeMs) + Number(span.lastTimeMs)) / 2) - thinnest / 2 : x(first) + span.index * barWidth);
    const placeOf = { at: drag?.name === "at" ? drag.ms : atMs, from: drag?.name === "from" ? drag.ms : fromMs };
    const isIn = (/** @type {any} */ span) => from !== undefined && Number(span.lastCommitTs) > from && Number(span.firstCommitTs) <= (at ?? Infinity);

    const timeOf = (/** @type {PointerEvent | WheelEvent} */ event) => ms(Math.min(width, Math.max(0, event.clientX - svg.current.getBoundingClientRect().left)));
    /**
     * @param {PointerEvent} event
     * @param {"at" | "from"} name
     */
    const move = (event, name) => {
        const time = timeOf(event);
        setDrag({ name, ms: time });
        if (event.timeStamp - asked.current > DRAG_REQUEST_MS) {
            asked.current = event.timeStamp;
            onDrag({ [name]: commitAt(data.spans, time) });
        }
    };
    const down = (/** @type {PointerEvent} */ event) => {
        svg.current.setPointerCapture(event.pointerId);
        move(event, event.shiftKey ? "from" : "at");
    };
    const up = async (/** @type {PointerEvent} */ event) => {
        if (drag) {
            const time = timeOf(event);
            const isAfterBar = data.spans.some((/** @type {any} */ span) => Number(span.firstTimeMs) <= time);
            setDrag(null);
            // Left of the first bar of a zoomed range, select the last commit before the range.
            const before = isAll || isAfterBar ? null : await commitsWithin(ns, agent, { end: { wallTimeMs: String(Math.round(time)) } }).catch(() => null);
            const commit = before?.lastCommitTs ?? commitAt(data.spans, time);
            onDrag(null);
            if (commit) {
                setQuery({ [drag.name]: commit });
            }
        }
    };
    const zoom = (/** @type {WheelEvent} */ event) => {
        event.preventDefault();
        const middle = timeOf(event);
        const by = event.deltaY > 0 ? 1.25 : 0.8;
        const length = Math.max(SHORTEST_MS, (end - start) * by);
        const left = Math.round(middle - ((middle - start) / (end - start)) * length);
        setQuery({ span: `${left}-${Math.round(left + length)}` }, false);
    };
    return html`<svg class="rail" ref=${svg} width=${width} height="72" role="slider" tabindex="0" aria-label="Point in history" aria-valuemin=${data.floorTs} aria-valuemax=${data.readTs} aria-valuenow=${at ?? data.readTs} aria-valuetext=${at === undefined ? "now" : `commit ${at}`}
        onPointerDown=${down} onPointerMove=${(/** @type {PointerEvent} */ event) => drag && move(event, drag.name)} onPointerUp=${up} onPointerCancel=${() => (setDrag(null), onDrag(null))} onWheel=${zoom}>
        <defs><pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path d="M0 0v6" /></pattern></defs>
        ${floor > start && html`<rect class="gone" x="0" y=${TOP} width=${Math.min(width, x(floor))} height=${BASE - TOP} /><text x="0" y="69">erased before ${Number(data.floorTs).toLocaleString("en")}</text>`}
        ${placeOf.from !== undefined && html`<${Between} left=${x(placeOf.from)} right=${placeOf.at === undefined ? width : x(placeOf.at)} />`}
        ${data.spans.map((/** @type {any} */ span) => {
            const height = Math.max(1.5, (Number(span.commits) / most) * (BASE - TOP - 2));
            return html`<rect key=${span.index} class=${isIn(span) ? "bar in" : "bar"} x=${left(span)} y=${BASE - height} width=${Math.max(thinnest, barWidth - 1.4)} height=${height} rx=".8" />`;
        })}
        <path class="base" d=${`M0 ${BASE + 0.5}H${width}`} />
        ${ticks(start, end, Math.max(2, Math.floor(width / TICK_PX)), zone.value)
            .filter(tick => x(tick.ms) > (floor > start ? Math.max(140, x(floor)) : 20) && x(tick.ms) < width - 20)
            .map(tick => html`<text x=${x(tick.ms)} y="69" text-anchor="middle">${tick.text}</text>`)}
        ${placeOf.from !== undefined && html`<${Handle} x=${x(placeOf.from)} width=${width} kind="from" text=${drag?.name === "from" ? commitAt(data.spans, drag.ms) : from} />`}
        ${placeOf.at !== undefined && html`<${Handle} x=${x(placeOf.at)} width=${width} kind="at" text=${drag?.name === "at" ? commitAt(data.spans, drag.ms) : at} />`}
    </svg>`;
}

/** @param {{ left: number, right: number }} props */
const Between = ({ left, right }) =>
    html`<rect class="between" x=${Math.min(left, right)} y=${TOP - 2} width=${Math.abs(right - left)} height=${BASE - TOP + 2} />`;

/** @param {{ x: number, width: number, kind: string, text: number | undefined }} props */
function Handle({ x, width, kind, text }) {
    const shown = text?.toLocaleString("en") ?? "";
    const size = Math.max(34, shown.length * 6.6 + 12);
    const left = Math.min(width - size, Math.max(0, x - size / 2));
    return html`<g class=${`handle ${kind}`}>
        <path d=${`M${x} ${TOP - 2}V${BASE + 2}`} />${kind === "at" && html`<circle cx=${x} cy=${BASE + 1} r="4.5" />`}
        <rect x=${left} y="-4" width=${size} height="15" rx="3" /><text x=${left + size / 2} y="7" text-anchor="middle">${shown}</text>
    </g>`;
}
