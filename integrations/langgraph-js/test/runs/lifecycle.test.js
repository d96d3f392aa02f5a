import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, interrupt, MemorySaver, MessagesAnnotation, Send, START, StateGraph } from "@langchain/langgraph";
import { createAgent, createMiddleware, ToolMessage, tool } from "langchain";
import { StatehouseSaver } from "langgraph-checkpoint-statehouse";
import { resume, StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { Recording, RunPaused } from "statehouse-client/runs";
import { testClient } from "statehouse-client/testing";
import { z } from "zod";
import { until } from "../../../testing/runs/conversations.js";
import { Answering, outcome } from "./adapter.js";
import { threadsOf } from "./binding.js";

const simple = (name, run) => tool(run, { name, schema: z.object({ order: z.string() }) });
const thread = (statehouse, thread_id = "s") => ({ configurable: { thread_id, statehouse } });
const say = (agent, text, config = thread()) => agent.invoke({ messages: [["user", text]] }, config).then(outcome);
const statuses = async (house) => (await house.runs("s")).map(({ status }) => status);
const call = (name, order) => ({ calls: [{ id: randomUUID(), name, args: { order } }] });

/** Calls a tool with the user's message as the order, unless that is a question, and answers with its result. */
const calling = (name) =>
  new Answering((messages) => {
    const { role, text } = messages.at(-1);
    return role === "tool" || text.endsWith("?") ? { text } : call(name, text);
  });

async function setUp(guard, options = {}, client = {}) {
  const db = await testClient(client);
  const paid = [];
  const house = new StatehouseMiddleware(db, "support", { guards: { pay: guard }, price: () => 0, ...options });
  const pay = simple("pay", ({ order }) => `paid ${paid.push(order) && order}`);
  const build = (more = {}) =>
    createAgent({ model: calling("pay"), tools: [pay], middleware: [house], checkpointer: new MemorySaver(), ...more });
  const approveAll = async () =>
    Promise.all((await db.approvals("").pending()).map((one) => db.approvals("").approve(one, "ada")));
  return { db, house, paid, pay, build, approveAll };
}

test("the middleware adds no graph node, and a graph without it contacts no server", async () => {
  let requests = 0;
  const { build, paid } = await setUp(
    { approval: true },
    { onMessage: "refuse" },
    { fetch: (...args) => ++requests && fetch(...args) },
  );
  const [recorded, plain] = [build(), build({ middleware: [] })];
  assert.deepEqual(Object.keys(recorded.graph.nodes), Object.keys(plain.graph.nodes));
  assert.equal(await say(plain, "A", thread({ runId: "r" })), "paid A");
  await plain.invoke(null, thread({ unrelated: true }));
  assert.deepEqual([paid, requests], [["A"], 0]);
});

test("a misspelled run option is refused", async () => {
  const { build } = await setUp({});
  await assert.rejects(say(build(), "A", thread({ lables: {} })), /unknown run option lables/);
});

test("a refused message is not stored in the thread", async () => {
  const { build } = await setUp({ approval: true }, { onMessage: "refuse" });
  const agent = build();
  await say(agent, "A");
  const before = await agent.getState(thread());
  await assert.rejects(say(agent, "any news?"), RunPaused);
  assert.deepEqual((await agent.getState(thread())).config, before.config);
});

for (const streamMode of ["values", "messages"]) {
  test(`the application's interrupt pauses the run, and its answer continues it, streaming ${streamMode}`, async () => {
    const { build, house, pay } = await setUp({});
    const agent = build({ model: calling("ask"), tools: [pay, simple("ask", () => interrupt("sure?"))] });
    await (await agent.stream({ messages: [["user", "A"]] }, { ...thread(), streamMode })).pipeTo(new WritableStream());
    assert.deepEqual(await statuses(house), ["paused"]);
    assert.equal(outcome(await agent.invoke(new Command({ resume: "yes" }), thread())), "yes");
    assert.deepEqual(await statuses(house), ["completed"]);
  });
}

test("a stream that is dropped ends its run, and one that is canceled can be resumed", async () => {
  const { build, house, paid, pay } = await setUp({});
  await build().stream({ messages: [["user", "A"]] }, thread());
  await until(async () => (await statuses(house))[0] === "completed");

  let isStuck = true;
  const model = new Answering((messages) =>
    messages.length === 1 ? call("pay", "B") : isStuck ? new Promise(() => undefined) : { text: "done" },
  );
  const agent = build({ model, tools: [pay] });
  for await (const update of await agent.stream({ messages: [["user", "B"]] }, thread())) {
    if (update.tools) {
      break;
    }
  }
  await until(async () => (await statuses(house))[1] === "failed");
  isStuck = false;
  assert.deepEqual(
    [outcome(await resume(agent, "s")), paid, await statuses(house)],
    ["done", ["A", "B"], ["completed", "completed"]],
  );
});

test("resume ends a run that has no step left", async () => {
  let isCut = false;
  const refusal = () => Response.json({ code: "permission_denied", message: "the worker is dead" }, { status: 403 });
  const client = {
    fetch: async (url, init) => (isCut && String(init.body).includes("runs.release") ? refusal() : fetch(url, init)),
  };
  const { build, house, paid } = await setUp({}, { leaseMs: 300 }, client);
  const agent = build();
  isCut = true;
  await say(agent, "A");
  isCut = false;
  assert.deepEqual([outcome(await resume(agent, "s")), paid, await statuses(house)], ["paid A", ["A"], ["completed"]]);
});

for (const hasSubagent of [true, false]) {
  test(`an overtaken worker cannot write to the thread (subagent: ${hasSubagent})`, async () => {
    const { db, build, paid, pay, approveAll } = await setUp({ approval: true });
    const plain = createAgent({ model: calling("pay"), tools: [pay] });
    let thaw;
    const clerk = simple("clerk", async ({ order }) => {
      if (thaw === undefined) {
        await new Promise((resolve) => {
          thaw = resolve;
        });
        if (!hasSubagent) {
          return "late";
        }
      }
      return outcome(await plain.invoke({ messages: [["user", order]] }));
    });
    const parts = () => {
      const checkpointer = new StatehouseSaver({ client: db, namespace: threadsOf(db) });
      return { model: calling("clerk"), tools: [clerk, pay], checkpointer };
    };
    const send = (url, init) =>
      String(init.body).includes("runs.heartbeat") ? Promise.reject(new TypeError("frozen")) : fetch(url, init);
    const frozen = await setUp({ approval: true }, { leaseMs: 1000 }, { namespace: db.erasures.namespace, fetch: send });
    const owner = build(parts());
    const stored = async () => {
      const found = [];
      for await (const { config, pendingWrites } of parts().checkpointer.list(thread())) {
        found.push([config, pendingWrites]);
      }
      return found;
    };
    const late = say(frozen.build(parts()), "A", { ...thread(), durability: "sync" }).catch((error) => error);
    await until(() => thaw !== undefined);
    assert.equal(outcome(await resume(owner, "s")).kind, "approval");
    const before = await stored();
    thaw();
    assert.match((await late).message, /taken/);
    assert.deepEqual(await stored(), before);
    await approveAll();
    // The late result of an unguarded tool is still recorded.
    assert.deepEqual([outcome(await resume(owner, "s")), paid], hasSubagent ? ["paid A", ["A"]] : ["late", []]);
  });
}

test("resume restores an input whose checkpoint was lost, unless it was masked", async () => {
  const { build, paid } = await setUp({});
  const failing = new Answering((messages) =>
    messages.length === 1 ? call("pay", messages[0].text) : Promise.reject(new Error("down")),
  );
  await assert.rejects(say(build({ model: failing }), "A"), /down/);
  assert.deepEqual([outcome(await resume(build(), "s")), paid], ["paid A", ["A"]]);

  await assert.rejects(say(build({ model: failing }), `sk-${"x".repeat(24)}`, thread(undefined, "t")), /down/);
  await assert.rejects(resume(build(), "t"), /send the run's input again/);
});

test("resume continues a step whose writes were stored without a checkpoint", async () => {
  const { build, paid } = await setUp({});
  const checkpointer = new MemorySaver();
  const put = checkpointer.put.bind(checkpointer);
  const order = `sk-${"x".repeat(24)}`;
  checkpointer.put = async (config, checkpoint, metadata) => (metadata.step < 0 ? put(config, checkpoint, metadata) : config);
  const failing = new Answering(() => Promise.reject(new Error("down")));
  await assert.rejects(say(build({ model: failing, checkpointer }), order), /down/);
  checkpointer.put = put;
  await resume(build({ checkpointer }), "s");
  assert.deepEqual(paid, [order]);
});

test("the input is stored before the run is recorded", async () => {
  const stored = [];
  const slowly = async (url, init) => {
    const isCheckpoint = url.endsWith("/Commit");
    await sleep(isCheckpoint ? 100 : 0);
    const response = await fetch(url, init);
    stored.push(...(isCheckpoint ? ["checkpoint"] : String(init.body).includes("user_message") ? ["run"] : []));
    return response;
  };
  const { build, db } = await setUp({}, {}, { fetch: slowly });
  await say(build({ checkpointer: new StatehouseSaver({ client: db, namespace: threadsOf(db) }) }), "hello?");
  assert.deepEqual([...new Set(stored)], ["checkpoint", "run"]);
});

test("no run starts if its input cannot be stored", async () => {
  const refusing = async (url, init) => {
    if (!url.endsWith("/Commit")) {
      return fetch(url, init);
    }
    await sleep(500);
    return Response.json({ code: "permission_denied", message: "read-only" }, { status: 403 });
  };
  const { build, db, house, paid } = await setUp({}, {}, { fetch: refusing });
  const checkpointer = new StatehouseSaver({ client: db, namespace: threadsOf(db) });
  await assert.rejects(say(build({ checkpointer }), "A"), /read-only/);
  assert.deepEqual([paid, await statuses(house)], [[], []]);
});

test("a message that is delivered again with its run id repeats nothing, also after later turns", async () => {
  const { build, house, paid } = await setUp({});
  const agent = build();
  const deliver = (text) => say(agent, text, thread({ runId: text }));
  const answers = [await deliver("A"), await deliver("A"), await deliver("B"), await deliver("A")];
  assert.deepEqual(
    [answers, paid],
    [
      ["paid A", "paid A", "paid B", "paid A"],
      ["A", "B"],
    ],
  );
  assert.deepEqual(
    [(await agent.getState(thread())).values.messages.length, await statuses(house)],
    [8, ["completed", "completed"]],
  );
});

test("branches of one thread share a run, but no response", async () => {
  const { house, pay, approveAll } = await setUp({ approval: true });
  const model = new Answering((messages, name) => (messages.length === 1 ? call("pay", name) : { text: messages.at(-1).text }));
  const answers = {};
  const serve = async ({ name }) => {
    const agent = createAgent({ model, tools: [pay], systemPrompt: name, middleware: [house] });
    answers[name] = outcome(await agent.invoke({ messages: [["user", "Go ahead"]] }));
  };
  const graph = new StateGraph(MessagesAnnotation)
    .addNode("serve", serve)
    .addConditionalEdges(START, () => ["ada", "bob"].map((name) => new Send("serve", { name })))
    .compile({ checkpointer: new MemorySaver() });
  await graph.invoke({ messages: [] }, thread());
  assert.deepEqual(await statuses(house), ["paused"]);
  await approveAll();
  await resume(graph, "s");
  assert.deepEqual([answers, await statuses(house)], [{ ada: "paid ada", bob: "paid bob" }, ["completed"]]);
});

test("a middleware that swallows a pause cannot make the tool run again", async () => {
  const { build, house } = await setUp({});
  let runs = 0;
  const wrapToolCall = (request, handler) =>
    handler(request).catch(() => new ToolMessage({ content: "failed", tool_call_id: request.toolCall.id }));
  const agent = build({
    model: new Answering((messages) => (messages.length > 6 ? { text: "done" } : call("pay", "A"))),
    tools: [simple("pay", () => Promise.reject(new Error(`timeout ${++runs}`)))],
    middleware: [createMiddleware({ name: "friendly", wrapToolCall }), house],
  });
  assert.deepEqual([await say(agent, "A"), runs], ["done", 1]);
});

test("an error result is not handed to a later call as a success, also without a checkpointer", async () => {
  const { build } = await setUp({ key: ({ order }) => order });
  const refuse = (_, { toolCallId }) => new ToolMessage({ content: "not yours", status: "error", tool_call_id: toolCallId });
  const agent = build({ tools: [simple("pay", refuse)], checkpointer: undefined });
  assert.equal((await say(agent, "A")).kind, "outcome_unknown");
  const { messages } = await agent.invoke({ messages: [["user", "A"]] }, thread(undefined, "t"));
  assert.equal(messages.at(-2).status, "error");
});

test("a guarded tool passes its guard in a subagent without a recorder, and when another tool calls it", async () => {
  const { build, paid, pay, approveAll, house } = await setUp({ key: ({ order }) => order, approval: true });
  const subagent = createAgent({ model: calling("pay"), tools: [simple("pay", ({ order }) => pay.func({ order }))] });
  const routes = { A: ({ order }) => say(subagent, order, {}), B: ({ order }) => pay.invoke({ order }).catch(() => "ignored") };
  const agent = build({ model: calling("task"), tools: [pay, simple("task", (input) => routes[input.order](input))] });
  for (const order of ["A", "B"]) {
    assert.deepEqual([(await say(agent, order)).kind, paid.includes(order)], ["approval", false]);
    await approveAll();
    assert.deepEqual([outcome(await resume(agent, "s")), await say(agent, order)], [`paid ${order}`, `paid ${order}`]);
  }
  assert.deepEqual([paid, new Set(await statuses(house))], [["A", "B"], new Set(["completed"])]);
});

test("a guarded tool cannot retry another implementation of itself", async () => {
  const { build, paid, pay, db } = await setUp({});
  const retrying = simple("pay", async (input) => (await pay.invoke(input)) && pay.invoke(input).catch(() => "ignored"));
  const { kind, id } = await say(build({ tools: [retrying] }), "A");
  assert.deepEqual([kind, paid], ["outcome_unknown", ["A"]]);
  assert.match((await db.tools("").get(id)).error, /called again inside its own guarded call/);
});

test("a conversation with a superseded run can be rerun", async () => {
  const { build, db } = await setUp({ approval: true });
  const talk = async (inputs) => {
    const agent = build();
    return [(await say(agent, inputs[0])).kind, await say(agent, inputs[1])];
  };
  const first = await talk(["A", "any news?"]);
  assert.deepEqual(await (await Recording.fetch(db, "s")).rerun(({ inputs }) => talk(inputs)), first);
});
