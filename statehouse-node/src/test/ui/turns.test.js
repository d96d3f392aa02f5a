import assert from "node:assert/strict";
import test from "node:test";
import { stepsOfEvents } from "../../main/resources/ui/conversations/steps.js";
import { lastMessages, spansOf, turnsOf } from "../../main/resources/ui/conversations/turns.js";

const eventsOf = (...all) => all.map(([type, payload, ms = 0, metadata = {}], index) => ({ sequence: index + 1, type, payload: { v: 1, ...payload }, ms, metadata, ref: {} }));

test("a late score goes to its run, and replaces only its author's", () => {
    const score = (author, value) => ["score", { run: "a", name: "thumbs", author, value }];
    const events = eventsOf(["user_message", { run: "a" }], ["user_message", { run: "b" }], score("x", 1), score("y", 2), score("x", 3));
    const turns = turnsOf(stepsOfEvents(events), events);
    assert.deepEqual(turns.map(({ steps, scores }) => [steps.length, scores.map(({ value }) => value)]), [[1, [2, 3]], [1, []]]);
});

test("without runs, the user's messages start turns, but a subagent's input does not", () => {
    const events = eventsOf(["user_message", {}], ["user_message", { parent: "p" }], ["user_message", {}]);
    assert.deepEqual(turnsOf(stepsOfEvents(events), events).map(({ steps }) => steps.length), [2, 1]);
});

test("a waterfall separates the wait for an approval from the call", () => {
    const call = { call_id: "c" };
    const events = eventsOf(["llm_response", {}, 1_300, { duration_ms: 300 }], ["tool_called", call, 1_310], ["approval_decided", call, 9_000], ["tool_result", call, 9_050, { duration_ms: 50 }]);
    assert.deepEqual(spansOf(stepsOfEvents(events)).map(({ isWait, start, length }) => [isWait, start, length]), [[false, 0, 300], [true, 310, 7_690], [false, 8_000, 50]]);
});

test("the last messages include the user's, and never a subagent's input", () => {
    const events = eventsOf(["user_message", { content: "q" }], ...["a", "b", "c"].map(content => ["llm_response", { content }]), ["user_message", { content: "inner", parent: "p" }]);
    assert.deepEqual(lastMessages(stepsOfEvents(events)).map(({ text }) => text), ["q", "b", "c"]);
});
