import assert from "node:assert/strict";
import test from "node:test";
import { ago, clock, digits, duration, dateTime, since, stamp, ticks, parseTime, windowFor } from "../../main/resources/ui/time.js";

// Where local times have a name of their own.
process.env.TZ = "Europe/Berlin";

const NOON = Date.UTC(2026, 11, 17, 12);

test("lengths of time are said in their two largest units", () => {
    const said = { 178: "178 ms", 4_200: "4.2 s", 41_000: "41 s", 108_000: "1 min 48 s", 8_040_000: "2 h 14 min", 172_800_000: "2 d", 176_400_000: "2 d 1 h" };
    Object.entries(said).forEach(([ms, text]) => assert.equal(duration(Number(ms)), text));
    assert.equal(ago(NOON - 12_000, NOON), "12 s ago");
    assert.equal(ago(NOON - 4_200, NOON), "4 s ago");
    assert.equal(since(286_930), "4:46.930");
});

test("a moment says its zone, and its day as people say it", () => {
    assert.equal(dateTime(NOON, "UTC", NOON), "Thursday 12:00:00.000 UTC");
    assert.equal(dateTime(NOON - 30 * 86_400_000, "UTC", NOON), "2026-11-17 12:00:00.000 UTC");
    assert.equal(clock(NOON + 62_418, "UTC"), "12:01:02.418");
});

test("a time in a list has its date when that is not today's", () => {
    assert.equal(stamp(NOON, "UTC", NOON + 1_000), "12:00:00.000");
    assert.equal(stamp(NOON - 86_400_000, "UTC", NOON), "12-16 12:00:00");
    assert.equal(stamp(NOON, "local", NOON + 11 * 3_600_000), "12-17 13:00:00");
});

test("an axis has round times, and never more than it has room for", () => {
    assert.deepEqual(ticks(NOON, NOON + 8 * 3_600_000, 5, "UTC").map(tick => tick.text), ["12:00", "14:00", "16:00", "18:00", "20:00"]);
    for (const length of [20, 999, 61_000, 7_200_000, 9e8, 3e11]) {
        const found = ticks(NOON, NOON + length, 8, "UTC");
        assert.ok(found.length >= 1 && found.length <= 9, `${length}: ${found.length}`);
        assert.ok(found.every(tick => tick.ms >= NOON && tick.ms <= NOON + length));
    }
});

test("a part of time ends now, or has the moment in its middle half", () => {
    const hour = 3_600_000;
    assert.deepEqual(windowFor(hour, 60, NOON - 1), { start: NOON - hour, end: NOON });
    assert.deepEqual(windowFor(hour, 60, NOON - 1, NOON - hour), { start: NOON - hour, end: NOON });
    for (let ms = NOON - 30 * hour; ms < NOON - hour; ms += 61_000) {
        const { start, end } = windowFor(hour, 60, NOON, ms);
        assert.equal(end - start, hour);
        assert.ok(start + hour / 4 <= ms && ms <= end - hour / 4, String(ms));
    }
});

test("a moment is found by what people type, and by what the page writes", () => {
    const said = {
        "2026-12-16 9:05": "2026-12-16T09:05:00.000Z",
        "14:03": "2026-12-16T14:03:00.000Z",
        "Thursday 11:59:01.250 UTC": "2026-12-17T11:59:01.250Z",
        "fri": "2026-12-11T00:00:00.000Z",
    };
    Object.entries(said).forEach(([text, time]) => assert.equal(new Date(parseTime(text, "UTC", NOON) ?? 0).toISOString(), time));
    ["", "plan", "12", "17:99", "2026-13-45", "t", "z", "UTC", "14:03 PST", "sunday/x"].forEach(text => assert.equal(parseTime(text, "UTC", NOON), undefined));
});

test("a time that names its zone is of that zone, whichever is chosen", () => {
    const said = {
        "11:03 UTC": "2026-12-17T11:03:00.000Z",
        "11:03Z": "2026-12-17T11:03:00.000Z",
        "11:03": "2026-12-17T10:03:00.000Z",
        "2026-12-16 9:05 CET": "2026-12-16T08:05:00.000Z",
        "2026-07-16 9:05 cest": "2026-07-16T07:05:00.000Z",
    };
    Object.entries(said).forEach(([text, time]) => assert.equal(new Date(parseTime(text, "local", NOON) ?? 0).toISOString(), time));
    for (const ms of [NOON - 62_418, NOON - 5 * 86_400_000, NOON - 150 * 86_400_000]) {
        for (const zone of /** @type {const} */ (["UTC", "local"])) {
            assert.equal(parseTime(dateTime(ms, zone, NOON), "UTC", NOON), ms);
            assert.equal(parseTime(dateTime(ms, zone, NOON), "local", NOON), ms);
        }
    }
});

test("an exact number is grouped and keeps its digits", () => {
    assert.equal(digits("9007199254740993.10"), "9,007,199,254,740,993.10");
    assert.equal(digits(-1234), "-1,234");
});
