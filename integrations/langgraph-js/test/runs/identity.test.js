// Calls without a key, made by an agent inside a tool or a node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemorySaver, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { createAgent, tool } from "langchain";
import { resume, StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { Statehouse } from "statehouse-client";
import { newNamespace, testAddress } from "statehouse-client/testing";
import { z } from "zod";
import { Answering, outcome } from "./adapter.js";

const input = { messages: [["user", "pay"]] };
const shapes = [
  ["in sequence, with approvals", true, async (ask) => [await ask(), await ask()]],
  ["at once", false, (ask) => Promise.all([ask(), ask()])],
];

for (const [shape, approval, twice] of shapes) {
  test(`two equal subagents both pay ${shape}, although their call ids are the same`, async () => {
    const db = new Statehouse({ addresses: await testAddress(), namespace: newNamespace() });
    const calling = (name) =>
      new Answering((messages) => (messages.length > 1 ? messages.at(-1) : { calls: [{ id: "call_0", name, args: {} }] }));
    let payments = 0;
    const pay = tool(() => `#${++payments}`, { name: "pay", schema: z.object({}) });
    const clerk = createAgent({ model: calling("pay"), tools: [pay] });
    const delegate = tool(async () => (await twice(() => clerk.invoke(input))).map(outcome).join(), {
      name: "delegate",
      schema: z.object({}),
    });
    const middleware = [new StatehouseMiddleware(db, "support", { guards: { pay: { approval } } })];
    const agent = createAgent({
      model: calling("delegate"),
      tools: [pay, delegate],
      middleware,
      checkpointer: new MemorySaver(),
    });

    let state = await agent.invoke(input, { configurable: { thread_id: "s" } });
    while (state.__interrupt__) {
      const [request] = await db.approvals("").pending();
      await db.approvals("").approve(request, "ada");
      state = await resume(agent, "s");
    }
    assert.equal(payments, 2);
  });
}

for (const approval of [false, true]) {
  test(`a node that is retried after its agent has answered pays once, ${approval ? "with" : "without"} an approval`, async () => {
    const db = new Statehouse({ addresses: await testAddress(), namespace: newNamespace() });
    let [payments, attempts, plans] = [0, 0, 0];
    const clerk = createAgent({
      model: new Answering((messages) =>
        messages.length > 1 ? messages.at(-1) : { calls: [{ id: `call_${plans++}`, name: "pay", args: {} }] },
      ),
      tools: [tool(() => `#${++payments}`, { name: "pay", schema: z.object({}) })],
      middleware: [new StatehouseMiddleware(db, "support", { guards: { pay: { approval } } })],
    });
    const settle = async () => {
      const state = await clerk.invoke(input);
      if (++attempts < 3) {
        throw new Error("the mail server is down");
      }
      return state;
    };
    const graph = new StateGraph(MessagesAnnotation)
      .addNode("settle", settle, { retryPolicy: { initialInterval: 1, jitter: false, logWarning: false } })
      .addEdge(START, "settle")
      .compile({ checkpointer: new MemorySaver() });

    let state = await graph.invoke(input, { configurable: { thread_id: "s" } });
    if (approval) {
      await db.approvals("").approve((await db.approvals("").pending())[0], "ada");
      state = await resume(graph, "s");
    }
    assert.deepEqual([state.messages.at(-2).text, payments, attempts], ["#1", 1, 3]);
  });
}
