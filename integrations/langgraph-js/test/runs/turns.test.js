// Second messages and stops in graphs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Annotation, MemorySaver, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { ChatOpenAI } from "@langchain/openai";
import { createAgent, createMiddleware, tool } from "langchain";
import { StatehouseSaver } from "langgraph-checkpoint-statehouse";
import { StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { isRerun, RunLost } from "statehouse-client/runs";
import { z } from "zod";
import { until } from "../../../testing/runs/conversations.js";
import { serveOne } from "../../../testing/runs/declared.js";
import { Desk, testTurns } from "../../../testing/runs/turns.js";

const config = { configurable: { thread_id: "s" } };
const textOf = (state) => state.messages.at(-1).text;

async function collect(stream) {
  const chunks = [];
  for await (const chunk of await stream) {
    chunks.push(chunk);
  }
  return chunks;
}

function binding(agentOf, { isStream, options } = {}) {
  const build = (house, { db, namespace, url, pay }) => {
    const model = new ChatOpenAI({ model: "m", apiKey: "none", configuration: { baseURL: url } });
    const tools = [tool(pay, { name: "pay", schema: z.object({ order: z.string() }) })];
    const served = agentOf(house, {
      model,
      tools,
      checkpointer: isRerun() ? new MemorySaver() : new StatehouseSaver({ client: db, namespace }),
    });
    const stream = async (input, given) =>
      (await collect(served.stream(input, { ...given, streamMode: ["messages", "values"] }))).at(-1)[1];
    const say = (messages, signal) =>
      (isStream ? stream : served.invoke.bind(served))({ messages }, { ...config, signal }).then(textOf);
    const ask = async (text) => (isStream ? await collect(model.stream(text)) : [await model.invoke(text)])[0].text;
    return { served, say, ask, textOf };
  };
  return { Recorder: StatehouseMiddleware, options, build, returnsAtStop: true };
}

const attached = binding((house, parts) => house.attach(createAgent(parts)));
const withMiddleware = (house, parts) => createAgent({ ...parts, middleware: [house] });

testTurns("attached", attached);
testTurns("streamed with middleware", binding(withMiddleware, { isStream: true, options: { onMessage: "queue" } }));

test("a fork does not wait", async (t) => {
  const desk = await Desk.open(t, attached);
  const agent = await desk.agent();
  await agent.say("hello");
  const earlier = (await agent.served.graph.getState(config)).config;
  await desk.send(agent, "ramble");
  assert.equal(textOf(await agent.served.invoke({ messages: "instead" }, earlier)), "hello, instead");
});

test("a worker that is overtaken before it reads the thread writes nothing", async (t) => {
  const desk = await Desk.open(t, attached);
  let hasAcquired = false;
  const slow = await desk.staleAgent(async (body) => {
    await (hasAcquired && desk.gate);
    hasAcquired ||= /runs\.acquire/.test(body);
  });
  const [other, first] = [await desk.agent(), slow.say("think")];
  await until(async () => (await desk.statuses())[0] === "abandoned");
  const second = other.say("think");
  await until(() => desk.thoughts.length > 0);
  desk.proceed();
  await assert.rejects(first, RunLost);
  desk.thoughts[0]();
  assert.deepEqual([await second, await other.say("thanks")], ["think", "think, thanks"]);
});

const named = { configurable: { thread_id: "s", statehouse: { runId: "first" } } };

test("a redelivery ignores a turn that begins before it reads the thread", async (t) => {
  const desk = await Desk.open(t, attached);
  const [agent, other] = [await desk.agent(), await desk.agent()];
  await agent.served.invoke({ messages: "hello" }, named);
  const saver = agent.served.graph.checkpointer;
  const read = saver.getTuple.bind(saver);
  let begun;
  saver.getTuple = async (given) => {
    // Only the graph's own read has a signal.
    begun ??= given.signal && other.served.graph.updateState(config, { messages: "pay A" }, START);
    await begun;
    return read(given);
  };
  desk.proceed();
  assert.deepEqual([textOf(await agent.served.invoke({ messages: "hello" }, named)), desk.paid], ["hello", []]);
  assert.equal(textOf((await other.served.graph.getState(config)).values), "pay A");
});

test("a served redelivery gets the answer of its own turn", async (t) => {
  const desk = await Desk.open(t, attached);
  let hasAcquired = false;
  const slow = await desk.staleAgent(async (body) => {
    await (hasAcquired && desk.gate);
    hasAcquired ||= /runs\.acquire/.test(body);
  });
  const other = await desk.agent();
  await other.served.invoke({ messages: "hello" }, named);
  await other.say("thanks");
  const late = slow.served.invoke({ messages: "hello" }, named).catch(() => undefined);
  await until(async () => (await desk.statuses())[0] === "abandoned");
  assert.deepEqual(
    [textOf(await serveOne(other.house, other.served)), await other.say("bye")],
    ["hello", "hello, thanks, bye"],
  );
  desk.proceed();
  await late;
});

test("a redelivery to a graph without messages gets the state of its own turn", async (t) => {
  const counting = (house, { checkpointer }) =>
    house.attach(
      new StateGraph(Annotation.Root({ given: Annotation(), doubled: Annotation() }))
        .addNode("double", ({ given }) => ({ doubled: 2 * given }))
        .addEdge(START, "double")
        .compile({ checkpointer }),
      { name: "doubler" },
    );
  const { served } = await (await Desk.open(t, binding(counting))).agent();
  await served.invoke({ given: 1 }, named);
  await served.invoke({ given: 2 }, config);
  assert.deepEqual(await served.invoke({ given: 1 }, named), { given: 1, doubled: 2 });
  assert.deepEqual((await served.getState(config)).values, { given: 2, doubled: 4 });
});

test("a queued turn keeps the state that its predecessor's middleware has written", async (t) => {
  const stateSchema = z.object({ turns: z.number().default(0) });
  const middleware = [createMiddleware({ name: "count", stateSchema, afterAgent: ({ turns }) => ({ turns: turns + 1 }) })];
  const desk = await Desk.open(
    t,
    binding((house, parts) => house.attach(createAgent({ ...parts, middleware }))),
  );
  const agent = await desk.agent();
  await desk.send(agent, "pay A");
  await desk.send(agent, "thanks");
  await desk.leave(agent, "bye");
  desk.proceed();
  assert.equal((await serveOne(agent.house, agent.served)).turns, 3);
});

test("a graph that hides its recorder cannot queue", async (t) => {
  const hiding = (house, { model }) =>
    new StateGraph(MessagesAnnotation)
      .addNode("model", async ({ messages }) => ({ messages: [await house.model(model).invoke(messages)] }))
      .addEdge(START, "model")
      .compile({ checkpointer: new MemorySaver() });
  const agent = await (await Desk.open(t, binding(hiding))).agent({ onMessage: "queue" });
  await assert.rejects(agent.say("hello"), /onMessage cannot apply/);
});
