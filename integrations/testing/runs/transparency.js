// The tests of placeholders, masks and visible failures that every JavaScript binding must pass.
import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { downClient, VALUES } from "./differential.js";
import { recordedTrial, trial } from "./trial.js";

const SECRET = "blue-heron";
const stored = (events) => inspect(events, { depth: null, maxStringLength: null });

function hidePin(value) {
  return JSON.parse(JSON.stringify(value), (name, member) =>
    name === "pin" && typeof member === "string" ? "[masked]" : member,
  );
}

function failOnSecret(value) {
  return JSON.stringify(value).includes(SECRET) ? assert.fail(`cannot mask ${SECRET}`) : value;
}

export function testTransparency(name, binding) {
  test(`${name}: a tool may return any value`, async () => {
    for (const [kind, value] of Object.entries(VALUES)) {
      const features = { script: [{ calls: [["look"]] }], value };
      const [plain, recorded] = [await trial(binding, features), await recordedTrial(binding, features)];
      assert.deepEqual([recorded.requests, recorded.error?.message], [plain.requests, plain.error?.message], kind);
      assert.ok(!recorded.events.some(({ type }) => type === "gap"), kind);
    }
  });

  test(`${name}: a tool's progress arrives as without recording`, async () => {
    for (const isVariant of [false, true]) {
      const features = { script: [{ calls: [["work"]] }], isStream: true, isVariant };
      assert.deepEqual((await recordedTrial(binding, features)).chunks, (await trial(binding, features)).chunks);
    }
  });

  test(`${name}: a masked field is in no copy of an event`, async () => {
    const file = Buffer.from(JSON.stringify({ pin: SECRET })).toString("base64");
    const script = [{ calls: [["look", { pin: SECRET }]] }, { calls: [["look", `{"pin":"${SECRET}`]] }];
    for (const isStream of [false, true]) {
      const { events, requests } = await recordedTrial(
        binding,
        { script, isStream, value: (pin) => ({ pin, file }) },
        { mask: hidePin },
      );
      assert.ok(stored(requests).includes(SECRET));
      assert.deepEqual(
        events.filter((event) => [SECRET, file].some((form) => stored(event).includes(form))),
        [],
      );
    }
  });

  test(`${name}: a mask that throws leaves a placeholder, and stops only guarded calls`, async () => {
    const features = { script: [{ calls: [["look", { pin: SECRET }]] }], value: (pin) => pin };
    const { output, events } = await recordedTrial(binding, features, { mask: failOnSecret });
    const { payload } = events.find(({ type }) => type === "tool_result");
    assert.deepEqual([output.answer, payload.masked], ["done", true]);
    assert.equal(events.find(({ type }) => type === "tool_called").payload.arguments, "[not recorded: the mask failed]");
    assert.ok(!stored(events).includes(SECRET));
    const guarded = await recordedTrial(binding, features, { mask: failOnSecret, guards: { look: {} } });
    assert.equal(guarded.error.name, "GuardError");
  });

  test(`${name}: a tool's exception is recorded although the framework swallows it`, async () => {
    const { output, events } = await recordedTrial(binding, { script: [{ calls: [["fail"]] }] });
    const errors = events.flatMap(({ type, payload }) => (type === "error" ? payload.error : []));
    assert.deepEqual([output.answer, errors], ["done", ["RangeError: the order service is down"]]);
  });

  test(`${name}: a run that calls no guarded tool answers while the node is down`, async (t) => {
    const house = new binding.Recorder(await downClient(t), "support", { guards: { refund: { approval: true } } });
    const { output, error } = await trial(binding, { script: [{ calls: [["ask"]] }], isVariant: true }, house);
    assert.equal(error ?? output.answer, "done");
  });
}
