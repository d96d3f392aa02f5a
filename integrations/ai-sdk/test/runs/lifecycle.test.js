import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { generateText, stepCountIs, streamText, ToolLoopAgent, tool } from "ai";
import { StatehouseRecorder, statehouseTelemetry } from "statehouse-ai-sdk";
import { ErrorResult, GuardError, Recording, RunPaused, resuming } from "statehouse-client/runs";
import { newNamespace, testAddress, testClient } from "statehouse-client/testing";
import { z } from "zod";
import { until } from "../../../testing/runs/conversations.js";
import { modelOf } from "./adapter.js";

const LOOP = { stopWhen: stepCountIs(8), maxRetries: 0 };
const simple = (execute) => tool({ inputSchema: z.object({ order: z.string() }), execute });
const statuses = async (house, session = "s") => (await house.runs(session)).map(({ status }) => status);

/** Calls the named tools in turn, with the prompt as the order, and then answers with the last result. */
const calling = (...names) =>
  modelOf((messages) => {
    const name = names[messages.filter(({ role }) => role === "tool").length];
    return name
      ? { calls: [{ id: randomUUID(), name, args: { order: messages[0].text } }] }
      : { text: JSON.stringify(messages.at(-1).text) };
  });

async function setUp(options = {}, client = {}) {
  const db = await testClient(client);
  const approveAll = async () =>
    Promise.all((await db.approvals("").pending()).map((one) => db.approvals("").approve(one, "ada")));
  return { db, approveAll, house: new StatehouseRecorder(db, "support", { price: () => 0, ...options }) };
}

test("a process releases its run before it exits, whatever callbacks the call has", async () => {
  const client = { addresses: await testAddress(), namespace: newNamespace(), timeoutMs: 60_000 };
  const { house } = await setUp({}, client);
  const exit = (session, isStream) =>
    promisify(execFile)(process.execPath, [
      join(import.meta.dirname, "exiting.js"),
      JSON.stringify({ client, session, isStream }),
    ]);
  await Promise.all([exit("stopped", false), exit("dropped", true)]);
  assert.deepEqual([await statuses(house, "stopped"), await statuses(house, "dropped")], [["completed"], ["failed"]]);
});

for (const [name, telemetry] of [
  ["the default telemetry", undefined],
  ["its own integrations", { integrations: [{}, statehouseTelemetry] }],
]) {
  test(`a repeated call that stops after its tool results runs its tool again, with ${name}`, async () => {
    const { house } = await setUp();
    let count = 0;
    const agent = house.wrap({ session: "s", model: calling("read"), tools: { read: simple(() => ++count) } });
    const read = async () => (await generateText({ ...agent, prompt: "A", telemetry })).toolResults[0].output;
    assert.deepEqual([await read(), await read(), await statuses(house)], [1, 2, ["completed", "completed"]]);
  });
}

test("without telemetry, runs are inferred and keep their options", async () => {
  const { house, approveAll } = await setUp({ guards: { pay: { approval: true } } });
  const agent = house.wrap({
    session: "s",
    model: calling("pay"),
    tools: { pay: simple(() => "paid") },
    labels: { user: "ada" },
  });
  const run = () => generateText({ ...agent, ...LOOP, prompt: "A", telemetry: { isEnabled: false } });
  await run();
  await approveAll();
  assert.equal((await resuming(run)).text, '"paid"');
  assert.deepEqual(
    (await house.runs("s")).map(({ status, labels }) => [status, labels]),
    [["completed", { user: "ada" }]],
  );
});

for (const isStream of [false, true]) {
  test(`an aborted ${isStream ? "stream" : "call"} fails its run, which can be resumed`, async () => {
    const { house } = await setUp({ guards: { pay: {} } });
    const [stop, paid] = [new AbortController(), []];
    const tools = { pay: simple(({ order }) => paid.push(order)), stop: simple(() => stop.abort()) };
    const options = { ...house.wrap({ session: "s", model: calling("pay", "stop"), tools }), ...LOOP, prompt: "A" };
    const aborted = { ...options, abortSignal: stop.signal };
    await (isStream ? streamText(aborted).consumeStream() : assert.rejects(generateText(aborted)));
    assert.deepEqual(await statuses(house), ["failed"]);
    await resuming(() => generateText(options));
    assert.deepEqual([paid, await statuses(house)], [["A"], ["completed"]]);
  });
}

test("the approval check of an aborted stream does not reopen its run", async () => {
  const { house } = await setUp({ guards: { pay: { approval: () => false } } });
  const [stop, checked] = [new AbortController(), Promise.withResolvers()];
  const agent = house.wrap({ session: "s", model: calling("pay"), tools: { pay: simple(() => "paid") } });
  const pay = async (input, options) => {
    stop.abort();
    await until(async () => (await statuses(house))[0] === "failed");
    const status = agent.toolApproval.pay(input, options);
    checked.resolve(status);
    return status;
  };
  await streamText({ ...agent, ...LOOP, prompt: "A", toolApproval: { pay }, abortSignal: stop.signal }).consumeStream();
  await checked.promise;
  assert.deepEqual(
    (await house.runs("s")).map(({ status, attempt }) => [status, attempt]),
    [["failed", 1]],
  );
});

test("a run that was idle for a lease period is released, and acquired again by its next step", async () => {
  const { house } = await setUp({ guards: { pay: {} }, leaseMs: 200 });
  const prepareStep = ({ stepNumber }) =>
    stepNumber === 1 ? until(async () => (await statuses(house))[0] === "failed") : undefined;
  const agent = house.wrap({ session: "s", model: calling("pay"), tools: { pay: simple(() => "paid") } });
  assert.equal((await generateText({ ...agent, ...LOOP, prompt: "A", prepareStep })).text, '"paid"');
  assert.deepEqual(await statuses(house), ["completed"]);
});

test("concurrent calls of one agent are separate runs, even if their calls have the same id", async () => {
  const { house, db } = await setUp({ guards: { pay: { approval: ({ order }) => order === "B" } } });
  let asked = 0;
  const model = modelOf(async (messages) => {
    if (messages.length > 1) {
      return { text: messages.at(-1).text };
    }
    asked++;
    await until(() => asked === 3);
    return { calls: [{ id: "c1", name: "pay", args: { order: messages[0].text } }] };
  });
  const agent = new ToolLoopAgent(house.wrap({ session: "s", model, tools: { pay: simple(({ order }) => `paid ${order}`) } }));
  const results = await Promise.all(["A", "B", "C"].map((prompt) => agent.generate({ prompt })));
  assert.deepEqual(
    results.map(({ text }) => text),
    ["paid A", "", "paid C"],
  );
  assert.deepEqual((await statuses(house)).sort(), ["completed", "completed", "paused"]);
  assert.deepEqual(
    (await db.approvals("").pending()).map((one) => one.arguments),
    [{ order: "B" }],
  );
});

for (const thrown of [new RangeError("busy"), "busy", { code: 503 }]) {
  test(`a resumed run shows the model the same error after a tool threw ${JSON.stringify(String(thrown))}`, async () => {
    const { house, approveAll, db } = await setUp({ guards: { pay: {}, close: { approval: true } } });
    const ran = [];
    const noting = (name) => simple(() => (ran.push(name) === 1 ? Promise.reject(thrown) : name));
    const tools = { look: noting("look"), pay: noting("pay"), close: noting("close") };
    const run = () =>
      generateText({ ...house.wrap({ session: "s", model: calling(...Object.keys(tools)), tools }), ...LOOP, prompt: "A" });
    await run();
    await approveAll();
    await resuming(run);
    const { events } = await Recording.fetch(db, "s");
    assert.deepEqual([ran, events.filter(({ type }) => type === "llm_response").length], [["look", "pay", "close"], 4]);
  });
}

test("an MCP error result has an unknown outcome, unless the guard declares it safe", async () => {
  const failure = { isError: true, content: [{ type: "text", text: "no" }] };
  const run = async (guard) => {
    const { house } = await setUp({ guards: { pay: guard } });
    return generateText({
      ...house.wrap({ session: "s", model: calling("pay"), tools: { pay: simple(() => failure) } }),
      ...LOOP,
      prompt: "A",
    });
  };
  await assert.rejects(run({}), RunPaused);
  assert.deepEqual(JSON.parse((await run({ safeErrors: [ErrorResult] })).text), failure);
});

test("a guarded tool cannot be reached past its guard from inside another tool", async () => {
  const { house, approveAll } = await setUp({ guards: { pay: { approval: true } } });
  const paid = [];
  const payTool = () => simple(({ order }) => paid.push(order));
  const pay = payTool();
  const nested =
    (inner) =>
    async ({ order }) =>
      (await generateText({ model: calling("pay"), tools: { pay: inner }, ...LOOP, prompt: order })).text;
  const run = (session, execute) =>
    generateText({
      ...house.wrap({ session, model: calling("outer"), tools: { pay, outer: simple(execute) } }),
      ...LOOP,
      prompt: session,
    });

  await assert.rejects(run("same name", nested(payTool())), GuardError);
  await assert.rejects(run("subagent", nested(pay)), RunPaused);
  await assert.rejects(
    run("direct", (input) => pay.execute(input).catch(() => "ignored")),
    RunPaused,
  );
  assert.deepEqual(paid, []);
  await approveAll();
  await resuming(() => run("subagent", nested(pay)));
  pay.execute({ order: "outside a run" });
  assert.deepEqual(paid, ["subagent", "outside a run"]);
});

test("a rerun follows the path that a resumed run finally took", async () => {
  const mask = (value) => JSON.parse(JSON.stringify(value).replaceAll("ada@", "[name]@"));
  const { house, approveAll, db } = await setUp({ guards: { pay: { approval: true } }, mask });
  const run = (prompt) =>
    generateText({
      ...house.wrap({ session: "s", model: calling("pay"), tools: { pay: simple(() => "paid") } }),
      ...LOOP,
      prompt,
    });
  await run("ada@example.org");
  await approveAll();
  await resuming(() => run("ada@example.org"));
  const texts = await (await Recording.fetch(db, "s")).rerun(({ inputs }) =>
    Promise.all(inputs.map(async (input) => (await run(input)).text)),
  );
  assert.deepEqual(texts, ['"paid"']);
});
