// The session of a run that is taken over from a worker that is still alive.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Agent, MemorySession, tool } from "@openai/agents";
import { testClient } from "statehouse-client/testing";
import { StatehouseRunner, StatehouseSession } from "statehouse-openai-agents";
import { z } from "zod";
import { modelOf, outcome } from "./binding.js";

const TURN = ["user", "function_call", "function_call_result", "assistant"];

/** A point at which a worker stops until the test opens it. */
class Gate {
  reached = new Promise((resolve) => {
    this.arrive = resolve;
  });
  opened = new Promise((resolve) => {
    this.open = resolve;
  });

  pass() {
    this.arrive();
    return this.opened;
  }
}

/** Like a provider, rejects a history in which the results of a response do not directly follow it. */
function requirePaired(messages) {
  let open = [];
  for (const { role, callId, callIds } of messages) {
    assert.ok(role === "tool" ? open.includes(callId) : open.length === 0, `400: ${JSON.stringify(messages)}`);
    open = role === "tool" ? open.filter((id) => id !== callId) : callIds;
  }
  assert.deepEqual(open, []);
}

/** A worker whose agent refunds when told to, and then answers. `stops` has its gates, by their place. */
async function workerOf(shared, { isStale = false, stops = {} } = {}) {
  const { namespace, memory, stream } = shared;
  const send = async (url, init) => {
    const body = String(init?.body);
    if (isStale && body.includes("runs.heartbeat")) {
      throw new TypeError("frozen");
    }
    await (body.includes("items/") && body.includes("function_call_result") ? stops.commit?.pass() : undefined);
    return fetch(url, init);
  };
  const db = await testClient({ namespace, timeoutMs: 120_000, fetch: send });
  const house = new StatehouseRunner(db, "support", {
    guards: { refund: {} },
    price: () => 0,
    ...(isStale && { leaseMs: 300 }),
  });
  const execute = () => `refund ${++shared.paid}`;
  const refund = tool({ name: "refund", description: "", parameters: z.object({}), execute });
  const model = modelOf(async (messages) => {
    requirePaired(messages);
    shared.request = messages;
    if (messages.at(-1).text === "refund") {
      return { calls: [{ id: randomUUID(), name: "refund", args: {} }] };
    }
    await stops.answer?.pass();
    return { text: "done" };
  });
  const agent = new Agent({ name: "support", model, tools: [refund] });
  const session = memory ?? new StatehouseSession({ sessionId: "s", client: db, namespace: `${namespace}-threads` });
  return {
    agent,
    session,
    say: (text) => outcome(house.run(agent, text, { session, stream })),
    resume: () => outcome(house.resume(agent, { session, stream })),
    history: async () => (await session.getItems()).map(({ role, type }) => role ?? type),
    async untilAbandoned() {
      while ((await house.runs("s", { status: "abandoned" })).length === 0) {
        await sleep(50);
      }
    },
  };
}

const sharedState = (options) => ({ namespace: `takeover-${randomUUID()}`, paid: 0, ...options });
const CONTINUATIONS = { resume: (owner) => owner.resume(), "the same message": (owner) => owner.say("refund") };

for (const stream of [false, true]) {
  for (const [how, continueRun] of Object.entries(CONTINUATIONS)) {
    for (const store of ["StatehouseSession", "MemorySession"]) {
      test(`a worker overtaken by ${how} cannot write to a ${store} (stream: ${stream})`, async () => {
        const memory = store === "MemorySession" ? new MemorySession({ sessionId: "s" }) : undefined;
        const [shared, answer] = [sharedState({ stream, memory }), new Gate()];
        const [stale, owner] = [await workerOf(shared, { isStale: true, stops: { answer } }), await workerOf(shared)];
        const lost = stale.say("refund").catch(({ name }) => name);
        await answer.reached;
        await owner.untilAbandoned();
        assert.equal(await continueRun(owner), "done");
        answer.open();
        assert.deepEqual([await lost, await owner.history(), shared.paid], ["RunLost", TURN, 1]);
      });
    }
  }

  for (const [how, continueRun, history] of [
    ...Object.entries(CONTINUATIONS).map((one) => [...one, TURN]),
    ["another message", (owner) => owner.say("news?"), ["user", "assistant"]],
  ]) {
    test(`a commit in flight does not land after a takeover by ${how} (stream: ${stream})`, async () => {
      const [shared, commit, reading] = [sharedState({ stream }), new Gate(), new Gate()];
      const [stale, owner] = [await workerOf(shared, { isStale: true, stops: { commit } }), await workerOf(shared)];
      // The SDK has read the history when it evaluates the instructions.
      owner.agent.instructions = () => reading.pass().then(() => "");
      const lost = stale.say("refund").catch(({ name }) => name);
      await commit.reached;
      await owner.untilAbandoned();
      const continued = continueRun(owner);
      await reading.reached;
      commit.open();
      const end = await lost;
      reading.open();
      assert.deepEqual([await continued, end, await owner.history(), shared.paid], ["done", "RunLost", history, 1]);
    });
  }

  const user = { type: "message", role: "user", content: "refund" };
  const answer = { type: "message", role: "assistant", status: "completed", content: [{ type: "output_text", text: "done" }] };
  const call = (callId) => ({ type: "function_call", callId, name: "refund", arguments: "{}" });
  const result = (callId) => ({
    type: "function_call_result",
    callId,
    name: "refund",
    status: "completed",
    output: { type: "text", text: `paid ${callId}` },
  });
  const step = [call("a"), call("b"), result("a"), result("b")];
  for (const [damage, items, results] of [
    ["a repeated turn", [user, ...step, call("c"), user, ...step], ["paid a", "paid b"]],
    ["a step repeated after the answer", [user, ...step, answer, ...step], ["paid a", "paid b"]],
    ["a late result", [user, call("a"), user, answer, result("a")], ["paid a"]],
    ["a result without a call", [user, answer, result("a")], []],
    ["a call without a result", [user, call("a"), user, answer], []],
  ]) {
    test(`a conversation continues after ${damage} (stream: ${stream})`, async () => {
      const shared = sharedState({ stream });
      const worker = await workerOf(shared);
      await worker.session.addItems(items);
      assert.equal(await worker.say("news?"), "done");
      assert.deepEqual(
        shared.request.flatMap(({ role, text }) => (role === "tool" ? text : [])),
        results,
      );
    });
  }
}
