/** Guarded functions and entry functions, without a framework. */

import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type AnyEntry,
  CallRejected,
  currentCall,
  KeyConflict,
  NOT_DONE,
  oncePerRun,
  outsideReruns,
  Recorder,
  type RecorderOptions,
  Recording,
  RunConflict,
  RunPaused,
  RunScope,
} from "../src/runs.js";
import { client } from "./common.js";
import { CASES, modelStep } from "./scenario.js";

type Bill = { invoice: string; amount: number };

const key = ({ invoice }: Bill): string => invoice;
const [SMALL, LARGE] = [
  { invoice: "A", amount: 5 },
  { invoice: "B", amount: 900 },
];

/** Runs a task without its caller's async context, as a job queue does. */
const queued = AsyncResource.bind(<T>(task: () => T): T => task());

async function office(guard: object = {}, options: RecorderOptions = {}) {
  const db = await client();
  const house = new Recorder(db, "payables", options);
  const paid: string[] = [];
  const pay = house.guard({ name: "pay", key, approval: ({ amount }) => amount > 500, ...guard }, ({ invoice }: Bill) => {
    paid.push(invoice);
    return { invoice };
  });
  const decide = async (verdict: "approve" | "refuse" = "approve"): Promise<number> => {
    const pending = await db.approvals("").pending();
    await Promise.all(pending.map((one) => db.approvals("")[verdict](one, "ada")));
    return pending.length;
  };
  return { db, house, paid, pay, decide };
}

/** Serves until one attempt has ended, and returns its result or error. */
function serveOne(t: TestContext, house: Recorder, prepare?: () => object, entry?: AnyEntry): Promise<unknown> {
  const stop = new AbortController();
  t.after(() => stop.abort());
  let outcome: unknown;
  const end = (_run: unknown, value: unknown): void => {
    outcome = value;
    stop.abort();
  };
  const options = { signal: stop.signal, prepare, onResult: end, onError: end, onPause: end };
  return (entry ? house.serve(entry, options) : house.serve(options)).then(() => outcome);
}

/** Runs a task as a recorder's tool call, and returns the call's outcome. */
function asTool(house: Recorder, name: string, args: Bill, task: () => unknown) {
  return house.toolCall("s", { id: `call-${name}`, name, arguments: args }).run(task, (content) => ({ content, status: "ok" }));
}

test("guard: a call outside runs meets the records of the other clients", async () => {
  for (const { labels, arguments: args, execute_approved: executeApproved, session, approval } of CASES.function_calls) {
    const { pay } = await office({ key: ({ order }: { order: string }) => order, approval: true, labels, executeApproved });
    const { pause } = await pay(args).catch((error) => error);
    assert.deepEqual([pause.session, pause.id], [session, approval]);
  }
});

test("guard: outside a run, a call runs once per key and only with approval", async () => {
  const { pay, paid, decide } = await office();
  assert.deepEqual(await Promise.all([pay(SMALL), pay(SMALL), pay(SMALL)]), Array(3).fill({ invoice: "A" }));
  await assert.rejects(pay({ ...SMALL, amount: 6 }), KeyConflict);
  await assert.rejects(pay(LARGE), RunPaused);
  await assert.rejects(pay(LARGE), RunPaused);
  assert.deepEqual([await decide(), await pay(LARGE), await pay(LARGE)], [1, { invoice: "B" }, { invoice: "B" }]);
  await assert.rejects(pay({ ...LARGE, invoice: "C" }), RunPaused);
  await decide("refuse");
  await assert.rejects(pay({ ...LARGE, invoice: "C" }), CallRejected);
  assert.deepEqual(paid, ["A", "B"]);
});

test("guard: a lookup that finds nothing is not taken for the result", async (t) => {
  const [{ house }, warn] = [await office(), t.mock.method(process, "emitWarning", () => undefined)];
  for (const [at, nothing] of [undefined, null, false, []].entries()) {
    const send = house.guard({ key, name: `send${at}`, reconcile: () => nothing }, (_: Bill) =>
      Promise.reject(new Error("timeout")),
    );
    await assert.rejects(send(SMALL), RunPaused);
    const expected = `reconcile returned ${JSON.stringify(nothing)} for send${at}/`;
    assert.ok(warn.mock.calls.some((call) => String(call.arguments[0]).startsWith(expected)));
  }
});

test("guard: a function that could evade its guard is refused", async () => {
  const { house, pay, paid } = await office();
  assert.throws(() => house.guard({ name: "pay" } as never, () => 1), /has no key/);
  assert.throws(() => house.guard({ key } as never, function minified() {}), /set the option name/);
  assert.throws(() => house.guard({ key, name: "pay" }, function* (_: Bill) {}), /is a generator/);
  await assert.rejects(Reflect.apply(pay, undefined, [SMALL, 900]), /in one object/);
  await assert.rejects(house.guard({ key: oncePerRun, name: "once" }, () => 1)({}), /called outside one/);
  const bill = { ...SMALL };
  const changed = house.entry("change", () => Promise.all([pay(bill), Object.assign(bill, { amount: 900 })]));
  await assert.rejects(changed(), /were changed during its call/);
  assert.deepEqual(paid, []);
});

test("guard: an error leaves the outcome unknown, unless it is safe", async () => {
  const { house } = await office();
  const keys: string[] = [];
  const fail = house.guard({ name: "fail", key, safeErrors: [RangeError] }, (_: Bill) => {
    throw keys.push(currentCall().idempotencyKey) === 1 ? new RangeError("declined") : new Error("timeout");
  });
  await assert.rejects(fail(SMALL), RangeError);
  await assert.rejects(fail(SMALL), /unknown outcome/);
  await assert.rejects(fail(SMALL), /unknown outcome/);
  assert.deepEqual([keys.length, new Set(keys).size], [2, 2]);
});

test("guard: serve executes an approved call that nobody repeats", async (t) => {
  const { house, pay, paid, decide } = await office({ executeApproved: true });
  await assert.rejects(pay({ ...LARGE, note: `sk-${"a".repeat(30)}` } as Bill), /note cannot be stored exactly/);
  await assert.rejects(pay(LARGE), RunPaused);
  await decide();
  assert.deepEqual([await serveOne(t, house), paid], [{ invoice: "B" }, ["B"]]);
});

test("guard: the claim outlasts a tool that has timed out", async () => {
  const guard = { key, settleAfterMs: 0, reconcile: ({ invoice }: Bill) => (paid.includes(invoice) ? "paid" : NOT_DONE) };
  const { house, paid } = await office({}, { guards: { slow: guard } });
  let enter = (): void => undefined;
  const entered = new Promise<void>((resolve) => {
    enter = resolve;
  });
  const slow = house.guard({ name: "slow", ...guard }, async ({ invoice }: Bill) => {
    enter();
    await sleep(1000);
    return paid.push(invoice) && "paid";
  });
  const timingOut = () => Promise.race([slow(SMALL), entered.then(() => Promise.reject(new Error("timeout")))]);
  const first = new RunScope().run(() => asTool(house, "slow", SMALL, timingOut));
  await entered;
  assert.deepEqual(
    [await slow(SMALL), await first, paid],
    ["paid", { substitute: { content: "paid", status: "reused" } }, ["A"]],
  );
});

test("guard: a tool that retries its function under one claim leaves the outcome unknown", async () => {
  const { house } = await office({}, { guards: { flaky: { key } } });
  let attempts = 0;
  const flaky = house.guard({ name: "flaky", key }, (_: Bill) => Promise.reject(new Error(`timeout ${++attempts}`)));
  const outcome = await new RunScope().run(() => asTool(house, "flaky", SMALL, () => flaky(SMALL).catch(() => flaky(SMALL))));
  await assert.rejects(flaky(SMALL), /unknown outcome/);
  assert.deepEqual(["pause" in outcome, attempts], [true, 1]);
});

test("guard: a subagent's own guard does not replace its caller's", async () => {
  const { db, house, paid, decide } = await office({}, { guards: { send: { key, approval: true } } });
  const specialist = new Recorder(db, "specialist", { guards: { send: { key: ({ amount }: Bill) => amount } } });
  const delegate = (bill: Bill) =>
    new RunScope({ runId: bill.invoice + bill.amount }).run(() =>
      asTool(house, "delegate", bill, () => asTool(specialist, "send", bill, () => paid.push(bill.invoice))),
    );
  assert.ok("pause" in (await delegate(SMALL)));
  assert.equal(await decide(), 1);
  await delegate(SMALL);
  for (const bill of [
    { ...SMALL, amount: 6 },
    { ...SMALL, invoice: "B" },
  ]) {
    await delegate(bill);
    await decide();
    assert.match(JSON.stringify(await delegate(bill)), /different arguments/);
  }
  assert.deepEqual(paid, ["A"]);
});

test("entry: a caught pause still pauses the run, and serve continues it at its own entry point", async (t) => {
  const { house, pay, paid, decide } = await office();
  house.entry("other", () => "wrong");
  const settle = house.entry(
    "settle",
    async (bills: Bill[]) => (await Promise.allSettled(bills.map((one) => pay(one)))).length,
  );
  const named = settle.withOptions({ sessionId: "s", runId: "r" });
  await assert.rejects(named([SMALL, LARGE]), RunPaused);
  await assert.rejects(named([SMALL]), RunConflict);
  await decide();
  assert.deepEqual([await serveOne(t, house), await named([SMALL, LARGE]), paid], [2, 2, ["A", "B"]]);
  assert.throws(() => house.entry("settle", () => 1), /already has an entry point/);
});

test("entry: a run that cannot be restored fails, and can be retried", async (t) => {
  const { house, pay, paid, decide } = await office();
  class Bank {}
  let isSkipped = false;
  const settle = house.entry("settle", (_bank: Bank) => isSkipped || pay(LARGE));
  await assert.rejects(settle.withOptions({ sessionId: "s", runId: "r" })(new Bank()), RunPaused);
  await decide();
  assert.match(String(await serveOne(t, house)), /^RunNotRestorable: cannot restore the args/);
  const prepare = () => ({ args: [new Bank()] });
  isSkipped = true;
  await house.retry("s", "r");
  assert.match(String(await serveOne(t, house, prepare)), /^RunNotRestorable: .* without reaching its approved call/);
  isSkipped = false;
  await house.retry("s", "r");
  assert.deepEqual([await serveOne(t, house, prepare, settle), paid], [{ invoice: "B" }, ["B"]]);
});

test("entry: oncePerRun repeats an effect only in another run", async () => {
  const { house, pay, paid } = await office({ key: oncePerRun });
  const twice = house.entry("twice", async () => [await pay(SMALL), await pay(SMALL)], { session: () => "s" });
  await twice();
  await twice();
  assert.deepEqual(paid, ["A", "A"]);
});

test("entry: a task that outlives its run is not part of it", async () => {
  const { house, pay } = await office();
  let job: Promise<unknown> | undefined;
  const first: Promise<unknown> = new RunScope().run(() =>
    asTool(house, "start", SMALL, () => {
      job = first.then(() => pay(LARGE)).catch(({ pause }: RunPaused) => pause.session);
    }),
  );
  await first;
  assert.match(String(await job), /^statehouse-call\/pay\//);
});

test("entry: a task that outlives its run keeps its guards and its labels", async () => {
  for (const place of [(step: () => unknown) => step(), (step: () => unknown) => new RunScope().run(step)]) {
    const { db, house, paid, decide } = await office({}, { guards: { wire: { approval: true } } });
    const step = () => asTool(new Recorder(db, "clerk"), "wire", SMALL, () => paid.push("A"));
    let job: Promise<unknown> | undefined;
    const start = house.entry("start", () => {
      job = first.then(() => place(step));
    });
    const first: Promise<unknown> = start.withOptions({ sessionId: "s", labels: { user: "ada" } })();
    await first;
    await job;
    const users = (await new Recorder(db, "clerk").runs()).map(({ labels }) => labels.user);
    assert.deepEqual([paid, users, await decide()], [[], ["ada"], 1]);
  }
});

test("a subagent that outlives its run continues in a background run of the same user", async () => {
  const { house } = await office();
  const step = () => asTool(house, "look", SMALL, () => "seen");
  let job: Promise<unknown> | undefined;
  const first: Promise<unknown> = new RunScope({ runId: "r", labels: { user: "ada" } }).run(() =>
    asTool(house, "start", SMALL, () => {
      job = new RunScope({ runId: "r" }).run(() => first.then(step)).then(() => new RunScope().run(step));
    }),
  );
  await first;
  await job;
  assert.deepEqual(
    (await house.runs("s")).map(({ id, labels }) => [id.startsWith("statehouse-background-"), labels]),
    [false, true, false].map((isBackground) => [isBackground, { user: "ada" }]),
  );
});

test("entry: duplicates wait for an original in their own process without polling", async () => {
  let acquisitions = 0;
  const counting: typeof fetch = (url, init) => {
    acquisitions += Number(String(init?.body).includes("runs.acquire"));
    return fetch(url, init);
  };
  const house = new Recorder(await client({ fetch: counting }), "payables");
  let begin = (): void => undefined;
  const begun = new Promise<void>((resolve) => {
    begin = resolve;
  });
  const slow = house.guard({ name: "slow", key: oncePerRun }, () => {
    begin();
    return sleep(3500, "done");
  });
  const ask = house.entry("ask", () => slow({})).withOptions({ runId: "r" });
  // A duplicate whose response overtakes the original's finds no owner in the process yet, and polls once.
  assert.deepEqual([await Promise.all([ask(), begun.then(() => ask())]), acquisitions], [["done", "done"], 3]);
});

test("guard: a rerun returns the recorded result, and refuses a call that has lost its context", async () => {
  const { db, house, pay, paid } = await office();
  const converse = (session: string) =>
    new RunScope({ session }).run(async () => [
      await modelStep(house, session, { model: ["hi"], reply: "hello" }),
      await pay(SMALL),
    ]);
  await converse("s");
  let release = (): void => undefined;
  const stray = new Promise<void>((resolve) => {
    release = resolve;
  }).then(async () => {
    await assert.rejects(pay({ invoice: "stray", amount: 1 }), /queue of a rerun/);
    await outsideReruns(() => pay({ invoice: "real", amount: 1 }));
  });
  await (await Recording.fetch(db, "s")).rerun(async ({ id }) => {
    assert.deepEqual(await converse(id), ["reused", { invoice: "A" }]);
    release();
    await stray;
  });
  assert.deepEqual(paid, ["A", "real"]);
});

test("entry: 1,000 duplicates of slow runs all get their answer, with a few requests each", async () => {
  const [runs, copies] = [10, 100];
  let [acquisitions, waiting, finish] = [0, 0, (): void => undefined];
  const allWait = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const counting: typeof fetch = async (url, init) => {
    const isAcquisition = String(init?.body).includes("runs.acquire");
    acquisitions += Number(isAcquisition);
    const response = await fetch(url, init);
    if (isAcquisition && response.ok && ++waiting === runs * (copies + 1)) {
      finish();
    }
    return response;
  };
  const house = new Recorder(await client({ fetch: counting, timeoutMs: 120_000 }), "payables", { leaseMs: 120_000 });
  const paid: number[] = [];
  const pay = house.guard({ name: "pay", key: oncePerRun }, ({ id }: { id: number }) => paid.push(id) && id);
  const ask = house.entry("ask", (id: number) => allWait.then(() => pay({ id })));
  const ids = Array.from({ length: runs * (copies + 1) }, (_, at) => at % runs);
  assert.deepEqual(await Promise.all(ids.map((id) => ask.withOptions({ runId: `m${id}` })(id))), ids);
  assert.deepEqual(paid.sort(), ids.slice(0, runs));
  assert.ok(acquisitions < 4 * ids.length, `${acquisitions} acquisitions`);
});

for (const inner of ["function", "recorder"]) {
  test(`guard: a shared claim is reconciled by the guard of the inner ${inner}`, async () => {
    const { db, house } = await office({}, { guards: { send: { key } } });
    let finding: unknown;
    const guard = { key: (bill: Bill) => bill.invoice, reconcile: () => finding };
    const timeOut = (_: Bill) => Promise.reject(new Error("timeout"));
    const send = inner === "function" ? house.guard({ name: "send", ...guard }, timeOut) : timeOut;
    // Its key names another effect, so its finding must not count.
    house.guard({ name: "send", key: () => "other", reconcile: () => "wrong" }, timeOut);
    const attempt = () => {
      const scope = new RunScope({ session: "s", runId: "r" });
      new Recorder(db, "other", { guards: inner === "recorder" ? { send: guard } : {} }).guardScope(scope);
      return scope.run(() => asTool(house, "send", SMALL, () => send(SMALL)));
    };
    assert.ok("pause" in (await attempt()));
    finding = "sent";
    assert.deepEqual(await attempt(), { substitute: { content: "sent", status: "reused" } });
  });
}

test("guard: a method keeps its receiver, and its arguments are those at the time of the call", async () => {
  const { house, pay, paid } = await office();
  function send(this: { name: string }, _: Bill): string {
    return this.name;
  }
  assert.equal(await { name: "north", send: house.guard({ key, name: "send" }, send) }.send(SMALL), "north");
  const bill = { ...SMALL };
  await assert.rejects(Promise.all([pay(bill), Object.assign(bill, { invoice: "Z" })]), /were changed during its call/);
  assert.deepEqual(paid, []);
});

test("guard: a function that was not started does not release the claim of its caller", async () => {
  const { house, pay, paid } = await office();
  const ship = house.guard({ name: "ship", key }, (_: Bill) => {
    const bill = { ...SMALL };
    return Promise.all([paid.push("shipped"), pay(bill), Object.assign(bill, { amount: 6 })]);
  });
  await assert.rejects(ship(SMALL));
  await assert.rejects(ship(SMALL));
  assert.deepEqual(paid, ["shipped"]);
});

test("entry: a run waits for a guarded call that has lost its context", async (t) => {
  const { house, pay, paid, decide } = await office();
  const settle = house.entry("settle", () => queued(() => pay(LARGE)), { session: () => "s" });
  await assert.rejects(settle(), RunPaused);
  assert.deepEqual([(await house.runs("s"))[0]?.status, await decide()], ["paused", 1]);
  assert.deepEqual([await serveOne(t, house), paid], [{ invoice: "B" }, ["B"]]);
});

test("guard: a call that has lost its context does not wait forever for its caller's claim", { timeout: 60_000 }, async () => {
  const { db, pay, paid } = await office({ claimMs: 3000 });
  const house = new Recorder(db, "specialist", { guards: { pay: { key } } });
  const call = new RunScope().run(() => asTool(house, "pay", SMALL, () => queued(() => pay(SMALL))));
  await assert.rejects(call, /AsyncLocalStorage.bind/);
  assert.deepEqual([[...paid], await pay(SMALL)], [[], { invoice: "A" }]);
});

test("guard: under its tool's claim, a function can be repeated after a safe error, and has one effect", async () => {
  const { house } = await office({}, { guards: { send: { key } } });
  let attempts = 0;
  const send = house.guard({ name: "send", key, safeErrors: [RangeError] }, (_: Bill) =>
    ++attempts === 1 ? Promise.reject(new RangeError("declined")) : attempts,
  );
  const retrying = () => send(SMALL).catch(async () => [...(await Promise.all([send(SMALL), send(SMALL)])), await send(SMALL)]);
  assert.deepEqual(await new RunScope().run(() => asTool(house, "send", SMALL, retrying)), { output: [2, 2, 2] });
});

test("guard: a refusal inside a tool names the calls that have succeeded", async () => {
  const { house, pay } = await office();
  const both = () => pay(SMALL).then(() => pay({ ...SMALL, amount: 6 }));
  const outcome = await new RunScope().run(() => asTool(house, "settle", SMALL, both));
  assert.match(JSON.stringify(outcome), /Partly executed.*pay\(.*different arguments/);
});
