// Second messages and stops, through a binding and a provider's real SDK.
//
// A binding gives its `Recorder` class and `build(house, { db, namespace, url, pay, store })`. `store` is a map that the agents of one
// test share. During a rerun, the history is kept in memory. It returns:
//   say(text, signal)   resolves to the answer in the session "s"
//   ask(text)           calls the model directly
//   served              the agent to pass to serve
//   textOf(result)      returns the answer in a result of serve
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import {
  Diverged,
  Recorder as Operator,
  Recording,
  RunHandedBack,
  RunLost,
  RunStopped,
  SessionBusy,
} from "../../../clients/typescript/dist/esm/runs.js";
import { newNamespace, testClient } from "../../../clients/typescript/dist/esm/testing.js";
import { until } from "./conversations.js";
import { serveOne } from "./declared.js";

/**
 * Chat Completions. "pay X Y" calls the tool for each order, after pressing Stop if X is "stop".
 * "ramble" never ends, and anything else gets the history.
 */
async function provide(desk, request, response) {
  const { messages, stream } = await json(request);
  const said = messages
    .filter(({ role }) => role === "user" || role === "tool")
    .map(({ content }) => content[0].text ?? content);
  const id = randomUUID();
  const emit = (message, reason) => {
    const choice = { index: 0, [stream ? "delta" : "message"]: { role: "assistant", ...message }, finish_reason: reason };
    const usage = { prompt_tokens: 1, completion_tokens: 1, total_tokens: 2 };
    const body = JSON.stringify({ id, created: 1, model: "m", choices: [choice], ...(reason && { usage }) });
    response[reason ? "end" : "write"](stream ? `data: ${body}\n\n` : body);
  };
  const [verb, ...orders] = said.at(-1).split(" ");
  response.writeHead(200, { "content-type": stream ? "text/event-stream" : "application/json" });
  if (verb === "ramble") {
    const timer = setInterval(() => (stream ? emit({ content: "and " }, null) : response.write(" ")), 50);
    desk.rambling++;
    await once(response, "close");
    clearInterval(timer);
    desk.rambling--;
  } else if (verb === "pay") {
    await (orders[0] === "stop" && desk.operator.stop("s"));
    const calls = orders.map((order) => ({ name: "pay", arguments: JSON.stringify({ order }) }));
    emit(
      { tool_calls: calls.map((call, index) => ({ index, id: randomUUID(), type: "function", function: call })) },
      "tool_calls",
    );
  } else {
    await (verb === "think" && new Promise((resolve) => desk.thoughts.push(resolve)));
    emit({ content: said.join(", ") }, "stop");
  }
}

/** The provider, the bank and the callers of one test. A payment lasts until `proceed`. */
export class Desk {
  paid = [];
  /** The number of endless responses whose client has not hung up. */
  rambling = 0;
  /** The functions that let the model answer "think". */
  thoughts = [];
  namespace = newNamespace();
  store = new Map();
  gate = new Promise((resolve) => {
    this.proceed = resolve;
  });

  static async open(t, binding) {
    const desk = new Desk();
    const db = await testClient({ namespace: desk.namespace });
    const server = createServer((request, response) => provide(desk, request, response));
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(async () => {
      desk.proceed();
      await desk.operator.stop("s");
      server.close().closeAllConnections();
    });
    return Object.assign(desk, {
      db,
      binding,
      url: `http://127.0.0.1:${server.address().port}`,
      operator: new Operator(db, "operator"),
    });
  }

  /** Returns an agent on a worker of its own. The tool calls the model for the order "ramble", and under its guard for "noted". */
  async agent(options, connection) {
    const { binding, namespace, url, store } = this;
    const db = await testClient({ namespace, ...connection });
    const house = new binding.Recorder(db, "support", { price: () => 0, ...binding.options, ...options });
    const guarded = house.guard({ name: "pay", key: ({ order }) => order }, async ({ order }) => {
      this.paid.push(order);
      await this.gate;
      return `paid ${order === "noted" ? await agent.ask(order) : order}`;
    });
    const pay = ({ order }) => (order === "ramble" ? agent.ask(order) : guarded({ order }));
    const agent = { house, ...binding.build(house, { db, namespace, url, pay, store }) };
    return agent;
  }

  /** Returns an agent whose worker neither renews its lease nor learns of stops. `delay` precedes each other request. */
  staleAgent(delay = () => undefined) {
    const send = async (url, init) => {
      await (/runs\.(heartbeat|await_stops)/.test(init.body) ? Promise.reject(new TypeError("frozen")) : delay(init.body));
      return fetch(url, init);
    };
    return this.agent({ leaseMs: 1000 }, { fetch: send });
  }

  /** Resolves once the server has accepted a message and a run is busy. */
  async send(agent, text, signal) {
    const { length } = await this.statuses();
    const answer = agent.say(text, signal);
    await Promise.race([
      answer,
      until(async () => (await this.statuses()).length > length && this.paid.length + this.rambling > 0),
    ]);
    return { answer };
  }

  /** Queues a message whose caller then leaves. */
  async leave(agent, text) {
    const caller = new AbortController();
    const { answer } = await this.send(agent, text, caller.signal);
    caller.abort();
    await assert.rejects(answer);
  }

  async statuses() {
    return (await this.operator.runs("s")).map(({ status }) => status);
  }
}

/** `binding.options` are the recorder's defaults. Without `keepsHistory`, a turn sees only its own messages. */
export function testTurns(label, binding) {
  const { keepsHistory = true } = binding;
  const seen = (...turns) => (keepsHistory ? turns.join(", ") : turns.at(-1));
  const scenario = (name, run) =>
    test(`${label}: ${name}`, { timeout: 120_000 }, async (t) => run(await Desk.open(t, binding)));
  const served = async (agent) => {
    const result = await serveOne(agent.house, agent.served);
    return result instanceof Error ? Promise.reject(result) : agent.textOf(result);
  };
  const [a, b] = ["pay A, paid A", "pay B, paid B"];

  scenario("a burst is answered in order", async (desk) => {
    const [one, other] = [await desk.agent(), await desk.agent()];
    const sent = [await desk.send(one, "pay A"), await desk.send(other, "pay B"), await desk.send(one, "thanks")];
    assert.deepEqual(await desk.statuses(), ["running", "queued", "queued"]);
    const count = async (status) => (await one.house.runs("s", { status })).length;
    assert.deepEqual([await count("queued"), await count("paused")], [2, 0]);
    desk.proceed();
    assert.deepEqual(await Promise.all(sent.map(({ answer }) => answer)), [a, seen(a, b), seen(a, b, "thanks")]);
  });

  scenario("a refused message leaves no trace", async (desk) => {
    const agent = await desk.agent({ onMessage: "refuse" });
    const first = await desk.send(agent, "pay A");
    await assert.rejects(agent.say("pay B"), SessionBusy);
    desk.proceed();
    await first.answer;
    assert.deepEqual([await agent.say("thanks"), await desk.statuses()], [seen(a, "thanks"), ["completed", "completed"]]);
  });

  scenario("a stop aborts the model call and the queue without an error, and charges the reservation", async (desk) => {
    await desk.db.budgets.set("agent:support", { money: "10" });
    const agent = await desk.agent({ reserve: "1" });
    const sent = [await desk.send(agent, "ramble"), await desk.send(agent, "pay A")];
    assert.deepEqual(
      (await desk.operator.stop("s")).map(({ cancellation }) => cancellation.isStop),
      [true, true],
    );
    await Promise.all(sent.map(({ answer }) => assert.rejects(answer, RunStopped)));
    await until(() => desk.rambling === 0);
    const errors = [];
    for await (const { payload } of desk.db.sessions.events("s", { types: ["error"] })) {
      errors.push(payload.stopped);
    }
    assert.deepEqual([errors, (await desk.db.sessions.state("s")).errors], [[true], 0]);
    assert.equal(Number((await desk.db.budgets.get("agent:support"))[0].spent.money), 1);
    assert.deepEqual([await agent.say("hello"), desk.paid], [seen("ramble", "hello"), []]);
  });

  scenario("a rerun stops where the recording stopped", async (desk) => {
    const agent = await desk.agent();
    const stop = async (text) => {
      const { length } = desk.paid;
      desk.gate = new Promise((proceed) => Object.assign(desk, { proceed }));
      const stopped = assert.rejects(agent.say(text), RunStopped);
      await until(() => desk.paid.length + desk.rambling > length);
      await desk.operator.stop("s");
      desk.proceed();
      await stopped;
      await until(() => desk.rambling === 0);
    };
    await stop("ramble");
    await stop("pay A");
    await stop("pay ramble");
    await agent.say("hello");
    await stop("pay B");
    const file = join(tmpdir(), `${randomUUID()}.json`);
    await (await Recording.fetch(desk.db, "s")).save(file);
    const recording = await Recording.load(file).finally(() => rm(file));
    const converse = async ({ inputs }) => {
      desk.store.clear();
      const { say } = await desk.agent();
      for (const text of inputs.slice(0, -1)) {
        await say(text).catch((error) => (error instanceof RunStopped && !binding.returnsAtStop) || Promise.reject(error));
      }
      await say(inputs.at(-1));
    };
    await recording.rerun(converse);
    await assert.rejects(
      recording.rerun(() => converse({ inputs: ["ramble", "pay A", "goodbye"] })),
      Diverged,
    );
    // The stop may also fall between a plan and its call.
    recording.events.splice(recording.events.findLastIndex(({ type }) => type === "llm_response") + 1);
    await recording.rerun(converse);
    assert.deepEqual(desk.paid, ["A", "B"]);
  });

  scenario("an interrupting message waits for the payment that was in flight", async (desk) => {
    const [one, other] = [await desk.agent(), await desk.agent({ onMessage: "interrupt" })];
    const [first, second] = [await desk.send(one, "pay A"), await desk.send(other, "wait")];
    assert.deepEqual(await desk.statuses(), ["cancelled", "queued"]);
    desk.proceed();
    await assert.rejects(first.answer, RunStopped);
    assert.deepEqual([await second.answer, desk.paid], [seen(a, "wait"), ["A"]]);
  });

  scenario("a stop aborts a tool's model call, but not that of a parallel guarded call", async (desk) => {
    const agent = await desk.agent();
    const first = await desk.send(agent, "pay noted ramble");
    await until(() => desk.rambling === 1 && desk.paid.length === 1);
    await desk.operator.stop("s");
    await until(() => desk.rambling === 0);
    const second = await desk.send(agent, "pay noted");
    assert.deepEqual(await desk.statuses(), ["cancelled", "queued"]);
    desk.proceed();
    await assert.rejects(first.answer, RunStopped);
    assert.match(await second.answer, /pay noted, paid noted$/);
    assert.deepEqual([desk.paid, (await desk.db.sessions.state("s")).errors], [["noted"], 0]);
  });

  scenario("a stopped worker that returns late leaves the next turn alone", async (desk) => {
    const [slow, other] = [await desk.staleAgent(), await desk.agent()];
    const first = await desk.send(slow, "pay A");
    await until(async () => (await desk.statuses())[0] === "abandoned");
    await desk.operator.stop("s");
    const second = await desk.send(other, "think");
    await until(() => desk.thoughts.length > 0);
    desk.proceed();
    await assert.rejects(first.answer, RunLost);
    desk.thoughts[0]();
    assert.match(await second.answer, /think$/);
    assert.ok((await other.say("thanks")).endsWith(seen("think", "thanks")));
  });

  scenario("no unguarded tool starts after a stop that its worker has not noticed", async (desk) => {
    await assert.rejects((await desk.staleAgent()).say("pay stop"), RunStopped);
    for await (const { type } of desk.db.sessions.events("s")) {
      assert.notEqual(type, "tool_called");
    }
  });

  scenario("a queued message is served after its caller has gone", async (desk) => {
    const agent = await desk.agent({ onMessage: "queue" });
    const first = await desk.send(agent, "pay A");
    await desk.leave(agent, "pay B");
    desk.proceed();
    assert.equal(await served(await desk.agent()), seen(a, b));
    assert.deepEqual([await first.answer, await desk.statuses()], [a, ["completed", "completed"]]);
  });

  scenario("a message after a stop is served although its first attempt made no step", async (desk) => {
    const agent = await desk.agent({ onMessage: "interrupt" });
    await desk.send(agent, "pay A");
    await desk.leave(agent, "pay B");
    desk.proceed();
    await serveOne(agent.house, agent.served, { prepare: () => Promise.reject(new Error("not ready")) });
    await agent.house.retry("s", (await agent.house.runs("s"))[1].id);
    assert.equal(await served(agent), seen(a, b));
  });

  for (const [fate, fault] of Object.entries({
    "made no step": { prepare: () => Promise.reject(new Error("not ready")) },
    "lost its answer": { onResult: () => Promise.reject(new Error("undelivered")) },
  })) {
    scenario(`a queued repetition is a turn of its own if its first attempt ${fate}`, async (desk) => {
      const agent = await desk.agent({ onMessage: "queue" });
      await desk.send(agent, "pay A");
      const second = await desk.send(agent, "yes");
      await desk.leave(agent, "yes");
      desk.proceed();
      await second.answer;
      const failed = new AbortController();
      const serving = agent.house.serve(agent.served, { ...fault, signal: failed.signal, onError: () => undefined });
      await until(async () => (await desk.statuses())[2] === "failed");
      failed.abort();
      await serving;
      await agent.house.retry("s", (await agent.house.runs("s"))[2].id);
      assert.deepEqual([await served(agent), await agent.say("bye")], [seen(a, "yes", "yes"), seen(a, "yes", "yes", "bye")]);
    });
  }

  scenario("a shutdown hands back a queued message, which is applied once however often it is served", async (desk) => {
    const [one, other] = [await desk.agent(), await desk.agent()];
    await desk.send(one, "pay A");
    const [second, shutdown] = [await desk.send(other, "pay B"), new AbortController()];
    const serving = other.house.serve(other.served, { signal: shutdown.signal });
    shutdown.abort();
    await Promise.all([serving, assert.rejects(second.answer, RunHandedBack)]);
    desk.proceed();
    const failed = new AbortController();
    const onResult = () => failed.abort() ?? Promise.reject(new Error("undelivered"));
    await one.house.serve(one.served, { signal: failed.signal, onResult, onError: () => failed.abort() });
    await one.house.retry("s", (await one.house.runs("s"))[1].id);
    assert.deepEqual([await served(one), await one.say("thanks")], [seen(a, b), seen(a, b, "thanks")]);
  });
}
