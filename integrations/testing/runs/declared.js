// Guarded functions and attached agents, as every binding must support them.
//
// A binding gives its `Recorder` class and these functions. `tools` maps names to functions of `{ order }`, and `answer` is
// a model as in conversations.js.
//   attach(house, { name, answer, tools })   returns say(session, text, runOptions), which resolves to the answer or a pause
//   plain({ answer, tools }, text)           runs an agent without a recorder
//   unpatch(t)                               disables the binding's process-wide patches until the test ends
//   textOf(result)                           returns the answer in a result of serve
//   truncated                                optional: matches the answer after a truncated call
import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { Recording } from "../../../clients/typescript/dist/esm/runs.js";
import { testClient } from "../../../clients/typescript/dist/esm/testing.js";

/** Runs a task without its caller's async context, as a job queue does. */
const queued = AsyncResource.bind((task) => task());

/** Answers "TOOL ORDER" with that call, which is cut off if the order ends in "…", and a result with its text. */
export function answer(messages) {
  const { role, text } = messages.at(-1);
  const [name, order] = text.split(" ");
  return role === "tool"
    ? { text }
    : { calls: [{ id: randomUUID(), name, args: { order } }], isTruncated: order.endsWith("…") };
}

/** Serves until one attempt has ended, and returns its result or its error. */
export async function serveOne(house, agent, options) {
  const stop = new AbortController();
  let outcome;
  const end = (_run, value) => {
    outcome = value;
    stop.abort();
  };
  const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(60_000)]);
  await house.serve(...[agent ?? []].flat(), { signal, onResult: end, onError: end, onPause: end, ...options });
  return outcome;
}

/** Returns a recorder with the guarded function `pay`, which needs an approval for the orders that begin with "big". */
export async function office(Recorder, options, clientOptions) {
  const db = await testClient({ timeoutMs: 60_000, ...clientOptions });
  const [house, paid] = [new Recorder(db, "support", { price: () => 0, ...options }), []];
  const guard = { name: "pay", key: ({ order }) => order, approval: ({ order }) => order.startsWith("big") };
  const pay = house.guard(guard, ({ order }) => `paid ${paid.push(order) && order}`);
  const decide = async (verdict = "approve") => {
    const pending = await db.approvals("").pending();
    await Promise.all(pending.map((one) => db.approvals("")[verdict](one, "ada")));
    return pending.length;
  };
  return { db, house, paid, pay, decide };
}

export function testDeclared(label, { Recorder, attach, plain, unpatch, textOf, truncated = /reached the token limit/ }) {
  test(`${label}: without any patch, a guarded function runs once and only with approval`, async (t) => {
    const { house, pay, paid, decide } = await office(Recorder);
    t.mock.method(process, "emitWarning", () => undefined);
    const say = attach(house, { answer, tools: { pay }, unpatched: true });
    unpatch(t);
    assert.deepEqual([(await say("s", "pay big")).kind, paid, await decide()], ["approval", [], 1]);
    assert.equal(textOf(await serveOne(house)), "paid big");
    assert.deepEqual([await say("other", "pay big"), paid], ["paid big", ["big"]]);
    assert.equal((await house.runs("s"))[0].status, "completed");
  });

  test(`${label}: a guarded function passes its guard in a subagent, and a rejection reaches the model`, async () => {
    const { house, pay, paid, decide } = await office(Recorder);
    const delegate = ({ order }) => plain({ answer, tools: { pay } }, `pay ${order}`);
    const say = attach(house, { answer, tools: { delegate } });
    assert.equal((await say("s", "delegate big")).kind, "approval");
    await decide("refuse");
    assert.match(textOf(await serveOne(house)), /Not executed: the approval was refused/);
    assert.deepEqual(paid, []);
  });

  for (const starter of ["a tool", "an entry function"]) {
    test(`${label}: a plain agent that outlives ${starter} does not evade a guard by name`, async () => {
      const { house, paid } = await office(Recorder, { guards: { send: { approval: true } } });
      const send = ({ order }) => `sent ${paid.push(order)}`;
      let job;
      const start = () => {
        job = completed.then(() => plain({ answer, tools: { send } }, "send A"));
        return "started";
      };
      const say = attach(house, { answer, tools: { start, send } });
      const completed = starter === "a tool" ? say("s", "start A") : house.entry("start", start)();
      assert.equal(await completed, "started");
      await Promise.allSettled([job]);
      await plain({ answer, tools: { send } }, "send unrelated");
      assert.deepEqual(paid, ["unrelated"]);
    });
  }

  test(`${label}: a run waits for a guarded call that has lost its context`, async () => {
    const { house, pay, paid, decide } = await office(Recorder);
    const say = attach(house, { answer, tools: { pay: (args) => queued(() => pay(args)) } });
    assert.deepEqual(
      [(await say("s", "pay big")).kind, await decide(), await house.runs("s").then(([run]) => run.status)],
      ["approval", 1, "ready"],
    );
    assert.deepEqual([textOf(await serveOne(house)), paid], ["paid big", ["big"]]);
  });

  test(`${label}: a guarded call that cannot reach the store fails the run, which can be repeated`, async () => {
    for (const guards of [{}, { pay: {} }]) {
      let isDown = true;
      const flaky = (url, init) =>
        isDown && String(init?.body).includes("guard.begin") ? Promise.reject(new TypeError("fetch failed")) : fetch(url, init);
      const { house, pay, paid } = await office(Recorder, { guards }, { fetch: flaky, timeoutMs: 5000 });
      const say = attach(house, { answer, tools: { pay } });
      await assert.rejects(say("s", "pay A", { runId: "m" }), /fetch failed/);
      isDown = false;
      assert.deepEqual([await say("s", "pay A", { runId: "m" }), paid], ["paid A", ["A"]]);
    }
  });

  test(`${label}: a guard that matches no tool is refused`, async () => {
    const { house, paid } = await office(Recorder, { guards: { sned: { approval: true } } });
    const run = async () => attach(house, { answer, tools: { send: () => paid.push("A") } })("s", "send A");
    await assert.rejects(run, /the guard for sned matches no tool/);
    assert.deepEqual(paid, []);
  });

  test(`${label}: an entry function's agent stops at a pause, and each of its responses is charged once`, async () => {
    const { db, house, pay, decide } = await office(Recorder, { reserve: "1", price: () => "1" });
    await db.budgets.set("agent:support", { money: "10" });
    const ask = house.entry("ask", (text) => plain({ answer, tools: { pay } }, text)).withOptions({ runId: "m" });
    await assert.rejects(ask("pay big"), { name: "RunPaused" });
    await decide();
    assert.deepEqual([await serveOne(house), await ask("pay big")], ["paid big", "paid big"]);
    assert.equal(Number((await db.budgets.get("agent:support"))[0].spent.money), 2);
  });

  test(`${label}: a guard by name and the function's own add up`, async () => {
    const { house, pay, paid, decide } = await office(Recorder, { guards: { pay: { key: ({ order }) => order } } });
    const say = attach(house, { answer, tools: { pay } });
    assert.deepEqual([(await say("s", "pay big")).kind, await decide()], ["approval", 1]);
    assert.deepEqual([textOf(await serveOne(house)), paid], ["paid big", ["big"]]);
  });

  test(`${label}: serve continues a run with the agent that began it`, async () => {
    const { house, paid, decide } = await office(Recorder);
    const [, south] = ["north", "south"].map((name) => {
      const pay = house.guard({ name: "pay", key: ({ order }) => order, approval: true }, () => paid.push(name) && name);
      return attach(house, { name, answer, tools: { pay } });
    });
    await south("s", "pay A");
    await decide();
    assert.deepEqual([textOf(await serveOne(house)), paid], ["south", ["south"]]);
  });

  test(`${label}: a run id is bound to its input`, async () => {
    const { house, pay, paid } = await office(Recorder);
    const say = attach(house, { answer, tools: { pay } });
    assert.deepEqual([await say("s", "pay A", { runId: "m" }), await say("s", "pay A", { runId: "m" })], ["paid A", "paid A"]);
    await assert.rejects(say("s", "pay B", { runId: "m" }), { name: "RunConflict" });
    assert.deepEqual(paid, ["A"]);
  });

  test(`${label}: a call from a truncated response is refused`, async () => {
    const { house, pay, paid } = await office(Recorder);
    const delegate = ({ order }) => plain({ answer, tools: { pay } }, `pay ${order}…`);
    const say = attach(house, { answer, tools: { pay, delegate } });
    assert.match(await say("s", "pay 25…"), truncated);
    assert.match(await say("t", "delegate 25"), truncated);
    assert.deepEqual(paid, []);
  });

  test(`${label}: a rerun repeats no payment, and runs only the tools in live`, async () => {
    const { db, house, pay, paid } = await office(Recorder);
    const mail = () => paid.push("mail") && "sent";
    const delegate = () => plain({ answer, tools: { mail } }, "mail A");
    const say = attach(house, { answer, tools: { pay, delegate } });
    await say("s", "pay A");
    await say("t", "delegate A");
    const rerun = async (session, live) =>
      (await Recording.fetch(db, session)).rerun(({ id, inputs }) => say(id, inputs[0]), { live });
    assert.equal(await rerun("s", []), "paid A");
    await assert.rejects(rerun("t", ["delegate"]), /mail would really run during a rerun/);
    assert.deepEqual(paid, ["A", "mail"]);
  });
}
