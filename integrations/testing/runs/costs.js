// The tests of costs that every JavaScript binding must pass.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Recording } from "../../../clients/typescript/dist/esm/runs.js";
import { PRICE } from "./model-server.js";
import { RESERVE, recordedTrial, trial, usd } from "./trial.js";

const AUDIO = {
  prompt_tokens: 1000,
  prompt_tokens_details: { audio_tokens: 900 },
  completion_tokens_details: { audio_tokens: 900 },
};
/** The features of an agent, its charge, and the `cost_basis` of its last event. */
const CASES = {
  "an aborted call is charged as reserved": [{ script: [{ abort: true }] }, RESERVE, "estimated"],
  "a reset connection is charged as reserved": [{ script: [{ drop: true }] }, RESERVE, "estimated"],
  "a stream without an end is charged as reserved": [{ script: [{ cut: true }], isStream: true }, RESERVE, "estimated"],
  "a rejected request is free": [{ script: [{ status: 400 }] }, 0],
  "each retry is charged": [{ script: [{ status: 500 }, { status: 503 }], hasRetries: true }, RESERVE + PRICE],
  "invalid output is charged": [{ script: [{ text: '{"count":"many"}' }], isStructured: true }, PRICE],
  "truncated output is charged": [{ script: [{ text: "", finish: "length" }] }, PRICE],
  "audio has its own price": [{ script: [{ head: { model: "gpt-audio" }, usage: AUDIO }] }, 0.08765],
  "a reported cost is preferred": [{ script: [{ usage: { cost: 0.0123 } }] }, 0.0123],
  "the service tier changes the price": [
    { script: [{ head: { model: "gpt-5", service_tier: "flex" } }], tier: "flex" },
    0.01125,
  ],
};

export function testCosts(name, binding) {
  for (const [title, [features, expected, basis]] of Object.entries(CASES)) {
    test(`${name}: ${title}`, async () => {
      for (const isStream of [false, true]) {
        const { spent, events } = await recordedTrial(binding, { isStream, ...features });
        const shown = usd(events.reduce((sum, { costUsd }) => sum + costUsd, 0));
        assert.deepEqual(
          [isStream, spent, shown, events.at(-1).extra.cost_basis],
          [isStream, usd(expected), usd(expected), basis],
        );
      }
    });
  }

  test(`${name}: the calls of tools and subagents are charged, and replayed in a rerun`, async () => {
    for (const isStream of [false, true]) {
      const script = [{ calls: [["ask"], ["delegate"]] }];
      const { db, house, spent, events } = await recordedTrial(binding, { script, isStream });
      assert.equal(spent, usd(4 * PRICE));
      assert.equal(events.filter(({ type }) => type === "user_message").length, 1);
      assert.deepEqual(
        (await house.runs("s")).map(({ status }) => status),
        ["completed"],
      );
      for (const live of [[], ["ask", "delegate"]]) {
        const again = await (await Recording.fetch(db, "s")).rerun(() => trial(binding, { isStream }, house), { live });
        assert.deepEqual([again.output.answer, again.requests], ["done", []]);
      }
    }
  });

  test(`${name}: a budget stops the calls of tools and subagents`, async () => {
    const { requests, error } = await recordedTrial(
      binding,
      { script: [{ calls: [["ask"], ["delegate"]] }] },
      { limit: RESERVE },
    );
    assert.deepEqual([requests.length, error.name], [1, "QuotaExceeded"]);
  });
}
