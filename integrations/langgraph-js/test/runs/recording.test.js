import assert from "node:assert/strict";
import { test } from "node:test";
import { InMemoryCache } from "@langchain/core/caches";
import { MemorySaver } from "@langchain/langgraph";
import { AIMessage, createAgent, summarizationMiddleware, tool, toolStrategy } from "langchain";
import { Recording } from "statehouse-client/runs";
import { z } from "zod";
import { testCosts } from "../../../testing/runs/costs.js";
import { testDifferential } from "../../../testing/runs/differential.js";
import { ASIDE, PRICE } from "../../../testing/runs/model-server.js";
import { testTransparency } from "../../../testing/runs/transparency.js";
import { RESERVE, recordedTrial, trial, usd } from "../../../testing/runs/trial.js";
import * as binding from "./featured.js";

testCosts("LangChain", binding);
testTransparency("LangChain", binding);
testDifferential("LangChain", binding);

/** Three turns, of which the last two begin with a summary. */
const summarizing = {
  ...binding,
  async converse({ url, house, checkpointer = new MemorySaver() }) {
    const model = binding.modelAt(url);
    const summarizer = summarizationMiddleware({
      model,
      trigger: { messages: 3 },
      keep: { messages: 1 },
      summaryPrompt: `${ASIDE} {messages}`,
    });
    const agent = createAgent({ model, middleware: [summarizer, house], checkpointer });
    for (const messages of ["one", "two", "three"]) {
      await agent.invoke({ messages }, { configurable: { thread_id: "s" } });
    }
  },
};

test("summaries are charged and rerun, and are not taken for the user's input", async () => {
  const { db, house, spent } = await recordedTrial(summarizing, {});
  assert.deepEqual([spent, (await house.runs("s")).length], [usd(5 * PRICE), 3]);
  await (await Recording.fetch(db, "s")).rerun(async ({ inputs }) => {
    assert.deepEqual([inputs, (await trial(summarizing, {}, house)).requests], [["one", "two", "three"], []]);
  });
});

test("a summary that the budget refuses does not replace the conversation", async () => {
  const checkpointer = new MemorySaver();
  const { error } = await recordedTrial(summarizing, { checkpointer }, { limit: RESERVE });
  const { checkpoint, pendingWrites } = await checkpointer.getTuple({ configurable: { thread_id: "s" } });
  assert.deepEqual(
    [error.name, checkpoint.channel_values.messages.map(({ text }) => text)],
    ["QuotaExceeded", ["one", "done", "two"]],
  );
  assert.ok(!pendingWrites.some(([, channel]) => channel === "messages"));
});

test("a cache hit is free", async () => {
  const cache = new InMemoryCache();
  // The default key includes options that differ in each invocation of an agent.
  cache.makeDefaultKeyEncoder((prompt) => prompt);
  const fields = { cache };
  const converse = (given) => binding.converse(given).then(() => binding.converse(given));
  const { spent, events } = await recordedTrial({ ...binding, converse }, { fields });
  assert.deepEqual([spent, events.at(-1).extra.cost_basis], [PRICE, "cached"]);
});

test("a rejected response is charged if the fallback is below the recorder", async () => {
  const script = [{ text: '{"count":"many"}' }, { text: '{"count":3}' }];
  const { spent, output } = await recordedTrial(binding, { script, isStructured: true, hasFallback: true, isVariant: true });
  assert.deepEqual([spent, output.answer], [usd(2 * PRICE), { count: 3 }]);
});

test("a retry inside the provider package has a reservation of its own", async () => {
  const features = { script: [{ status: 500 }], fields: { maxRetries: 3 } };
  const [free, limited] = await Promise.all([100, RESERVE].map((limit) => recordedTrial(binding, features, { limit })));
  assert.deepEqual([free.spent, limited.spent, limited.requests.length], [usd(RESERVE + PRICE), RESERVE, 1]);
});

test("a union of output schemas works", async () => {
  const format = toolStrategy(
    ["Yes", "No"].map((title) => ({ title, type: "object", properties: { pin: { type: "string" } } })),
  );
  const { output, spent } = await recordedTrial(binding, { script: [{ calls: [["No"]] }], format });
  assert.deepEqual([output.answer, spent], [{ pin: "1" }, PRICE]);
});

test("an earlier middleware can retry a tool, and its giving up is rerun", async () => {
  for (const call of [["fail"], ["look", { pin: 1 }]]) {
    const features = { script: [{ calls: [call] }], hasRetries: true };
    const { db, house, events, requests } = await recordedTrial(binding, features);
    assert.equal(events.filter(({ type }) => type === "error").length, 3);
    assert.deepEqual(requests, (await trial(binding, features)).requests);
    const again = await (await Recording.fetch(db, "s")).rerun(() => trial(binding, features, house));
    assert.deepEqual([again.error, again.requests], [undefined, []]);
  }
});

test("a tool error that the model got at once, as in version 0.2, is rerun under a retry middleware", async () => {
  const features = { script: [{ calls: [["fail"]] }], hasRetries: true };
  const { db } = await recordedTrial(binding, features, { toolErrors: "message" });
  const again = await (await Recording.fetch(db, "s")).rerun(() =>
    trial(binding, features, new binding.Recorder(db, "support")),
  );
  assert.deepEqual([again.error, again.requests], [undefined, []]);
});

test("a tool node records the exception that it handles", async () => {
  const converse = ({ house, tools }) => {
    const node = house.toolNode([tool(tools.fail, { name: "fail", schema: z.object({}) })]);
    return house.within("s", () =>
      node.invoke([new AIMessage({ content: "", tool_calls: [{ id: "1", name: "fail", args: {} }] })]),
    );
  };
  const { events } = await recordedTrial({ ...binding, converse }, {});
  assert.deepEqual(
    events.map(({ type }) => type),
    ["tool_called", "error", "tool_result"],
  );
});
