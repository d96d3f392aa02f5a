/** Data that a release stored can be read and continued. */

import { Annotation, START, StateGraph } from "@langchain/langgraph";
import { expect, test } from "vitest";
import { StatehouseSaver, StatehouseStore } from "../src/index.js";

const NODES = process.env.STATEHOUSE_TEST_RELEASED?.split(",") ?? [];
const State = Annotation.Root({
  messages: Annotation<string[]>({ reducer: (all, more) => [...all, ...more], default: () => [] }),
});

test("a released thread resumes", async () => {
  expect(NODES, "./scripts/check-typescript --long starts the nodes").not.toEqual([]);
  for (const addresses of NODES) {
    const graph = new StateGraph(State)
      .addNode("find", () => ({ messages: ["ran again"] }))
      .addNode("book", () => ({ messages: ["booked"] }))
      .addEdge(START, "find")
      .addEdge("find", "book")
      .compile({ checkpointer: new StatehouseSaver({ addresses, namespace: "langgraph-js", timeoutMs: 60_000 }) });
    const thread = { configurable: { thread_id: "trip/1" } };

    await graph.invoke(null, thread);

    const history: string[][] = [];
    for await (const state of graph.getStateHistory(thread)) {
      history.push(state.values.messages);
    }
    const all = ["a seat for Zoë", "seat 7A is free", "booked"];
    expect(history).toEqual([all, all.slice(0, 2), all.slice(0, 1), []]);
  }
});

test("released threads appear in listings across threads", async () => {
  expect(NODES).not.toEqual([]);
  for (const addresses of NODES) {
    const saver = new StatehouseSaver({ addresses, namespace: "langgraph-js", timeoutMs: 60_000 });
    const { value } = await saver.list({}, { filter: { source: "input" } }).next();
    expect(value?.config.configurable?.thread_id).toBe("trip/1");
  }
});

test("released items are found and replaced", async () => {
  expect(NODES).not.toEqual([]);
  for (const addresses of NODES) {
    const store = new StatehouseStore({ addresses, namespace: "langgraph-js", timeoutMs: 60_000 });
    expect((await store.get(["users", "bob"], "a/b"))?.value).toEqual({ food: "tea", stars: 2 });

    await store.put(["users", "bob"], "a/b", { stars: 4 });

    const found = Object.fromEntries((await store.search(["users"])).map(({ key, value }) => [key, value]));
    expect(found).toEqual({ taste: { food: "soup", stars: 5 }, "a/b": { stars: 4 } });
  }
});
