// Runs, guards and sessions in the cases that are particular to the OpenAI Agents SDK.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Agent, handoff, MemorySession, Runner, run, tool } from "@openai/agents";
import { currentRun, ErrorResult } from "statehouse-client/runs";
import { testClient } from "statehouse-client/testing";
import { StatehouseRunner } from "statehouse-openai-agents";
import { z } from "zod";
import { modelOf, outcome } from "./binding.js";

const STEP = ["function_call", "function_call_result"];
const parameters = z.object({ order: z.string() });
const toolOf = (name, execute, more) => tool({ name, description: name, parameters, execute, ...more });

/** An agent whose model makes the calls that the prompt lists: `refund A,B then refund C`. Then it repeats the results. */
class Desk {
  session = new MemorySession({ sessionId: "s" });
  paid = [];
  requests = [];
  failures = [];
  model = modelOf((messages) => this.answer(messages));
  refund = toolOf("refund", ({ order }) => {
    this.paid.push(order);
    this.run = currentRun();
    return `refunded ${order}`;
  });

  static async open(guard, options = {}) {
    const desk = new Desk();
    desk.db = await testClient({ timeoutMs: 60_000 });
    desk.house = new StatehouseRunner(desk.db, "support", { guards: { refund: guard }, price: () => 0, ...options });
    desk.agent = new Agent({ name: "support", model: desk.model, tools: [desk.refund] });
    return desk;
  }

  /** Replaces the worker with one that sends its requests through `send`. */
  async redeploy(guard, options, send = fetch) {
    const db = await testClient({ namespace: this.db.erasures.namespace, timeoutMs: 60_000, fetch: send });
    this.house = new StatehouseRunner(db, "support", { guards: { refund: guard }, price: () => 0, ...options });
  }

  answer(messages) {
    const [prompt, ...turn] = messages.slice(messages.findLastIndex(({ role }) => role === "user"));
    const later = turn.filter(({ callId, callIds }) => (callId ?? callIds[0]) !== "handoff");
    const [name, orders] =
      prompt.text.split(" then ")[later.filter(({ role }) => role === "assistant").length]?.split(" ") ?? [];
    if (orders === undefined && this.failures.length > 0) {
      throw this.failures.pop();
    }
    this.requests.push(messages);
    const callOf = (order) => ({ id: randomUUID(), name, args: { order }, raw: order === "{" ? order : undefined });
    const results = later.filter(({ role }) => role === "tool").map(({ text }) => text);
    return { calls: orders?.split(",").map(callOf), text: results.join("; ") || "hello" };
  }

  say(text, options) {
    return outcome(this.house.run(this.agent, text, { session: this.session, ...options }));
  }

  resume() {
    return outcome(this.house.resume(this.agent, { session: this.session }));
  }

  async approve(order) {
    for (const request of await this.db.approvals("").pending()) {
      await (order === undefined || request.arguments.order === order ? this.db.approvals("").approve(request, "ada") : null);
    }
  }

  history = async () => (await this.session.getItems()).map(({ role, type }) => role ?? type);
  statuses = async () => (await this.house.runs("s")).map(({ status }) => status);
  state = async () => (await this.db.get("run-states", "s")).value;
  ledger = async () => (await this.db.tools("").list()).map(({ status }) => status).sort();
}

test("a run that fails and is resumed again stores each item once", async () => {
  const desk = await Desk.open({ approval: ({ order }) => order === "A" });
  await desk.say("refund A then refund C", { statehouse: { labels: { user: "ada" }, context: { tenant: 7 }, runId: "r1" } });
  await desk.approve();
  desk.failures.push(new Error("the provider is down"));
  await assert.rejects(desk.resume(), /provider is down/);
  const again = { statehouse: { runId: "r1" } };
  const answers = [await desk.resume(), await desk.resume(), await desk.say("refund A then refund C", again)];
  assert.deepEqual(answers, Array(3).fill("refunded A; refunded C"));
  assert.deepEqual(await desk.history(), ["user", ...STEP, ...STEP, "assistant"]);
  assert.deepEqual([desk.paid, desk.requests.length, await desk.statuses()], [["A", "C"], 3, ["completed"]]);
  assert.deepEqual([desk.run.labels, desk.run.context, await desk.state()], [{ user: "ada" }, { tenant: 7 }, undefined]);
});

test("an approved call runs although a parallel call pauses first", async () => {
  const desk = await Desk.open({ approval: ({ order }) => order === "B" });
  const pay = ({ order }) => (desk.paid.push(order) && order === "A" ? Promise.reject(new Error("timed out")) : "paid");
  const needsApproval = (_context, { order }) => sleep(order === "B" ? 500 : 0, false);
  desk.agent.tools = [toolOf("refund", pay, { needsApproval })];
  assert.equal((await desk.say("refund A,B")).kind, "outcome_unknown");
  await desk.approve("B");
  assert.deepEqual([(await desk.resume()).kind, desk.paid, await desk.house.ready()], ["outcome_unknown", ["A", "B"], []]);
});

for (const lost of ["first", "second"]) {
  test(`nothing is duplicated if the ${lost} state was not stored`, async () => {
    const desk = await Desk.open({ approval: true });
    await desk.say("refund A,B");
    const first = await desk.state();
    await desk.approve("A");
    assert.equal((await desk.resume()).kind, "approval");
    await (lost === "first" ? desk.db.delete("run-states", "s") : desk.db.put("run-states", "s", first));
    await desk.approve("B");
    assert.deepEqual([await desk.resume(), desk.paid], ["refunded A; refunded B", ["A", "B"]]);
    assert.deepEqual(await desk.history(), ["user", STEP[0], ...STEP, STEP[1], "assistant"]);
  });
}

test("an approval that is decided while its run resumes leaves a state that can be loaded", async () => {
  const desk = await Desk.open({ approval: true });
  await desk.say("refund A,B");
  let checks = 0;
  const send = async (url, init) => {
    const response = await fetch(url, init);
    await (String(init?.body).includes("guard.begin") && ++checks === 2 ? desk.approve("A") : undefined);
    return response;
  };
  await desk.redeploy({ approval: true }, {}, send);
  assert.equal((await desk.resume()).kind, "approval");
  await desk.approve();
  assert.deepEqual([await desk.resume(), desk.paid.sort()], ["refunded A; refunded B", ["A", "B"]]);
});

const hiding = (text) => (value) => JSON.parse(JSON.stringify(value).replaceAll(text, "[hidden]"));

for (const [how, before, after] of [
  ["the mask hides its input", hiding("secret"), hiding("secret")],
  ["a new mask hides its answer", hiding("secret"), hiding("refunded")],
  ["its answer was hidden by an earlier mask", hiding("refunded"), hiding("secret")],
]) {
  test(`a turn that was stored before a crash is not repeated if ${how}`, async (context) => {
    const guard = { approval: ({ order }) => order === "A" };
    const desk = await Desk.open(guard, { mask: before });
    await desk.say("refund secret then refund A");
    await desk.approve();
    const [frozen, thawed] = [new AbortController(), new AbortController()];
    context.after(() => thawed.abort());
    const send = async (url, init) => {
      if (String(init?.body).includes("runs.release")) {
        frozen.abort();
      }
      await (frozen.signal.aborted && !thawed.signal.aborted ? once(thawed.signal, "abort") : undefined);
      return fetch(url, init);
    };
    await desk.redeploy(guard, { mask: before, leaseMs: 2000 }, send);
    void desk.resume();
    await once(frozen.signal, "abort");
    await desk.redeploy(guard, { mask: after });
    assert.deepEqual([await desk.resume(), desk.paid], ["refunded secret; refunded A", ["secret", "A"]]);
    assert.deepEqual(await desk.history(), ["user", ...STEP, ...STEP, "assistant"]);
  });
}

test("a failed run resumes with its real input, although the recording is masked", async () => {
  const mask = (value) => JSON.parse(JSON.stringify(value).replaceAll("ada@example.org", "[hidden]"));
  const desk = await Desk.open({}, { mask });
  desk.failures.push(new Error("the provider is down"));
  await assert.rejects(desk.say("refund ada@example.org"), /provider is down/);
  assert.match(await desk.resume(), /^refunded/);
  assert.deepEqual([desk.paid, await desk.state()], [["ada@example.org"], undefined]);
  assert.equal((await desk.session.getItems())[0].content, "refund ada@example.org");
});

test("a masked input is kept if its run continues with the same message", async () => {
  const desk = await Desk.open({}, { mask: hiding("secret") });
  desk.model.getResponse = () => Promise.reject(new Error("the provider is down"));
  await assert.rejects(desk.say("refund secret"), /provider is down/);
  await desk.db.delete("run-states", "s");
  await desk.session.clearSession();
  await assert.rejects(desk.say("refund secret"), /provider is down/);
  await desk.session.clearSession();
  desk.agent.model = modelOf((messages) => desk.answer(messages));
  assert.deepEqual([await desk.resume(), await desk.statuses()], ["refunded secret", ["completed"]]);
});

test("a message during a pause drops the state and answers the call", async () => {
  const desk = await Desk.open({ approval: true });
  await desk.say("refund A");
  assert.deepEqual([await desk.say("news?"), await desk.state()], ["hello", undefined]);
  assert.match(desk.requests.at(-1)[2].text, /^Not executed: the user sent another message/);
  assert.deepEqual(await desk.history(), ["user", ...STEP, "user", "assistant"]);
});

/** Returns a desk whose tool `stop` cancels the run that has made a refund. */
async function cancellingDesk(guard = {}) {
  const desk = await Desk.open(guard);
  desk.agent.tools.push(toolOf("stop", () => desk.house.cancel("s", desk.run.id).then(() => "stopped")));
  return desk;
}

for (const mode of ["awaited", "streamed", "resumed"]) {
  test(`the next message sees the calls of a cancelled run that was ${mode}`, async () => {
    const desk = await cancellingDesk({ approval: mode === "resumed" });
    await desk.say("hi");
    const said = desk.say("refund A then stop it", { stream: mode === "streamed" });
    const ended = mode === "resumed" ? said.then(() => desk.approve()).then(() => desk.resume()) : said;
    await assert.rejects(ended, { name: "RunCancelled" });
    await desk.redeploy({});
    await desk.say("news?");
    assert.equal(desk.requests.at(-1)[4]?.text, "refunded A");
    await desk.say("thanks");
    const turn = ["user", "assistant"];
    assert.deepEqual([await desk.history(), desk.paid], [[...turn, "user", ...STEP, ...STEP, ...turn, ...turn], ["A"]]);
  });
}

test("repeating the message of a cancelled run starts another turn", async () => {
  const desk = await cancellingDesk({ key: ({ order }) => order });
  await assert.rejects(desk.say("refund A then stop it"), { name: "RunCancelled" });
  desk.agent.tools[1] = toolOf("stop", () => "ignored");
  await desk.say("refund A then stop it");
  const turn = ["user", ...STEP, ...STEP];
  assert.deepEqual([await desk.history(), desk.paid], [[...turn, ...turn, "assistant"], ["A"]]);
});

test("a cancelled run is not added to a history that has changed", async () => {
  const desk = await cancellingDesk();
  await desk.say("hi");
  await assert.rejects(desk.say("refund A then stop it"), { name: "RunCancelled" });
  await desk.session.clearSession();
  await desk.say("news?");
  assert.deepEqual(await desk.history(), ["user", "assistant"]);
});

test("a state cannot continue a superseded run", async () => {
  const desk = await Desk.open({ approval: true });
  const { state } = (await desk.say("refund A")).result;
  await desk.say("refund B");
  await assert.rejects(desk.say(state), { name: "RunSuperseded" });
  assert.deepEqual(await desk.history(), ["user", ...STEP, "user", STEP[0]]);
  assert.deepEqual(await desk.statuses(), ["superseded", "paused"]);
});

test("malformed arguments reach the model instead of pausing", async () => {
  const desk = await Desk.open({ approval: true });
  assert.match(await desk.say("refund {"), /error occurred while parsing/);
});

test("a stream that nobody reads is stored and released, and a canceled one can be resumed", async () => {
  const desk = await Desk.open({ approval: ({ order }) => order === "A" });
  const stream = (text) => desk.house.run(desk.agent, text, { session: desk.session, stream: true });
  await (await stream("refund A")).completed;
  assert.deepEqual([await desk.statuses(), typeof (await desk.state())], [["paused"], "string"]);
  const canceled = await stream("refund B");
  for await (const { name } of canceled) {
    if (name === "tool_called") {
      break;
    }
  }
  await canceled.completed;
  assert.deepEqual(await desk.statuses(), ["superseded", "failed"]);
  assert.deepEqual([await desk.resume(), desk.paid], ["refunded B", ["B"]]);
  assert.deepEqual(await desk.history(), ["user", ...STEP, "user", ...STEP, "assistant"]);
});

for (const through of [(agent) => agent, handoff]) {
  test(`guards apply after a handoff to ${through === handoff ? "a Handoff" : "an Agent"}`, async () => {
    const desk = await Desk.open({ approval: true });
    const model = modelOf(() => ({ calls: [{ id: "handoff", name: "transfer_to_support", args: {} }] }));
    desk.agent = new Agent({ name: "triage", model, handoffs: [through(desk.agent)] });
    assert.deepEqual([(await desk.say("refund A")).kind, desk.paid], ["approval", []]);
    await desk.approve();
    desk.failures.push(new Error("the provider is down"));
    await assert.rejects(desk.resume(), /provider is down/);
    assert.deepEqual([await desk.resume(), await desk.resume(), desk.paid], ["refunded A", "refunded A", ["A"]]);
  });
}

function bossOf(task, tools) {
  const call = { id: "c", name: "clerk", args: { input: task } };
  return new Agent({ name: "boss", tools, model: modelOf((all) => (all.length === 1 ? { calls: [call] } : all.at(-1))) });
}

test("an agent tool must be wrapped, and then pauses its caller", async () => {
  const desk = await Desk.open({ approval: true });
  const clerk = desk.agent;
  desk.agent = bossOf("refund A", [clerk.asTool({ toolName: "clerk" })]);
  await assert.rejects(desk.say("go"), /runner\.wrap/);
  desk.agent = bossOf("refund A", [desk.house.wrap(clerk).asTool({ toolName: "clerk" })]);
  assert.deepEqual([(await desk.say("go")).kind, desk.paid], ["approval", []]);
  await desk.approve();
  assert.deepEqual([await desk.resume(), desk.paid, await desk.statuses()], ["refunded A", ["A"], ["completed"]]);
});

test("a subagent's own approval is left to the application", async () => {
  const desk = await Desk.open({});
  const clerk = new Agent({
    name: "clerk",
    model: desk.model,
    tools: [toolOf("close", () => "closed", { needsApproval: true })],
  });
  desk.agent = bossOf("close A", [desk.refund, desk.house.wrap(clerk).asTool({ toolName: "clerk" })]);
  await desk.say("go");
  const { state } = (await desk.resume()).result;
  state.approve(state.getInterruptions()[0]);
  assert.deepEqual([await desk.say(state), await desk.statuses()], ["closed", ["completed"]]);
});

test("a nested run passes the guard even if its pause is swallowed", async () => {
  const desk = await Desk.open({ approval: true });
  const clerk = desk.agent.clone({});
  const delegate = ({ order }) => run(clerk, `refund ${order}`).then(({ finalOutput }) => finalOutput, String);
  desk.agent.tools = [desk.refund, toolOf("delegate", delegate)];
  assert.deepEqual([(await desk.say("delegate A")).kind, desk.paid], ["approval", []]);
  await desk.approve();
  assert.deepEqual([await desk.resume(), desk.paid], ["refunded A", ["A"]]);
});

test("the SDK's tool timeout pauses instead of telling the model", async () => {
  const desk = await Desk.open({});
  desk.agent.tools = [toolOf("refund", () => new Promise(() => undefined), { timeoutMs: 10 })];
  assert.deepEqual([(await desk.say("refund A")).kind, desk.requests.length], ["outcome_unknown", 1]);
});

for (const [safeErrors, status] of [
  [[], "ambiguous"],
  [[ErrorResult], "failed"],
]) {
  test(`an MCP tool is guarded, and its error result can count as ${status}`, async () => {
    const desk = await Desk.open({ key: ({ order }) => order, safeErrors });
    const server = {
      name: "bank",
      listTools: async () => [{ name: "refund", inputSchema: { type: "object", properties: { order: { type: "string" } } } }],
      async callTool(_name, { order }) {
        desk.paid.push(order);
        return Object.assign([{ type: "text", text: `order ${order}` }], { isError: order === "B" });
      },
    };
    desk.agent = new Agent({ name: "support", model: desk.model, mcpServers: [server] });
    assert.deepEqual([await desk.say("refund A"), await desk.say("refund A")], ["order A", "order A"]);
    const end = await desk.say("refund B");
    assert.equal(end.kind ?? end, status === "failed" ? "order B" : "outcome_unknown");
    assert.deepEqual(
      [desk.paid, await desk.ledger()],
      [
        ["A", "B"],
        [status, "succeeded"],
      ],
    );
  });
}

test("a runner's named model and listeners apply", async () => {
  const desk = await Desk.open({});
  const [runConfig, ended] = [new Runner({ model: "named", modelProvider: { getModel: () => desk.model } }), []];
  runConfig.on("agent_end", (_context, _agent, output) => ended.push(output));
  desk.agent.model = "";
  await desk.say("hi", { runConfig });
  const { value: request } = await desk.db.sessions.events("s", { types: ["llm_request"] }).next();
  assert.deepEqual([ended, request.model], [["hello"], "named"]);
});

for (const stream of [false, true]) {
  for (const approval of [false, ({ order }) => order === "C"]) {
    test(`a message after an unknown outcome sees the paused turn (stream: ${stream}, approval: ${!!approval})`, async () => {
      const desk = await Desk.open({ approval });
      const refund = ({ order }) => (order === "B" ? Promise.reject(new Error("timeout")) : `refunded ${order}`);
      desk.agent.tools = [toolOf("refund", refund)];
      await desk.say("refund C then refund A,B", { stream });
      await desk.approve();
      assert.equal((await desk.resume()).kind, "outcome_unknown");
      assert.equal(await desk.say("news?", { stream }), "hello");
      const results = desk.requests.at(-1).flatMap(({ role, text }) => (role === "tool" ? text : []));
      assert.deepEqual(results, ["refunded C", "refunded A", "The outcome of this call is unknown. It may have taken effect."]);
      assert.deepEqual(await desk.history(), ["user", ...STEP, STEP[0], ...STEP, STEP[1], "user", "assistant"]);
      assert.equal(await desk.state(), undefined);
    });
  }
}

test("a context that is not JSON pauses, and must be passed again", async () => {
  const cyclic = {};
  cyclic.self = cyclic;
  for (const context of [cyclic, { id: 7n }]) {
    const desk = await Desk.open({ approval: true });
    desk.agent.tools = [toolOf("refund", (_order, run) => `same context: ${run.context === context}`)];
    assert.equal((await desk.say("refund A", { context })).kind, "approval");
    await desk.approve();
    await assert.rejects(desk.resume(), /pass context again/);
    assert.deepEqual(await desk.statuses(), ["ready"]);
    assert.equal(await outcome(desk.house.resume(desk.agent, { session: desk.session, context })), "same context: true");
  }
});

for (const remark of ["One moment.", `Using sk-test${"0".repeat(24)}.`]) {
  test(`the text of a half-removed step is not the answer: ${remark}`, async () => {
    const desk = await Desk.open({ approval: true });
    const { getResponse } = desk.model;
    const said = { type: "message", role: "assistant", status: "completed", content: [{ type: "output_text", text: remark }] };
    desk.model.getResponse = async (request) => {
      const response = await getResponse(request);
      return response.output[0].type === "message"
        ? response
        : { ...response, output: [{ ...said, id: randomUUID() }, ...response.output] };
    };
    await desk.say("refund A");
    await desk.approve();
    // One worker dies before it saves its state, and the next after its first `popItem`.
    await desk.db.delete("run-states", "s");
    assert.equal((await desk.session.popItem()).type, "function_call");
    assert.equal(await desk.resume(), "refunded A");
    assert.deepEqual([await desk.history(), desk.paid], [["user", "assistant", ...STEP, "assistant"], ["A"]]);
  });
}
