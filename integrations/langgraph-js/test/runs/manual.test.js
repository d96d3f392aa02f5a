import assert from "node:assert/strict";
import { test } from "node:test";
import { Annotation, MemorySaver, START, StateGraph } from "@langchain/langgraph";
import { House } from "langgraph-checkpoint-statehouse/house";
import { testHouses } from "statehouse-client/testing";
import { runSnippet } from "../../../testing/runs/snippet.js";

test("the manual's graph pays once, after its approval", async (t) => {
  const [db, paid, bill] = [await testHouses(t), [], { invoice: "A", amount: 900 }];
  const builder = new StateGraph(Annotation.Root({ bill: Annotation(), receipt: Annotation() })).addEdge(START, "pay");
  const transfer = (args) => ({ receipt: paid.push(args) });
  const approved = await runSnippet("langgraph-js.md", db, { House, builder, transfer, bill, checkpointer: new MemorySaver() });
  const runs = await new House("payables").runs("bill-7");
  assert.deepEqual([approved, paid, runs.map(({ status }) => status)], [["pay"], [bill], ["completed"]]);
});
