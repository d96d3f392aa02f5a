// The middleware with CommonJS, a second copy of the framework, and patches that have been undone.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { test } from "node:test";
import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { StructuredTool } from "@langchain/core/tools";
import { Pregel } from "@langchain/langgraph/pregel";
import * as langchain from "langchain";
import * as imported from "langgraph-checkpoint-statehouse/middleware";
import { testClient } from "statehouse-client/testing";
import { z } from "zod";
import { copyOf, unpatcher } from "../../../testing/runs/copies.js";

const require = createRequire(import.meta.url);
const undo = {
  graphs: unpatcher(Pregel.prototype),
  tools: unpatcher(StructuredTool.prototype),
  models: unpatcher(BaseChatModel.prototype),
};
const GUARDS = { guards: { refund: { approval: true } } };
const BUDGET = { reserve: "1", price: () => "1" };

/** Builds an agent whose subagent, which has no recorder, makes a refund. */
async function shop(lc, { StatehouseMiddleware }, options) {
  const [db, paid] = [await testClient(), []];
  await db.budgets.set("agent:support", { money: "100" });
  class Model extends Object.getPrototypeOf(lc.FakeToolCallingModel) {
    _llmType() {
      return "scripted";
    }
    bindTools() {
      return this;
    }
    async _generate(messages) {
      const { type, text } = messages.at(-1);
      const calls = type === "human" ? [{ id: randomUUID(), name: text, args: {} }] : [];
      return { generations: [{ text: "", message: new lc.AIMessage({ content: "", tool_calls: calls }) }] };
    }
  }
  const tool = (name, run) => lc.tool(run, { name, description: name, schema: z.object({}) });
  const [model, refund] = [new Model({}), tool("refund", () => `paid ${paid.push(1)}`)];
  const delegate = tool("delegate", () =>
    lc
      .createAgent({ model, tools: [refund] })
      .invoke({ messages: "refund" })
      .then(() => "done"),
  );
  const house = new StatehouseMiddleware(db, "support", options);
  const agent = lc.createAgent({ model, tools: [refund, delegate], middleware: [house] });
  const ask = (one = agent) => one.invoke({ messages: "delegate" }, { configurable: { thread_id: "s" } });
  return { db, house, agent, paid, ask };
}

for (const [name, binding] of [
  ["required", () => require("langgraph-checkpoint-statehouse/middleware")],
  ["imported", () => imported],
]) {
  test(`a CommonJS subagent passes the guards and budgets of the ${name} binding`, async () => {
    const guarded = await shop(require("langchain"), binding(), GUARDS);
    await guarded.ask();
    assert.deepEqual([guarded.paid, (await guarded.house.runs("s"))[0].status], [[], "paused"]);
    const { db, ask } = await shop(require("langchain"), binding(), BUDGET);
    await ask();
    assert.equal(Number((await db.budgets.get("agent:support"))[0].spent.money), 4);
  });
}

test("an entry function with a budget refuses a model from a second copy", async (t) => {
  const [{ house }, lc] = [await shop(langchain, imported, BUDGET), await import(copyOf("langchain"))];
  t.mock.method(console, "error", () => undefined);
  await assert.rejects(house.entry("ask", () => new lc.FakeToolCallingModel().invoke("hi"))(), /another copy.*house\.model/);
});

test("an attached graph from a second copy is accepted once it uses house.model", async () => {
  const [lc, { entrypoint }] = [await import(copyOf("langchain")), await import(copyOf("@langchain/langgraph"))];
  const { house } = await shop(langchain, imported, BUDGET);
  const ask = (name, model) =>
    house.attach(entrypoint(name, (text) => model.invoke(text))).invoke("hi", { configurable: { thread_id: name } });
  await assert.rejects(ask("bare", new lc.FakeToolCallingModel()), /another copy.*house\.model/);
  assert.equal((await ask("recorded", house.model(new lc.FakeToolCallingModel()))).text, "hi");
});

test("a graph from a second copy is refused if it has guards", async () => {
  const { ask, paid } = await shop(await import(copyOf("langchain")), imported, GUARDS);
  await assert.rejects(ask(), /another copy of LangGraph.*house\.attach\(graph\)/);
  assert.deepEqual(paid, []);
});

for (const [patch, options] of [
  ["graphs", GUARDS],
  ["tools", GUARDS],
  ["models", BUDGET],
]) {
  test(`without the patch of ${patch}, only a run that depends on it is refused`, async (t) => {
    const [needy, plain] = [await shop(langchain, imported, options), await shop(langchain, imported, {})];
    const warnings = t.mock.method(process, "emitWarning", () => undefined);
    undo[patch](t);
    await assert.rejects(needy.ask(), { name: "GuardError" });
    assert.deepEqual([needy.paid, await needy.house.runs("s")], [[], []]);
    await plain.ask();
    assert.deepEqual([plain.paid, warnings.mock.callCount()], [[1], 1]);
  });
}
