import assert from "node:assert/strict";
import { test } from "node:test";
import { arranged } from "../../main/resources/ui/conversations/arrange.js";
import { inputOf } from "../../main/resources/ui/conversations/input.js";
import { preview } from "../../main/resources/ui/conversations/messages.js";
import { stepsOfEvents } from "../../main/resources/ui/conversations/steps.js";

const user = (content, node, more) => ["user_message", { content, node, ...more }];
const model = (content, node, more) => ["llm_response", { content, node, ...more }];
const given = values => inputOf({ settings: JSON.stringify({ values }) });
const run = (id, messages, status = "completed") => ({ id, status, given: messages && given({ __input: { messages } }) });

/** Returns the text of each step, in parentheses if it is folded. */
function shown(runs, ...events) {
    const steps = stepsOfEvents(events.map(([type, payload], index) => ({ sequence: index + 1, type, payload: { v: 1, run: "r", ...payload }, ms: 0, metadata: {}, ref: {} })));
    return arranged(steps, runs).map(({ parts, isInternal }) => (isInternal ? `(${preview(parts)})` : preview(parts))).join(" ");
}

test("the user's message precedes an aside, even one that names no run", () => {
    assert.equal(shown([run("r")], model("summary", "", { aside: true, parent: "aside", run: undefined }), user("hi"), model("hello")), "hi (summary) hello");
});

test("a router and the repetition of the message are folded", () => {
    assert.equal(shown([run("r")], user("hi", "route"), model("chat", "route"), user("hi", "reply"), model("hello", "reply")), "hi (chat) (hi) hello");
});

test("a node's own prompt is not taken for the user's message", () => {
    assert.equal(shown([run("r", "hi")], user("Answer: hi", "reply"), model("hello", "reply")), "hi (Answer: hi) hello");
});

test("a completed run of asides shows its last response", () => {
    assert.equal(shown([run("r", "hi")], model("a", "one", { aside: true }), model("b", "two", { aside: true })), "hi (a) b");
});

test("a draft that an interrupt follows stays open", () => {
    const interrupt = [["interrupt_raised", { value: "ok?" }], ["interrupt_answered", { value: "yes" }]];
    assert.equal(shown([run("r", "hi")], model("draft", "write"), ...interrupt, model("sent", "send")), "hi draft ok? yes sent");
});

test("runs without events keep their place", () => {
    assert.equal(shown([run("a", "1", "cancelled"), run("r"), run("b", "3", "paused"), run("c", "4", "paused")], user("2")), "1 2 3 4");
});

test("each binding's stored input is read", () => {
    const forms = [{ __input: { messages: [["user", "hi"]] } }, { "@input": { messages: [{ "@message": "human", data: { content: "hi" } }] } }, { input: [{ role: "user", content: "hi" }] }, { user_prompt: "hi" }, { prompt: { messages: [{ role: "user", parts: [{ type: "text", content: "hi" }] }] } }];
    assert.deepEqual(forms.flatMap(given).map(preview), forms.map(() => "hi"));
    assert.equal(given({ __input: { invoice: "A" } })[0][0].value.invoice, "A");
});
