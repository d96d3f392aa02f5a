// The recorder when one of its patches has been undone, or cannot be applied.
import assert from "node:assert/strict";
import { test } from "node:test";
import { generateText, stepCountIs, tool } from "ai";
import { StatehouseRecorder } from "statehouse-ai-sdk";
import { z } from "zod";
import { unpatcher } from "../../../testing/runs/copies.js";
import { answer, office } from "../../../testing/runs/declared.js";
import { modelOf } from "./adapter.js";

const BUDGET = { reserve: "1", price: () => "1" };
const OFF = { telemetry: { isEnabled: false } };
const toolOf = (execute) => tool({ inputSchema: z.object({ order: z.string() }), execute });

/** Returns a model of a class of its own, as a provider does. */
function provided() {
  const inner = modelOf(answer);
  return new (class {
    specificationVersion = "v4";
    provider = "test";
    modelId = "test";
    doGenerate(options) {
      return inner.doGenerate(options);
    }
    doStream(options) {
      return inner.doStream(options);
    }
  })();
}

/** Builds an agent whose subagent has no recorder, and another tool object for `send`. A turn makes three model calls. */
async function shop(options, model = provided(), nested = {}) {
  const { db, house, paid } = await office(StatehouseRecorder, options);
  await db.budgets.set("agent:support", { money: "100" });
  const send = () => toolOf(() => paid.push("A"));
  const delegate = toolOf(() =>
    generateText({ model, tools: { send: send() }, prompt: "send A", ...nested }).then(() => "done"),
  );
  const agent = house.wrap({ session: "s", model, tools: { delegate, send: send() } });
  const ask = () => generateText({ ...agent, prompt: "delegate A", stopWhen: stepCountIs(5) });
  return { house, paid, ask, spent: async () => Number((await db.budgets.get("agent:support"))[0].spent.money) };
}

function replaceIntegrations(t, integrations) {
  const before = globalThis.AI_SDK_TELEMETRY_INTEGRATIONS;
  globalThis.AI_SDK_TELEMETRY_INTEGRATIONS = integrations;
  t.after(() => {
    globalThis.AI_SDK_TELEMETRY_INTEGRATIONS = before;
  });
}

test("a telemetry integration that was removed is registered again", async (t) => {
  const { ask, paid } = await shop({ guards: { send: { approval: true } } });
  replaceIntegrations(t, []);
  await assert.rejects(ask(), /send is guarded/);
  assert.deepEqual(paid, []);
});

test("without the telemetry integration, only a run that depends on it is refused", async (t) => {
  const [guarded, budgeted, plain] = await Promise.all([{ guards: { send: {} } }, BUDGET, {}].map((one) => shop(one)));
  const warnings = t.mock.method(process, "emitWarning", () => undefined);
  replaceIntegrations(t, Object.freeze([]));
  for (const { ask, house } of [guarded, budgeted]) {
    await assert.rejects(ask(), /GuardError.*registerTelemetry\(statehouseTelemetry\)/);
    assert.deepEqual(await house.runs("s"), []);
  }
  await plain.ask();
  assert.deepEqual([plain.paid, warnings.mock.callCount()], [["A"], 1]);
});

test("a model whose methods were replaced or instrumented is charged once for each call", async (t) => {
  const model = provided();
  const undo = unpatcher(Object.getPrototypeOf(model));
  const { ask, spent } = await shop(BUDGET, model, OFF);
  undo(t);
  await ask();
  assert.equal(await spent(), 3);
  t.mock.method(Object.getPrototypeOf(model), "doGenerate");
  await ask();
  assert.equal(await spent(), 6);
});

test("a model without a class is charged without telemetry", async () => {
  const { ask, spent } = await shop(BUDGET, modelOf(answer), OFF);
  await ask();
  assert.equal(await spent(), 3);
});

test("with a frozen model class, only a run with a budget is refused", async (t) => {
  const model = provided();
  Object.freeze(Object.getPrototypeOf(model));
  const warnings = t.mock.method(process, "emitWarning", () => undefined);
  await assert.rejects(shop(BUDGET, model), /GuardError.*is frozen/);
  await (await shop({}, model)).ask();
  assert.equal(warnings.mock.callCount(), 1);
});

test("an attached agent keeps the integration beside its own, and needs telemetry for a budget", async () => {
  const { house } = await shop(BUDGET);
  const agent = { model: provided(), tools: { look: toolOf(() => "found") }, stopWhen: stepCountIs(1) };
  const ask = (id, more) => house.attach({ ...agent, id, ...more }).generate({ session: id, prompt: "look A" });
  await ask("own", { telemetry: { integrations: [] } });
  assert.equal((await house.runs("own"))[0].status, "completed");
  await assert.rejects(ask("off", OFF), /GuardError.*integrations: \[statehouseTelemetry\]/);
});

test("an entry function registers the integration", async (t) => {
  const { house, spent } = await shop(BUDGET);
  replaceIntegrations(t, []);
  await house.entry("ask", () => generateText({ model: provided(), prompt: "look A" }))();
  assert.equal(await spent(), 1);
});
