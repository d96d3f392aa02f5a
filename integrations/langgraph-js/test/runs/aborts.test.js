// Work that outlives its run. In the first superstep of a resumption, LangGraph does not pass an abort on to a graph that a
// node invokes without its config.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { MemorySaver, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { createAgent, tool } from "langchain";
import { resume, StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { z } from "zod";
import { answer, office } from "../../../testing/runs/declared.js";
import { Answering, outcome } from "./adapter.js";

const input = { messages: [["user", "pay A"]] };
const guard = { key: ({ order }) => order, approval: true };

const toolOf = (pay) => tool(pay, { name: "pay", schema: z.object({ order: z.string() }) });
const agentOf = (pay, options) => createAgent({ model: new Answering(answer), tools: [toolOf(pay)], ...options });

function graphOf(node) {
  const builder = new StateGraph(MessagesAnnotation).addNode("support", node).addEdge(START, "support");
  return builder.compile({ checkpointer: new MemorySaver() });
}

/** Resolves once the run has been released, which is later than its caller gets the error. */
async function abort(house, stop) {
  await sleep(0);
  stop.abort();
  while ((await house.runs("s"))[0].status === "running") {
    await sleep(10);
  }
}

for (const binding of ["attach", "the middleware"]) {
  for (const [guarded, moment] of [
    ["a function", "before the nested graph"],
    ["a function", "inside the tool"],
    ["a tool", "before the nested graph"],
  ]) {
    test(`with ${binding}, an approved call of ${guarded} survives an abort ${moment}`, async () => {
      const { house, paid, decide } = await office(
        StatehouseMiddleware,
        guarded === "a tool" ? { guards: { pay: guard } } : {},
      );
      const bank = ({ order }) => `paid ${paid.push(order) && order}`;
      const pay = guarded === "a tool" ? bank : house.guard({ name: "transfer", ...guard }, bank);
      const stop = new AbortController();
      let [aborted, nested] = [];
      const reach = async (place) => {
        if (aborted && place === moment && !stop.signal.aborted) {
          await abort(house, stop);
        }
      };
      const agent = agentOf((args) => reach("inside the tool").then(() => pay(args)), {
        middleware: binding === "attach" ? [] : [house],
      });
      const support = ({ messages }) => {
        nested = reach("before the nested graph").then(() => agent.invoke({ messages }));
        return nested;
      };
      const graph = house.attach(graphOf(support));
      await graph.invoke(input, { configurable: { thread_id: "s" } });
      await decide();

      aborted = assert.rejects(resume(graph, "s", { signal: stop.signal }));
      await aborted;
      await Promise.allSettled([nested]);

      assert.deepEqual([outcome(await resume(graph, "s")), paid], ["paid A", ["A"]]);
    });
  }
}

for (const [what, invoke] of [
  ["a graph", (pay) => agentOf(pay).invoke(input)],
  ["a graph on another thread", (pay) => agentOf(pay).invoke(input, { configurable: { thread_id: "t" } })],
  ["a tool", (pay) => toolOf(pay).invoke({ order: "A" })],
]) {
  test(`a node that invokes ${what} after an abort does not evade the guard`, async () => {
    const { house, paid } = await office(StatehouseMiddleware, { guards: { pay: guard } });
    const stop = new AbortController();
    let [attempts, nested] = [0];
    const support = () => {
      assert.ok(attempts++ > 0, "crash");
      nested = abort(house, stop).then(() => invoke(({ order }) => `paid ${paid.push(order) && order}`));
      return nested;
    };
    const graph = house.attach(graphOf(support));
    await assert.rejects(graph.invoke(input, { configurable: { thread_id: "s" } }), /crash/);
    await assert.rejects(resume(graph, "s", { signal: stop.signal }));

    const [{ reason }] = await Promise.allSettled([nested]);
    assert.deepEqual([reason?.name, paid], ["RunLost", []]);
  });

  test(`a task that invokes ${what} after its run has completed does not evade the guard`, async () => {
    const { db, house, paid } = await office(StatehouseMiddleware, { guards: { pay: guard } });
    let nested;
    const support = () => {
      nested = completed.then(() => invoke(({ order }) => `paid ${paid.push(order) && order}`));
      return {};
    };
    const completed = house.attach(graphOf(support)).invoke(input, { configurable: { thread_id: "s" } });
    await completed;

    await Promise.allSettled([nested]);
    assert.deepEqual([paid, (await db.approvals("").pending()).length], [[], 1]);
  });
}
