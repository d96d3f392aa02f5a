import assert from "node:assert/strict";
import { test } from "node:test";
import { ToolMessage } from "@langchain/core/messages";
import { DynamicStructuredTool, StructuredTool } from "@langchain/core/tools";
import { MemorySaver } from "@langchain/langgraph";
import { Pregel } from "@langchain/langgraph/pregel";
import { createAgent, tool } from "langchain";
import { House } from "langgraph-checkpoint-statehouse/house";
import { testHouses } from "statehouse-client/testing";
import { z } from "zod";
import { callsIn, decide, testHouse } from "../../../testing/runs/house.js";
import { answer, serveOne } from "../../../testing/runs/script.js";
import { Answering } from "./model.js";

const toolOf = (run, name = "pay") =>
  typeof run === "function" ? tool(run, { name, schema: z.object({ order: z.string() }) }) : run;
const agentOf = ({ answer: script, tools }, checkpointer) =>
  createAgent({
    model: new Answering(script),
    tools: Object.entries(tools).map(([name, run]) => toolOf(run, name)),
    checkpointer,
  });
const input = (text) => ({ messages: [["user", text]] });
const textOf = (state) => state.__interrupt__?.[0].value ?? state.messages?.at(-1).text ?? state;

function attach(house, agent) {
  const attached = house.attach(agentOf(agent, new MemorySaver()));
  return (thread_id, text) => attached.invoke(input(text), { configurable: { thread_id } }).then(textOf);
}

const methods = () => [StructuredTool.prototype.call, Pregel.prototype._streamIterator].map(({ name }) => name);
new House("support");
const beforeAttach = methods();

testHouse({ House, attach, textOf, plain: (agent, text) => agentOf(agent, false).invoke(input(text)).then(textOf) });

test("only attach patches the framework, and it leaves the invocations of other graphs alone", () => {
  assert.deepEqual(
    [beforeAttach, methods()],
    [
      ["call", "_streamIterator"],
      ["replacement", "_streamIterator"],
    ],
  );
});

test("guardTool guards a copy of a tool, whose call has one record", async (t) => {
  const [db, house, paid] = [await testHouses(t), new House("support", { price: () => 0 }), []];
  const original = toolOf(({ order }) => `paid ${paid.push(order) && order}`);
  const pay = house.guardTool({ name: "pay", key: ({ order }) => order, approval: true }, original);
  const say = attach(house, { answer, tools: { pay } });
  assert.deepEqual([(await say("s", "pay A")).kind, await decide(db), paid], ["approval", 1, []]);
  assert.deepEqual([textOf(await serveOne(house)), await say("t", "pay A"), paid], ["paid A", "paid A", ["A"]]);
  assert.equal(await callsIn(db, "s"), 1);
  assert.notEqual(pay, original);
  assert.throws(() => house.guard({ name: "pay", key: ({ order }) => order }, original), /guardTool/);
});

test("a guarded tool's error result is an unknown outcome", async (t) => {
  await testHouses(t);
  const house = new House("support", { price: () => 0 });
  const pay = house.guardTool(
    { name: "pay", key: ({ order }) => order },
    toolOf(() => new ToolMessage({ content: "timeout", status: "error", tool_call_id: "" })),
  );
  assert.equal((await attach(house, { answer, tools: { pay } })("s", "pay A")).kind, "outcome_unknown");
});

test("an agent that is not attached tells its model that a call may have taken effect", async (t) => {
  await testHouses(t);
  const pay = new House("support").guard({ name: "pay", key: "order" }, () => Promise.reject(new Error("timeout")));
  const state = await agentOf({ answer, tools: { pay } }).invoke(input("pay A"));
  assert.match(textOf(state), /may have taken effect: do not report it as failed, and do not repeat it/);
});

test("a resumed run fails if its tool no longer reaches the call that was in flight", async (t) => {
  await testHouses(t);
  const [house, paid] = [new House("support", { price: () => 0 }), []];
  const wire = house.guard({ name: "wire", key: "order" }, ({ order }) => {
    throw new Error(`timeout ${paid.push(order)}`);
  });
  const pay = ({ order }) => (paid.length > 0 ? "not paid" : wire({ order }));
  const agent = house.attach(agentOf({ answer, tools: { pay } }, new MemorySaver()));
  const config = { configurable: { thread_id: "s" } };
  assert.equal(textOf(await agent.invoke(input("pay A"), config)).kind, "outcome_unknown");
  await assert.rejects(agent.invoke(null, config), /without the result of its call wire\/A/);
  assert.equal((await house.runs("s"))[0].status, "failed");
});

test("a subclass that does more than call its guarded function has its own record, so a rerun withholds it", async (t) => {
  await testHouses(t);
  const [house, effects] = [new House("support", { price: () => 0 }), []];
  class Mailing extends DynamicStructuredTool {
    _call(...call) {
      effects.push("mail");
      return super._call(...call);
    }
  }
  const func = house.guard({ name: "pay", key: ({ order }) => order }, ({ order }) => `paid ${effects.push(order) && order}`);
  const pay = new Mailing({ name: "pay", description: "Pays.", schema: z.object({ order: z.string() }), func });
  const say = attach(house, { answer, tools: { pay } });
  await say("s", "pay A");
  assert.equal(await (await house.recording("s")).rerun(({ id }) => say(id, "pay A")), "paid A");
  assert.deepEqual(effects, ["mail", "A"]);
});
