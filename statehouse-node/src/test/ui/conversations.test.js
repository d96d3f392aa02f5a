import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import test from "node:test";
import { messagesOf } from "../../main/resources/ui/conversations/messages.js";
import { digest, reconstruct, requestBefore } from "../../main/resources/ui/conversations/request.js";
import { sha256 } from "../../main/resources/ui/conversations/sha256.js";
import { stepsOfEvents, stepsOfItems } from "../../main/resources/ui/conversations/steps.js";
import { parsePlain, stringifyPlain } from "../../main/resources/ui/json.js";
import { splitName, titleOf } from "../../main/resources/ui/names.js";

const CASES = JSON.parse(readFileSync(new URL("../../../../clients/run-cases.json", import.meta.url), "utf8"));

const events = (...all) => all.map(([type, payload, metadata = {}], index) => ({ sequence: index + 1, type, payload, metadata, ms: 0, ref: { index } }));
const items = (...values) => values.map(value => ({ value, ms: 0, ref: {} }));
const said = (role, content) => ({ role, parts: [{ type: "text", content }] });

test("sha256 matches Node's at every padding length", () => {
    for (let length = 0; length < 140; length++) {
        const text = `é${"x".repeat(length)}`;
        assert.equal(sha256(text), createHash("sha256").update(text).digest("hex"));
    }
});

test("digests match those of the clients", () => {
    for (const { json, digest: expected } of CASES.digests) {
        assert.equal(digest(parsePlain(json)), expected, json);
    }
});

test("large numbers keep their digits", () => {
    const text = '{"__proto__":9007199254740993,"b":[0.1234567890123456789,1e999]}';
    assert.equal(stringifyPlain(parsePlain(text)), text);
});

test("a request is rebuilt from its deltas, per agent", () => {
    const [one, reply, two, other] = [said("user", "one"), said("assistant", "reply"), said("user", "two"), said("user", "other")];
    const all = events(
        ["llm_request", { key: "a", agent: "x", base: null, input: [digest(one)], new: [one], setup: "s", setups: { s: { model: "m" } } }],
        ["llm_response", { key: "a/response", agent: "x", message: reply }],
        ["user_message", { agent: "x", message: two }],
        ["llm_request", { key: "b", agent: "x", base: "a", input: [[0, 1], digest(reply), digest(two)], setup: "s" }],
        ["llm_request", { key: "c", agent: "y", base: null, input: [digest(other)], new: [other], setup: "s" }],
        ["llm_response", { key: "b/response", agent: "x", message: reply }],
    );

    assert.deepEqual(reconstruct(all, requestBefore(all, 6)), { setup: { model: "m" }, messages: [one, reply, two], isComplete: true });
    assert.equal(reconstruct(all.slice(1), all[3]).isComplete, false);
    assert.equal(reconstruct(all, { sequence: 9, payload: { key: "b", base: "b", input: [[0, 5]] } }).isComplete, false);
});

test("parallel calls get their own results, also when an id is reused", () => {
    const ask = (...calls) => ({ "@message": "ai", content: "", tool_calls: calls.map(([id, name]) => ({ id, name, args: {} })) });
    const result = (id, content) => ({ "@message": "tool", tool_call_id: id, content });
    const steps = stepsOfItems(items(ask(["0", "a"], ["1", "b"]), result("1", "B"), ask(["0", "c"]), result("0", "C")));

    assert.deepEqual(steps.filter(step => step.role === "tool").map(step => [step.name, step.parts[0]?.text]), [["a", undefined], ["b", "B"], ["c", "C"]]);
});

test("LangChain.js messages and a tool's own type field are understood", () => {
    const [message] = messagesOf({ lc: 1, id: ["langchain_core", "messages", "ToolMessage"], kwargs: { tool_call_id: "1", content: [{ type: "file", size: 3 }] } });

    assert.deepEqual(message.parts[0].parts, [{ type: "data", label: "", value: [{ type: "file", size: 3 }] }]);
});

test("sessions that follow the older event conventions become steps", () => {
    const steps = stepsOfEvents(
        events(["user_message", { content: "hi" }], ["tool_called", { tool: "search", args: { q: 1 } }], ["tool_result", { error: "down" }], ["plan_created", { goal: "g" }]),
    );

    assert.deepEqual(steps.map(step => [step.role, step.name, step.status]), [["user", undefined, undefined], ["tool", "search", "error"], ["event", "plan_created", undefined]]);
});

test("fields of any type in any place do not throw", () => {
    const odd = [null, 7, "text", [], [null], {}, { toString: 1 }, [{ type: 7 }], parsePlain("9007199254740993")];
    const fields = ["role", "type", "kind", "parts", "content", "message", "tool_calls", "author", "usage", "output", "key", "error", "dropped"];
    for (const value of odd.flatMap(one => [one, ...fields.flatMap(name => [{ [name]: one }, { role: "user", [name]: one }])])) {
        assert.ok(Array.isArray(stepsOfItems(items(value, { role: "user", content: [value] }))));
        assert.equal(stepsOfEvents(events(...["user_message", "llm_response", "tool_called", "tool_result", "error", "gap"].map(type => [type, value]))).length, 5);
    }
});

test("a call outside any run is named after its function", () => {
    const ids = ["statehouse-call/bank/pay/4df1a634160181553b6d69d0", "statehouse-model/7", "statehouse-call/mine", "ticket-7"];
    assert.deepEqual(ids.map(titleOf), ["bank/pay call", "model call", "statehouse-call/mine", "ticket-7"]);
});

test("a long name keeps the part that differs from its neighbors", () => {
    assert.deepEqual(splitName("i//messages/0000000000000000006", ["i//messages/0000000000000000005"]), ["i//messages/0000000", "000000000006"]);
    assert.equal(splitName("sessions/customer-alice/profile/settings", ["sessions/customer-bob/profile/settings"])[1], "mer-alice/profile/settings");
    assert.deepEqual(splitName("short", []), ["", "short"]);
});
