import assert from "node:assert/strict";
import test from "node:test";
import { filtersOf, periodOf } from "../../main/resources/ui/review/filters.js";
import { comparedTurns, summaryOf } from "../../main/resources/ui/review/reruns.js";
import { seriesOf, stacked } from "../../main/resources/ui/review/series.js";

test("a period includes today", () => {
    const now = Date.parse("2026-03-02T23:59:00Z");
    assert.deepEqual(periodOf({ days: "1" }, now), { since: "2026-03-02", until: "2026-03-02" });
    assert.deepEqual(periodOf({ days: "x" }, now), { since: "2026-02-24", until: "2026-03-02" });
});

test("label and score filters are parsed, or the error shows their form", () => {
    assert.deepEqual(filtersOf({ label: "token=a=b", tool: "" }), { labels: { token: "a=b" } });
    const bounds = score => Object.values(filtersOf({ score }).score).join();
    assert.deepEqual(["q", "q=0", "q=-1..0.5", "q=..5", "q=2.."].map(bounds), ["q,,", "q,0,0", "q,-1,0.5", "q,,5", "q,2,"]);
    assert.throws(() => bounds("q<3"), /quality=0\.\.0\.5/);
});

test("a chart's stacks add up to each day's total", () => {
    const group = (name, day) => ({ name, days: [{ day, sums: { runs: 2 } }] });
    const totals = { days: [{ day: "a" }, { day: "b" }, { day: "c" }], groups: [..."1234567"].map(name => group(name, "c")), other: group("", "a") };
    const series = seriesOf(totals, sums => sums.runs);
    assert.deepEqual(series.at(-1).values, [2, 0, 4]);
    assert.deepEqual(stacked(series.map(({ values }) => values)).at(-1), [2, 0, 14]);
});

test("a rerun's summary counts conversations, not repeats", () => {
    const cases = ["a", "a", "b"].map(id => ({ session_id: id, result: { findings: ["paid more", 7] } }));
    assert.deepEqual(summaryOf(cases), [{ finding: "paid more", count: 2 }]);
});

test("a repeated call is marked once, in its turn", () => {
    const call = { tool: "refund", arguments: {}, turn: 1 };
    const turns = comparedTurns({ inputs: ["hi", "pay"], now: { calls: [call, call] }, differences: [{ kind: "added", now: call }] });
    assert.deepEqual(turns.map(({ now }) => now.calls.map(({ difference }) => difference?.kind)), [[], [undefined, "added"]]);
});
