import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Agent, Runner, run, tool } from "@openai/agents";
import { NOT_DONE } from "statehouse-client/runs";
import { StatehouseRunner } from "statehouse-openai-agents";
import { z } from "zod";
import { unpatcher } from "../../../testing/runs/copies.js";
import { answer, office, serveOne, testDeclared } from "../../../testing/runs/declared.js";
import { modelOf, outcome } from "./binding.js";

const undo = unpatcher(Agent.prototype, Runner.prototype);
const parameters = z.object({ order: z.string() });
const agentOf = ({ name = "support", answer: script, tools, ...options }) =>
  new Agent({
    name,
    model: modelOf(script),
    tools: Object.entries(tools).map(([one, execute]) =>
      tool({ name: one, description: one, parameters, execute, ...options }),
    ),
  });

testDeclared("run", {
  Recorder: StatehouseRunner,
  attach(house, { unpatched: _, ...agent }) {
    const attached = house.attach(agentOf(agent));
    return (sessionId, text, statehouse) => outcome(house.run(attached, text, { sessionId, statehouse }));
  },
  plain: async (agent, text) => (await run(agentOf(agent), text)).finalOutput,
  unpatch(t) {
    undo(t);
    const { catch: original } = Promise.prototype;
    const set = () => assert.fail("Promise.prototype.catch was replaced");
    Object.defineProperty(Promise.prototype, "catch", { get: () => original, set });
    t.after(() => void Object.defineProperty(Promise.prototype, "catch", { value: original, writable: true }));
  },
  textOf: (result) => result.finalOutput ?? result,
});

test("serve leaves the run of another agent alone", async () => {
  const { house, paid, decide } = await office(StatehouseRunner, { guards: { pay: { approval: true } } });
  const [north, south] = ["north", "south"].map((name) =>
    agentOf({ name, answer, tools: { pay: () => paid.push(name) && name } }),
  );
  await house.run(south, "pay A", { sessionId: "s" });
  await house.run(north, "pay A", { sessionId: "t" });
  await decide();
  assert.equal((await serveOne(house, north, { concurrency: 1 })).finalOutput, "north");
  assert.deepEqual([paid, (await house.runs("s"))[0].status], [["north"], "ready"]);
});

test("the claim of a tool that can be reconciled outlasts the SDK's timeout", async () => {
  const reconcile = () => (paid.length > 0 ? "paid" : NOT_DONE);
  const { house, paid } = await office(StatehouseRunner, { guards: { pay: { key: ({ order }) => order, reconcile } } });
  const agent = agentOf({ answer, tools: { pay: () => sleep(300).then(() => paid.push("A")) }, timeoutMs: 10 });
  assert.deepEqual([await outcome(house.run(agent, "pay A", { sessionId: "s" })), paid], ["paid", ["A"]]);
});

test("an agent tool whose runner has no guards passes those of its caller", async () => {
  const { db, house, paid, decide } = await office(StatehouseRunner, { guards: { pay: { approval: true } } });
  const billing = new StatehouseRunner(db, "billing", { price: () => 0 });
  const subagent = billing.wrap(agentOf({ name: "billing", answer, tools: { pay: () => paid.push("A") && "paid" } }));
  const plan = { calls: [{ id: "c", name: "billing", args: { input: "pay A" } }] };
  const model = modelOf((messages) => (messages.length > 1 ? answer(messages) : plan));
  const agent = new Agent({ name: "support", model, tools: [subagent.asTool({ toolName: "billing" })] });
  await assert.rejects(house.run(agent, "go", { sessionId: "s" }), /needs the approval/);
  assert.deepEqual([[...paid], await decide(), (await serveOne(house, agent)).finalOutput], [[], 1, "paid"]);
});

test("inside an entry function, a run needs no session", async () => {
  const { house, pay } = await office(StatehouseRunner);
  assert.equal(
    (await house.entry("ask", () => house.run(agentOf({ answer, tools: { pay } }), "pay A"))()).finalOutput,
    "paid A",
  );
});
