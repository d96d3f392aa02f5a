// The runner with CommonJS, a second copy of the SDK, and patches that have been undone.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { test } from "node:test";
import * as agents from "@openai/agents";
import { testClient } from "statehouse-client/testing";
import * as imported from "statehouse-openai-agents";
import { z } from "zod";
import { unpatcher } from "../../../testing/runs/copies.js";
import { modelOf } from "./binding.js";

const require = createRequire(import.meta.url);
const undo = unpatcher(agents.Agent.prototype);
const GUARDS = { guards: { refund: { approval: true } } };

/** Builds an agent whose subagent, which has no recorder, makes a refund. The refund throws after its effect. */
async function shop(sdk, { StatehouseRunner }, options, build = sdk.tool, library = sdk) {
  sdk.setTracingDisabled(true);
  library.setTracingDisabled(true);
  const [db, paid] = [await testClient(), []];
  await db.budgets.set("agent:support", { money: "100" });
  const model = modelOf((messages) =>
    messages.length === 1 ? { calls: [{ id: randomUUID(), name: messages[0].text, args: {} }] } : { text: "done" },
  );
  const tool = (name, execute) => build({ name, description: name, parameters: z.object({}), execute });
  const refund = tool("refund", () => Promise.reject(new Error(`timeout ${paid.push(1)}`)));
  const agent = (...tools) => new sdk.Agent({ name: "support", model, tools });
  const delegate = tool(
    "delegate",
    async () => (await library.run(new library.Agent({ name: "billing", model, tools: [refund] }), "refund")).finalOutput,
  );
  const house = new StatehouseRunner(db, "support", options);
  return { db, paid, ask: (text) => house.run(agent(refund, delegate), text, { sessionId: "s" }) };
}

// This comes first, because loading the CommonJS binding patches that copy.
test("an entry function with a budget refuses a model from another copy of the SDK", async () => {
  const other = require("@openai/agents");
  other.setTracingDisabled(true);
  const house = new imported.StatehouseRunner(await testClient(), "support", { reserve: "1" });
  const agent = new other.Agent({ name: "support", model: new other.OpenAIChatCompletionsModel({}, "gpt-4o") });
  await assert.rejects(house.entry("ask", () => other.run(agent, "hi"))(), /model comes from another copy/);
});

test("a CommonJS application has the same guards and budgets", async () => {
  const build = (options) => shop(require("@openai/agents"), require("statehouse-openai-agents"), options);
  const guarded = await build(GUARDS);
  await assert.rejects(guarded.ask("delegate"), /needs the approval/);
  assert.deepEqual(guarded.paid, []);
  await assert.rejects((await build({ guards: { refund: {} } })).ask("refund"), /unknown outcome/);
  const { db, ask } = await build({ reserve: "1", price: () => "1" });
  await ask("delegate");
  assert.equal(Number((await db.budgets.get("agent:support"))[0].spent.money), 4);
  assert.equal(typeof (await require("../../dist/cjs/tracking.js").loadTracking()).createModelFailureUsageScope, "function");
});

test("an agent or a guarded tool from another copy of the SDK is refused", async () => {
  const other = require("@openai/agents");
  await assert.rejects(
    (await shop(other, imported, { reserve: "1" })).ask("delegate"),
    /agent support comes from another copy/,
  );
  await assert.rejects((await shop(agents, imported, GUARDS, other.tool)).ask("refund"), /tool refund comes from another copy/);
});

test("without the patch of Agent, only a run that depends on it is refused", async (t) => {
  const [guarded, plain] = [await shop(agents, imported, GUARDS), await shop(agents, imported, {})];
  const warnings = t.mock.method(process, "emitWarning", () => undefined);
  undo(t);
  await assert.rejects(guarded.ask("delegate"), { name: "GuardError" });
  await plain.ask("delegate");
  assert.deepEqual([guarded.paid, plain.paid, warnings.mock.callCount()], [[], [1], 1]);
});

test("a subagent from another copy of the SDK passes the guard of the application's tool", async () => {
  const { ask, paid } = await shop(agents, imported, GUARDS, agents.tool, require("@openai/agents"));
  await assert.rejects(ask("delegate"), /needs the approval/);
  assert.deepEqual(paid, []);
});

test("serve names the remedy for an agent from another copy of the SDK", async () => {
  const house = new imported.StatehouseRunner(await testClient(), "support", { reserve: "1" });
  await assert.rejects(house.serve(new (require("@openai/agents").Agent)({ name: "support" })), /npm dedupe/);
});
