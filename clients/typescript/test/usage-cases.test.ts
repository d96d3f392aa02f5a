/** The mapping from a provider's raw response to a charge, with the cases that all clients share. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { masker } from "../src/runs/common/masker.js";
import { chargeOf } from "../src/runs/costs/charges.js";
import { listPrice, maskSecrets, type Price, providerUsage, type Usage } from "../src/runs.js";
import { exact } from "../src/sessions.js";
import { ROOT } from "./nodes.js";

const TABLE = JSON.parse(readFileSync(join(ROOT, "clients/usage-cases.json"), "utf8"));

async function charge(model: string, usage: Usage, money: string | undefined, price?: Price): Promise<unknown[]> {
  const settings = { reserve: { money: exact(money), tokens: undefined }, price, masked: masker(maskSecrets) };
  const { metadata, usage: counts } = await chargeOf(settings, model, { usage });
  return [Object(metadata.cost_usd).text, metadata.cost_basis, counts];
}

for (const { name, model, provider, response, usage, cost, estimates } of TABLE.cases) {
  test(`usage: ${name}`, async () => {
    const estimate = estimates?.typescript ?? estimates?.["*"];
    const charged = await charge(model, providerUsage(response, { provider }), TABLE.reserve);
    assert.deepEqual(charged, [estimate ?? cost, estimate && "estimated", usage]);
  });
}

test("a lower bound costs at least its known units", async () => {
  for (const [reserve, cost] of [
    [undefined, "2"],
    ["1", "2"],
    ["3", "3"],
  ]) {
    const charged = await charge("m", { input: 1, output: 0, estimate: "lower_bound" }, reserve, () => 2);
    assert.deepEqual(charged, [cost, "estimated", { input: 1 }]);
  }
});

test("cached audio needs no breakdown", async () => {
  const usage = { input: 1000, output: 0, cacheRead: 500, units: { input_audio_tokens: 800 } };
  // 200 cached text tokens, 300 cached audio tokens and 500 other audio tokens.
  assert.equal(await listPrice("gemini-3-flash-preview", usage), 0.00054);
});

test("fast mode is not priced at the standard rates", async () => {
  const usage = { input: 1000, output: 200 };
  assert.equal(await listPrice("claude-haiku-4-5", usage), 0.002);
  assert.equal(await listPrice("claude-haiku-4-5", { ...usage, speed: "fast" }), undefined);
});

test("malformed usage is unknown", async () => {
  for (const junk of [null, "many", -1, Number.NaN, true, [null], {}]) {
    const usage = providerUsage({ usage: { input_tokens: junk, total_tokens: junk, cost: junk, iterations: junk } });
    assert.deepEqual(await charge("gpt-5", usage, "1"), ["1", "estimated", {}]);
  }
});
