// A graph's own interrupts, its result, and the streams of house.model.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeListChatModel } from "@langchain/core/utils/testing";
import { Command, interrupt, MemorySaver, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { ChatOpenAI } from "@langchain/openai";
import { createAgent, humanInTheLoopMiddleware, tool } from "langchain";
import { StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { Recording } from "statehouse-client/runs";
import { testClient } from "statehouse-client/testing";
import { z } from "zod";
import { all, each, events, testOwnApprovals } from "../../../testing/runs/interrupts.js";
import { MODEL } from "../../../testing/runs/model-server.js";
import { OLD, worldOf } from "../../../testing/runs/rerun-world.js";

const schema = z.object({ order: z.string(), amount: z.number().default(0) });
const llm = new FakeListChatModel({ responses: ["net"] });
const config = (thread_id = "s", runId = undefined) => ({ configurable: { thread_id, statehouse: { runId } } });
const said = (content) => ({ messages: [{ role: "user", content }] });
const answer = (resume, update) => new Command({ resume, update });

testOwnApprovals(({ db, url, functions, options }, stream, returnDirect) => {
  const house = new StatehouseMiddleware(db, "support", options());
  const agent = createAgent({
    model: new ChatOpenAI({ model: MODEL, apiKey: "none", configuration: { baseURL: url }, maxRetries: 0 }),
    systemPrompt: OLD,
    tools: Object.entries(functions).map(([name, run]) => tool(run, { name, schema, returnDirect })),
    middleware: [humanInTheLoopMiddleware({ interruptOn: { refund: !returnDirect } }), house],
    checkpointer: new MemorySaver(),
  });
  const ask = async (session, text, reply) => {
    const decisions = [reply === true ? { type: "approve" } : { type: "reject", message: reply }];
    for (const input of [said(text), ...(reply ? [answer({ decisions })] : [])]) {
      await all(await agent.stream(input, { ...config(session), streamMode: stream ? "messages" : "values" }));
    }
  };
  return [house, ask];
});

async function build(first = () => said(interrupt("Which cost center?")), options = {}) {
  const db = await testClient({ timeoutMs: 60_000 });
  const house = new StatehouseMiddleware(db, "payables");
  const graph = new StateGraph(MessagesAnnotation)
    .addSequence({
      first,
      clerk: async ({ messages }) => ({ messages: [await house.model(llm).invoke(messages)] }),
      tools: house.toolNode([]),
    })
    .addEdge(START, "first")
    .compile({ checkpointer: new MemorySaver(), ...options });
  return { db, house, graph };
}

async function checkReruns({ db, graph }, inputs) {
  for (const input of inputs) {
    await graph.invoke(input, config());
  }
  const expected = each((await graph.getState(config())).values.messages, "text");
  for (const model of ["recorded", "live"]) {
    let thread;
    const converse = async ({ id, turns }) => {
      for (const { text } of turns) {
        thread = config(id);
        await graph.invoke(said(text), thread);
      }
    };
    await (await Recording.fetch(db, "s")).rerun(converse, { model });
    assert.deepEqual(each((await graph.getState(thread)).values.messages, "text"), expected);
  }
}

test("an answer with its own id continues the run, and is recorded once", async () => {
  const { db, house, graph } = await build();
  for (const id of ["m1", "m1", "m2", "m2"]) {
    await graph.invoke(id === "m1" ? said("pay") : answer("CC-7"), config("s", id));
  }
  assert.deepEqual(each(await events(db, "interrupt_raised", "interrupt_answered"), "value"), ["Which cost center?", "CC-7"]);
  assert.deepEqual(each(await house.runs("s"), "status"), ["completed"]);
});

test("each turn of a rerun gets its own answer", async () => {
  await checkReruns(await build(), [said("a"), answer("CC-1", said("thanks")), said("unanswered"), said("b"), answer("CC-2")]);
});

test("a breakpoint and a repeated question are rerun", async () => {
  const parts = await build(() => said(interrupt("?") + interrupt("?")), { interruptBefore: ["clerk"] });
  await checkReruns(parts, [said("pay"), answer("a"), answer("b"), null]);
  assert.deepEqual(each(await events(parts.db, "interrupt_raised"), "node"), ["first", "first", "clerk"]);
});

test("a consumer can leave at the interrupt and answer at once", async () => {
  const { db, house, graph } = await build();
  for await (const chunk of await graph.stream(said("pay"), config())) {
    assert.ok(chunk.__interrupt__);
    break;
  }
  await graph.invoke(answer("CC-7"), config());
  assert.deepEqual(each(await house.runs("s"), "status"), ["completed"]);
  assert.equal((await events(db, "interrupt_raised", "interrupt_answered")).length, 2);
});

test("house.model streams its chunks", async () => {
  const chunks = [];
  const parts = await build(async ({ messages }) => {
    chunks.push(each(await all(await parts.house.model(llm).stream(messages)), "text").join("|"));
  });
  await checkReruns(parts, [said("terms?")]);
  assert.deepEqual(chunks, ["n|e|t", "net", "n|e|t"]);
  assert.equal((await events(parts.db, "llm_response", "error")).length, 2);
});

test("a rerun leaves an interrupt to code that answers it", async () => {
  const { db, graph } = await build();
  const converse = async ({ id }) => {
    for (const text of "ab") {
      const [question] = (await graph.invoke(said(text), config(id))).__interrupt__;
      assert.equal((await graph.getState(config(id))).tasks[0].interrupts[0].id, question.id);
      assert.deepEqual(Object.keys(await graph.invoke(answer(`CC-${text}`), config(id))), ["messages"]);
    }
  };
  await converse({ id: "s" });
  const recording = await Recording.fetch(db, "s");
  await recording.rerun(converse);
  const { status, now } = await recording.rerun(converse, { model: "live" });
  assert.deepEqual([status, now.answers], ["same", ["net", "net"]]);
});

test("an offline rerun pauses where a tool's guarded function waited", async (t) => {
  const { db, url, functions } = await worldOf(t, { recorded: { A: ["refund A 80"] } });
  const house = new StatehouseMiddleware(db, "support");
  const pay = house.guard({ name: "pay", key: ({ order }) => order, approval: true }, functions.refund);
  const agent = createAgent({
    model: new ChatOpenAI({ model: MODEL, apiKey: "none", configuration: { baseURL: url } }),
    tools: [tool((args) => pay(args), { name: "refund", schema })],
    middleware: [house],
    checkpointer: new MemorySaver(),
  });
  const ask = async ({ id }) => (await agent.invoke(said("A"), config(id))).__interrupt__[0].value;
  const pause = await ask({ id: "s" });
  assert.deepEqual(await (await Recording.fetch(db, "s")).rerun(ask), pause);
});
