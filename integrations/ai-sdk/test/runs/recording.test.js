import assert from "node:assert/strict";
import { test } from "node:test";
import { createAnthropic } from "@ai-sdk/anthropic";
import { generateText } from "ai";
import { Recording } from "statehouse-client/runs";
import { testCosts } from "../../../testing/runs/costs.js";
import { testDifferential } from "../../../testing/runs/differential.js";
import { PRICE } from "../../../testing/runs/model-server.js";
import { testTransparency } from "../../../testing/runs/transparency.js";
import { recordedTrial, trial, usd } from "../../../testing/runs/trial.js";
import * as binding from "./featured.js";

testCosts("AI SDK", binding);
testTransparency("AI SDK", binding);
testDifferential("AI SDK", binding);

test("a tool's call to another provider is charged once with all its units, whether or not it is wrapped", async () => {
  const usage = {
    input_tokens: 0,
    output_tokens: 1000,
    cache_creation_input_tokens: 10_000,
    cache_creation: { ephemeral_1h_input_tokens: 10_000 },
    server_tool_use: { web_search_requests: 2 },
  };
  let calls = 0;
  const fetch = async () => Response.json({ type: "message", content: [{ type: "text", text: `answer ${++calls}` }], usage });
  const model = createAnthropic({ baseURL: "http://127.0.0.1/v1", apiKey: "none", fetch })("claude-sonnet-4-5");
  for (const isWrapped of [false, true]) {
    const converse = (given) => {
      const look = async () =>
        (await generateText({ ...(isWrapped ? given.house.wrap({ model }) : { model }), prompt: "Hi" })).text;
      return binding.converse({ ...given, tools: { look } });
    };
    const { db, house, spent } = await recordedTrial({ ...binding, converse }, { script: [{ calls: [["look"]] }] });
    assert.equal(spent, usd(2 * PRICE + 0.075 + 0.02));
    await (await Recording.fetch(db, "s")).rerun(() => trial({ converse }, {}, house), { live: ["look"] });
  }
  assert.equal(calls, 2);
});

test("a summarizer in prepareStep is charged and rerun, and is no run of its own", async () => {
  for (const isStream of [false, true]) {
    const features = { script: [{ calls: [["look"]] }], hasSummarizer: true, isStream };
    const { db, house, spent } = await recordedTrial(binding, features);
    assert.deepEqual([spent, (await house.runs("s")).length], [usd(4 * PRICE), 1]);
    const again = await (await Recording.fetch(db, "s")).rerun(() => trial(binding, features, house));
    assert.deepEqual([again.output.answer, again.requests], ["done", []]);
  }
});
