import assert from "node:assert/strict";
import { test } from "node:test";
import { Agent, MemorySession, setDefaultModelProvider, tool } from "@openai/agents";
import { testHouses } from "statehouse-client/testing";
import { House, isPause } from "statehouse-openai-agents/house";
import { z } from "zod";
import { answer } from "../../../testing/runs/script.js";
import { runSnippet } from "../../../testing/runs/snippet.js";
import { modelOf } from "./model.js";

test("the manual's agent refunds once, after its approval", async (t) => {
  const [db, refunded] = [await testHouses(t), []];
  const model = modelOf((messages) => answer(messages.length > 1 ? messages : [{ role: "user", text: "refund A1" }]));
  setDefaultModelProvider({ getModel: () => model });
  const own = {
    refund: ({ order }) => refunded.push(order),
    description: "Refunds an order.",
    parameters: z.object({ order: z.string() }),
    session: new MemorySession({ sessionId: "s" }),
  };
  const approved = await runSnippet("openai-agents-js.md", db, { Agent, tool, House, isPause, ...own });
  const runs = await new House("support").runs("s");
  assert.deepEqual([approved, refunded, runs.map(({ status }) => status)], [["refund"], ["A1"], ["completed"]]);
});
