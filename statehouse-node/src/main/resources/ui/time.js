/** Formats and parses times, durations and amounts. */

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** @typedef {"UTC" | "local"} Zone */

/** @type {Map<string, Intl.DateTimeFormat>} */
const FORMATS = new Map();

/**
 * @param {number} ms
 * @param {Zone} zone
 * @param {Intl.DateTimeFormatOptions} options
 */
function parts(ms, zone, options) {
    const key = zone + JSON.stringify(options);
    let format = FORMATS.get(key);
    if (!format) {
        format = new Intl.DateTimeFormat("en-GB", { ...options, ...(zone === "UTC" && { timeZone: "UTC" }) });
        FORMATS.set(key, format);
    }
    return Object.fromEntries(format.formatToParts(ms).map(part => [part.type, part.value]));
}

/**
 * Returns the abbreviation of the time zone.
 *
 * @param {Zone} zone
 * @param {number} ms
 */
export const zoneName = (zone, ms) => (zone === "UTC" ? "UTC" : parts(ms, zone, { timeZoneName: "short" }).timeZoneName);

/** @type {Intl.DateTimeFormatOptions} */
const CLOCK = { hour: "2-digit", minute: "2-digit", second: "2-digit", fractionalSecondDigits: 3 };

/**
 * Formats a time of day, such as 14:03:22.418.
 *
 * @param {number} ms
 * @param {Zone} zone
 * @param {boolean} [isExact] whether to include milliseconds
 */
export function clock(ms, zone, isExact = true) {
    const { hour, minute, second, fractionalSecond } = parts(ms, zone, CLOCK);
    return `${hour}:${minute}:${second}${isExact ? `.${fractionalSecond}` : ""}`;
}

/**
 * Formats a date, such as 2026-12-17.
 *
 * @param {number} ms
 * @param {Zone} zone
 */
export function date(ms, zone) {
    const { year, month, day } = parts(ms, zone, { year: "numeric", month: "2-digit", day: "2-digit" });
    return `${year}-${month}-${day}`;
}

/**
 * Formats a time with its weekday if it is within the last six days, and otherwise with its date.
 *
 * @param {number} ms
 * @param {Zone} zone
 * @param {number} now
 */
export function dateTime(ms, zone, now) {
    const isNear = now - ms < 6 * DAY && ms <= now + DAY;
    const day = isNear ? parts(ms, zone, { weekday: "long" }).weekday : date(ms, zone);
    return `${day} ${clock(ms, zone)} ${zoneName(zone, ms)}`;
}

/**
 * Formats a time for a list, with the date unless it is today.
 *
 * @param {number} ms
 * @param {Zone} zone
 * @param {number} now
 */
export const stamp = (ms, zone, now) =>
    date(ms, zone) === date(now, zone) ? clock(ms, zone) : `${date(ms, zone).slice(5)} ${clock(ms, zone, false)}`;

const UNITS = /** @type {const} */ ([
    [DAY, "d"],
    [HOUR, "h"],
    [MINUTE, "min"],
    [SECOND, "s"],
]);

/**
 * Formats a duration in its two largest units: "2 h 14 min", "41 s", "178 ms".
 *
 * @param {number} ms
 */
export function duration(ms) {
    const length = Math.max(0, Math.round(ms));
    if (length < SECOND) {
        return `${length} ms`;
    }
    if (length < 10 * SECOND) {
        return `${(length / SECOND).toFixed(1)} s`;
    }
    const first = UNITS.findIndex(([unit]) => length >= unit);
    const [unit, name] = UNITS[first];
    const rest = Math.floor((length % unit) / (UNITS[first + 1]?.[0] ?? Infinity));
    const whole = `${Math.floor(length / unit)} ${name}`;
    return rest > 0 ? `${whole} ${rest} ${UNITS[first + 1][1]}` : whole;
}

/**
 * Formats the total number of commits, prefixed with ~ if it is an estimate.
 *
 * @param {any[]} spans ActivitySpan messages
 */
export function commitsOf(spans) {
    const total = spans.reduce((sum, span) => sum + Number(span.commits), 0);
    return `${spans.some(span => span.isEstimate) ? "~" : ""}${plural(total, "commit")}`;
}

/**
 * Formats a count with its noun, such as "1 session" or "2 sessions".
 *
 * @param {number} number
 * @param {string} thing
 * @param {boolean} [hasMore]
 */
export const plural = (number, thing, hasMore = false) =>
    `${number.toLocaleString("en")}${hasMore ? "+" : ""} ${thing}${number === 1 && !hasMore ? "" : "s"}`;

/**
 * Adds thousands separators to an exact number without rounding it.
 *
 * @param {{ toString(): string }} number
 */
export const digits = number => String(number).replace(/^-?\d+/, whole => whole.replace(/\B(?=(\d{3})+$)/g, ","));

const BYTES = /** @type {const} */ ([
    [2 ** 30, "GiB"],
    [2 ** 20, "MiB"],
    [2 ** 10, "KiB"],
]);

/**
 * Formats a size, such as 1.0 MiB.
 *
 * @param {number} number
 */
export function bytes(number) {
    const [unit, name] = BYTES.find(([size]) => number >= size) ?? [1, "bytes"];
    return `${unit === 1 ? number : (number / unit).toFixed(1)} ${name}`;
}

const WEEKDAYS = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
const MOMENT = /^(?:(\d{4}-\d\d-\d\d)|([a-z]{3,}))?(?:(?:^|[ T]+)(\d{1,2}:\d\d(?::\d\d(?:\.\d{1,3})?)?))?(?: ?([a-z]\S*))?$/i;

/**
 * Parses a time such as 2026-12-17 14:03, Thursday 14:03:22.418 CET or 14:03. Without a date, returns the latest occurrence.
 *
 * @param {string} text
 * @param {Zone} chosen the default time zone
 * @param {number} now
 * @returns {number | undefined} undefined if the text is not a time
 */
export function parseTime(text, chosen, now) {
    const [, day, name, time, own = ""] = MOMENT.exec(text.trim()) ?? [];
    const weekday = name ? WEEKDAYS.findIndex(one => one.startsWith(name.toLowerCase())) : -1;
    if (!(day || name || time) || (name && weekday < 0)) {
        return undefined;
    }
    const zone = /^(UTC|GMT|Z)$/i.test(own) ? "UTC" : own ? "local" : chosen;
    const at = (/** @type {string} */ on) => Date.parse(`${on}T${time?.indexOf(":") === 1 ? "0" : ""}${time ?? "00:00"}${zone === "UTC" ? "Z" : ""}`);
    // A zone other than UTC is accepted only if it is the local zone's abbreviation at that time.
    const known = (/** @type {number} */ ms) => (ms && (!own || zone === "UTC" || zoneName(zone, ms)?.toLowerCase() === own.toLowerCase()) ? ms : undefined);
    if (day) {
        return known(at(day));
    }
    for (let back = 0; back <= 7; back++) {
        const on = date(now - back * DAY, zone);
        const ms = at(on);
        if (ms <= now && (weekday < 0 || new Date(`${on}T12:00Z`).getUTCDay() === weekday)) {
            return known(ms);
        }
    }
    return undefined;
}

/**
 * Formats a relative time.
 *
 * @param {number} ms
 * @param {number} now
 * @param {boolean} [isRough] whether to use a single unit
 */
export function ago(ms, now, isRough = false) {
    // Whole seconds suffice, because the text is refreshed once a second.
    const length = duration(now - ms).replace(/\.\d /, " ");
    return now - ms < SECOND ? "just now" : `${isRough ? length.split(" ").slice(0, 2).join(" ") : length} ago`;
}

/**
 * Returns round offsets from 0 up to `length`, for an axis.
 *
 * @param {number} length
 * @param {number} most
 */
export function marks(length, most) {
    const step = STEPS.find(one => length / one <= most) ?? length;
    return Array.from({ length: Math.floor(length / step) + 1 }, (_, index) => index * step);
}

/**
 * Returns a window that ends now, or that surrounds an earlier time. The bounds are rounded, so they rarely change.
 *
 * @param {number} length
 * @param {number} bars
 * @param {number} now
 * @param {number} [ms] the time that the window must contain
 */
export function windowFor(length, bars, now, ms = now) {
    const step = length / bars;
    const half = length / 2;
    const end = Math.ceil(now / step) * step;
    const start = ms < end - length || ms > end ? (Math.floor(ms / half) - 0.5) * half : end - length;
    return { start, end: start + length };
}

/**
 * Formats an elapsed time, such as 4:46.930.
 *
 * @param {number} ms
 */
export function since(ms) {
    const length = Math.max(0, ms);
    const minutes = Math.floor(length / MINUTE) % 60;
    const hours = Math.floor(length / HOUR);
    const seconds = ((length % MINUTE) / SECOND).toFixed(3).padStart(6, "0");
    return hours > 0 ? `${hours}:${String(minutes).padStart(2, "0")}:${seconds}` : `${minutes}:${seconds}`;
}

const STEPS = [
    ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
    ...[1, 2, 5, 10, 15, 30].map(count => count * SECOND),
    ...[1, 2, 5, 10, 15, 30].map(count => count * MINUTE),
    ...[1, 2, 3, 6, 12].map(count => count * HOUR),
    ...[1, 2, 7, 14, 30, 90, 365].map(count => count * DAY),
];

/**
 * Returns the ticks of a time axis with their labels.
 *
 * @param {number} start
 * @param {number} end
 * @param {number} most
 * @param {Zone} zone
 * @returns {{ ms: number, text: string }[]}
 */
export function ticks(start, end, most, zone) {
    const step = STEPS.find(length => (end - start) / length <= most) ?? (end - start) / Math.max(1, most);
    const offset = zone === "UTC" ? 0 : -new Date(start).getTimezoneOffset() * MINUTE;
    /** @type {{ ms: number, text: string }[]} */
    const out = [];
    for (let ms = Math.ceil((start + offset) / step) * step - offset; ms <= end && out.length <= most; ms += step) {
        out.push({ ms, text: tick(ms, step, zone) });
    }
    return out;
}

/**
 * @param {number} ms
 * @param {number} step
 * @param {Zone} zone
 */
function tick(ms, step, zone) {
    const time = clock(ms, zone);
    if (step >= DAY) {
        return date(ms, zone).slice(5);
    }
    if (time === "00:00:00.000") {
        return parts(ms, zone, { weekday: "long" }).weekday;
    }
    return step >= MINUTE ? time.slice(0, 5) : step >= SECOND ? time.slice(0, 8) : time.slice(3);
}
