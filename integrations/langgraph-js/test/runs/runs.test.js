import assert from "node:assert/strict";
import { test } from "node:test";
import { ChatAnthropic } from "@langchain/anthropic";
import { Command, MemorySaver } from "@langchain/langgraph";
import { ChatOpenAI } from "@langchain/openai";
import { createAgent, createMiddleware, HumanMessage, ToolMessage, tool } from "langchain";
import { StatehouseStore } from "langgraph-checkpoint-statehouse";
import { StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { Recording } from "statehouse-client/runs";
import { newNamespace } from "statehouse-client/testing";
import { z } from "zod";
import { eventsOf, setUp, testBehavior, testProviders } from "../../../testing/runs/contract.js";
import { GPT, PNG } from "../../../testing/runs/provider.js";
import { payments, shop } from "../../../testing/runs/shop.js";
import { build, threadsOf } from "./binding.js";

testBehavior("createAgent", build);
testBehavior("plain graph", (given) => build({ ...given, isPlain: true }));

testProviders("LangChain", async ({ db, url, model, isStream }) => {
  const common = { model, apiKey: "none", maxRetries: 0 };
  const agent = createAgent({
    model:
      model === GPT
        ? new ChatOpenAI({ ...common, configuration: { baseURL: url } })
        : new ChatAnthropic({ ...common, anthropicApiUrl: url }),
    tools: [tool(() => "41", { name: "lookup", description: "Finds a price.", schema: z.object({ order: z.string() }) })],
    middleware: [new StatehouseMiddleware(db, "support")],
    checkpointer: new MemorySaver(),
  });
  const contentBlocks = [
    { type: "text", text: "What does this cost?" },
    { type: "image", mimeType: "image/png", data: PNG },
  ];
  const config = { configurable: { thread_id: "s" }, streamMode: isStream ? ["values", "messages"] : ["values"] };
  let answer;
  for await (const [mode, state] of await agent.stream({ messages: [new HumanMessage({ contentBlocks })] }, config)) {
    answer = mode === "values" ? state.messages.at(-1).text : answer;
  }
  return answer;
});

test("the items that the store returns to a tool or a middleware explain a call", async () => {
  const { db, bank } = await setUp(build);
  const store = new StatehouseStore({ client: db, namespace: newNamespace() });
  await Promise.all(["promo", "other", "tone"].map((key) => store.put(["notes"], key, { key, price: "410" })));
  const given = shop(db, bank);
  given.tools.lookup.run = async (_, config) =>
    (await config.store.search(["notes"], { filter: { key: "promo" } }))[0].value.price;
  const tone = createMiddleware({
    name: "tone",
    beforeAgent: async (_, runtime) => void (await runtime.store.get(["notes"], "tone")),
  });
  const { house, ask } = build({ ...given, store, later: [tone] });
  await house.within("s", () => ask("s", "A"));
  const { payload } = (await eventsOf(db, "s")).findLast(({ type }) => type === "tool_called");
  assert.deepEqual(
    (await house.explain("s", payload.call_id)).map(({ key, tool }) => `${key} ${tool}`),
    ["notes/=promo lookup", "notes/=tone "],
  );
});

test("a later middleware can neither repeat a guarded tool nor change its arguments", async () => {
  const { bank, agent } = await setUp(build);
  const wrapping = (wrapToolCall) => agent({}, { later: [createMiddleware({ name: "later", wrapToolCall })] });
  await wrapping(async (request, handler) => (await handler(request)) && handler(request)).ask("s", "A");
  const raised = (request, handler) =>
    handler({ ...request, toolCall: { ...request.toolCall, args: { order: "B", amount: 99 } } });
  await assert.rejects(wrapping(raised).ask("t", "B"), /changed the arguments of refund/);
  assert.deepEqual(payments(bank), ["A 41"]);
});

test("a rerun restores a tool's Command, and refuses the stored checkpointer", async () => {
  const { db, bank } = await setUp(build);
  const given = shop(db, bank);
  given.tools.lookup.run = (_, { toolCallId }) =>
    new Command({ update: { messages: [new ToolMessage({ content: "7", tool_call_id: toolCallId })] } });
  await build(given).ask("s", "A");
  const recording = await Recording.fetch(db, "s");
  assert.equal(await recording.rerun(() => build({ ...given, isRerun: true }).ask("t", "A")), "paid");
  await assert.rejects(
    recording.rerun(() => build(given).ask("t", "A")),
    /in-memory checkpointer/,
  );
  assert.deepEqual(payments(bank), ["A 7"]);
});

test("forgetThread erases the checkpoints, the recorded run, the approval and the tool result", async () => {
  const { db, bank, agent } = await setUp(build);
  const { ask, resume, checkpointer } = agent({ guard: { approval: true } });
  for (const name of ["erased", "kept"]) {
    const { id } = await ask(`${name}-id`, `${name}-order`);
    await db.approvals("ada").approve(await db.approvals("ada").get(id), "ada");
    assert.equal(await resume(`${name}-id`), "paid");
  }

  await checkpointer.forgetThread("erased-id", { reason: "test" });

  for (const { erasures } of [db, db.with({ namespace: threadsOf(db) })]) {
    for (const part of ["id", "order"]) {
      assert.equal((await erasures.find(`erased-${part}`).next()).value, undefined);
      assert.notEqual((await erasures.find(`kept-${part}`).next()).value, undefined);
    }
  }
  assert.equal((await ask("erased-id", "new-order")).kind, "approval");
  assert.equal((await eventsOf(db, "erased-id"))[0].type, "user_message");
  assert.equal(payments(bank).length, 2);
});
