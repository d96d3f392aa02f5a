import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { Agent, OpenAIChatCompletionsModel, run } from "@openai/agents";
import OpenAI from "openai";
import { Recording } from "statehouse-client/runs";
import { testCosts } from "../../../testing/runs/costs.js";
import { testDifferential } from "../../../testing/runs/differential.js";
import { PRICE } from "../../../testing/runs/model-server.js";
import { testTransparency } from "../../../testing/runs/transparency.js";
import { recordedTrial, trial, usd } from "../../../testing/runs/trial.js";
import { modelOf } from "./binding.js";
import * as binding from "./featured.js";

testCosts("OpenAI Agents", binding);
testTransparency("OpenAI Agents", binding);
testDifferential("OpenAI Agents", binding);

test("an input guardrail's agent is charged and rerun, and leaves the run's input alone", async () => {
  const { db, house, spent } = await recordedTrial(binding, { hasGuardrail: true });
  const [only] = await house.runs("s");
  assert.deepEqual([spent, (await house.inputOf(only))[0].parts[0].content], [usd(2 * PRICE), "Go ahead."]);
  const again = await (await Recording.fetch(db, "s")).rerun(() => trial(binding, { hasGuardrail: true }, house));
  assert.deepEqual(again.requests, []);
});

test("a subagent with a model of the application's own is charged, but only inside a run", async () => {
  const clerk = new Agent({ name: "clerk", model: modelOf(() => ({ text: "ok" })) });
  const value = async () => (await run(clerk, "Hi")).finalOutput;
  const { db } = await recordedTrial(binding, { script: [{ calls: [["look"]] }], value }, { price: () => 0.1 });
  assert.equal(await value(), "ok");
  assert.equal(Number((await db.budgets.get("agent:support"))[0].spent.money), 0.3);
});

test("the tools that a subclass lists pass their guards", async () => {
  const features = { script: [{ calls: [["look"]] }, { calls: [["refund"]] }], isVariant: true };
  const { events } = await recordedTrial(binding, features, { guards: { refund: { approval: true } } });
  assert.equal(events.at(-1).type, "approval_requested");
});

for (const [failure, money, expected] of [
  [502, "1", { requests: 3, spent: 0.3, isRefused: false }],
  ["reset", "1", { requests: 3, spent: 0.3, isRefused: false }],
  [429, "1", { requests: 3, spent: 0, isRefused: false }],
  [502, "0.25", { requests: 2, spent: 0.2, isRefused: true }],
]) {
  for (const stream of [false, true]) {
    test(`the client's own retries are metered: ${failure}, budget ${money}, stream ${stream}`, async (t) => {
      let requests = 0;
      const server = createServer((request, response) => {
        requests++;
        return failure === "reset" ? request.socket.destroy() : response.writeHead(failure, { "retry-after-ms": "1" }).end();
      }).listen(0, "127.0.0.1");
      t.after(() => server.close());
      await once(server, "listening");
      const { db, house } = await recordedTrial(binding, {}, { reserve: "0.1" });
      await db.budgets.set("label:user=ada", { period: "day", money });
      const client = new OpenAI({ baseURL: `http://127.0.0.1:${server.address().port}`, apiKey: "x" });
      const agent = new Agent({ name: "clerk", model: new OpenAIChatCompletionsModel(client, "gpt-4o") });
      const options = { sessionId: "retried", stream, statehouse: { labels: { user: "ada" } } };
      const error = await house
        .run(agent, "Hi", options)
        .then((result) => result.completed)
        .catch((thrown) => thrown);
      const spent = Number((await db.budgets.get("label:user=ada"))[0].spent.money ?? 0);
      assert.deepEqual({ requests, spent, isRefused: error.name === "QuotaExceeded" }, expected);
    });
  }
}
