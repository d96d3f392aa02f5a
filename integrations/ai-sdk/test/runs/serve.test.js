import assert from "node:assert/strict";
import { test } from "node:test";
import { generateText } from "ai";
import { resuming } from "statehouse-client/runs";
import { testRecovery } from "../../../testing/runs/recovery.js";
import { fleet, testServing } from "../../../testing/runs/serving.js";
import { adapter, modelOf } from "./adapter.js";

testRecovery("generateText", adapter);
testServing("generateText", adapter);
testServing("streamText", (worker) => adapter({ ...worker, isStream: true }));

test("a resumed run reuses the model calls of prepareStep", async (t) => {
  const { worker, approve } = await fleet(t, adapter, { approval: true });
  const { house, served, serve, next } = worker();
  let notes = 0;
  const model = modelOf(() => ({ text: `note ${++notes}` }));
  const prepareStep = async ({ stepNumber }) => ({
    instructions: (await generateText({ model, prompt: `step ${stepNumber}` })).text,
  });
  const wrapped = house.wrap({ session: "s", model: served.model, tools: served.tools });
  const call = () => generateText({ ...served, ...wrapped, prepareStep, prompt: "check, then refund A and then B" });
  await call();
  await approve();
  await resuming(call);
  assert.equal(notes, 3);
  await approve();
  serve({ prepare: () => ({ prepareStep }) });
  assert.deepEqual([await next(), notes], ["lookup 1\nrefunded A\nrefunded B", 4]);
});
