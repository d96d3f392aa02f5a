/** `House` without a framework. Nothing here may load the compat layer. */

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { beforeEach, describe, test } from "node:test";
import { OpenAI } from "openai";
import {
  CallRejected,
  currentCall,
  Done,
  GuardError,
  House,
  KeyConflict,
  NOT_DONE,
  RunPaused,
  RunStopped,
  UNKNOWN,
} from "../src/house.js";
import type { Statehouse } from "../src/index.js";
import { freePort, testAddress, testClient, testHouses } from "../src/testing.js";
import { ANSWER, BILL, Provider } from "./provider.js";

type Bill = typeof BILL;

// As in an application's module, everything is declared before any test has a node.
const house = new House("payables", { price: () => "1" });
const paid: Bill[] = [];
const guard = { name: "pay", key: ({ invoice }: Bill) => invoice, approval: ({ amount }: Bill) => amount > 500 };
const transfer = (bill: Bill): string => `receipt ${paid.push(bill)}`;
const pay = house.guard(guard, transfer);
const settle = house.entry("settle", (bill: Bill) => pay(bill));
const tool = house.mcpGuard({ ...guard, name: "wire", anonymous: "desk", waitMs: 0 }, transfer);

async function setUp(t: Parameters<typeof testHouses>[0]): Promise<Statehouse> {
  paid.length = 0;
  return testHouses(t);
}

async function decide(db: Statehouse, verdict: "approve" | "refuse" = "approve"): Promise<number> {
  const pending = await db.approvals("").pending();
  await Promise.all(pending.map((one) => db.approvals("")[verdict](one, "ada")));
  return pending.length;
}

/** Serves until one attempt has ended or the time is over, and returns its outcome. */
async function serveOne(served: House, timeoutMs = 60_000): Promise<unknown> {
  const stop = new AbortController();
  const timer = setTimeout(() => stop.abort("nothing"), timeoutMs);
  const end = (_run: unknown, outcome: unknown) => stop.abort(outcome);
  await served.serve({ signal: stop.signal, onResult: end, onError: end, onPause: end });
  clearTimeout(timer);
  return stop.signal.reason;
}

for (const round of ["first", "second"]) {
  test(`a key runs once, in the ${round} test`, async (t) => {
    await setUp(t);
    const bill = { invoice: "A", amount: 9 };
    assert.deepEqual([await pay(bill), await settle(bill), paid], ["receipt 1", "receipt 1", [bill]]);
    await assert.rejects(pay({ ...bill, amount: 10 }), KeyConflict);
  });
}

test("a call outside runs takes two requests and commits, and its repeat one request and no commit", async () => {
  const methods: string[] = [];
  const counting: typeof fetch = (url, init) => {
    methods.push(/"method":"([^"]+)"/.exec(String(init?.body))?.[1] ?? "other");
    return fetch(url, init);
  };
  const db = await testClient({ fetch: counting });
  const wire = new House("payables", { client: db }).guard(guard, () => "wired");
  await db.get("warm", "up");
  methods.length = 0;

  assert.deepEqual([await wire({ invoice: "A", amount: 9 }), await wire({ invoice: "A", amount: 9 })], ["wired", "wired"]);

  const own = methods.filter((method) => method !== "runs.heartbeat" && method !== "runs.await_stops");
  assert.deepEqual(own, ["guard.begin", "guard.finish", "guard.begin"]);
  const commits = [];
  for await (const { labels } of db.replay()) {
    commits.push(labels["statehouse.method"]);
  }
  assert.deepEqual(
    commits.filter((method) => method !== "runs.heartbeat"),
    ["guard.begin", "guard.finish"],
  );
});

test("serve finishes an approved run of its own house only", async (t) => {
  const db = await setUp(t);
  await assert.rejects(settle(BILL), RunPaused);
  assert.deepEqual([await decide(db), await serveOne(new House("payables"), 300), paid], [1, "nothing", []]);
  assert.deepEqual([await serveOne(house), paid], ["receipt 1", [BILL]]);
});

test("a one-shot serve finishes all ready runs, and returns", { timeout: 60_000 }, async (t) => {
  const db = await setUp(t);
  await house.serve({ once: true });
  for (const invoice of ["A", "B", "C"]) {
    await assert.rejects(settle({ ...BILL, invoice }), RunPaused);
  }
  await decide(db);
  await assert.rejects(settle({ ...BILL, invoice: "D" }), RunPaused);
  await house.serve({ once: true, concurrency: 2 });
  assert.deepEqual(paid.map(({ invoice }) => invoice).sort(), ["A", "B", "C"]);
  assert.deepEqual(
    (await house.runs()).map(({ status }) => status),
    ["paused"],
  );
  await assert.rejects(new House("payables").serve({ once: true }), /nothing to serve/);
});

test("a one-shot serve hands back its own runs at its deadline, and no request's", { timeout: 60_000 }, async (t) => {
  const [db, desk, deadline, steps] = [await setUp(t), new House("desk"), new AbortController(), [] as string[]];
  const request = once(deadline.signal, "abort").then(() => work("request"));
  const step = desk.guard(
    { name: "step", key: "id", approval: ({ id }) => id === "served/1" },
    async ({ id }: { id: string }) => {
      steps.push(id);
      if (id === "served/1") {
        deadline.abort();
        await request;
      }
    },
  );
  const work = desk.entry("work", async (name: string): Promise<void> => {
    await step({ id: `${name}/1` });
    await step({ id: `${name}/2` });
  });
  await assert.rejects(work("served"), RunPaused);
  await decide(db);
  await desk.serve({ once: true, signal: deadline.signal });
  const left = (await desk.runs()).map(({ status, crashes }) => [status, crashes]);
  assert.deepEqual([steps, left], [["served/1", "request/1", "request/2"], [["ready", 0]]]);
  await desk.serve({ once: true });
  assert.deepEqual(steps.slice(3), ["served/2"]);
});

test("a one-shot serve rejects during an outage", { timeout: 60_000 }, async () => {
  const client = await testClient({ addresses: `127.0.0.1:${await freePort()}`, timeoutMs: 200 });
  const offline = new House("desk", { client });
  offline.entry("work", () => undefined);
  await assert.rejects(offline.serve({ once: true }), { name: "Unavailable" });
});

test("a refused call rejects", async (t) => {
  const db = await setUp(t);
  await assert.rejects(pay(BILL), RunPaused);
  await decide(db, "refuse");
  await assert.rejects(pay(BILL), CallRejected);
  assert.deepEqual(paid, []);
});

test("in a test, NOT_DONE is trusted at once", { timeout: 20_000 }, async (t) => {
  await setUp(t);
  const keys: string[] = [];
  const flaky = house.guard({ ...guard, approval: false, reconcile: () => NOT_DONE }, (bill: Bill) =>
    keys.push(currentCall().idempotencyKey) === 1 ? Promise.reject(new Error("timeout")) : transfer(bill),
  );
  await assert.rejects(flaky(BILL), RunPaused);
  assert.deepEqual([await flaky(BILL), new Set(keys).size], ["receipt 1", 1]);
});

test("a hold pauses a call until it is lifted, and stop ends a run", async (t) => {
  await setUp(t);
  await house.hold("tool:pay");
  const held = (sessionId: string) => settle.withOptions({ sessionId, runId: "r" })({ invoice: sessionId, amount: 9 });
  await assert.rejects(held("s"), RunPaused);
  await assert.rejects(held("t"), RunPaused);
  await house.stop("t");
  assert.deepEqual([(await house.holds()).length, await house.lift("tool:pay"), await serveOne(house)], [1, true, "receipt 1"]);
  await assert.rejects(held("t"), RunStopped);
  assert.deepEqual(paid, [{ invoice: "s", amount: 9 }]);
});

test("an MCP tool reports its pause, and runs once after the approval", async (t) => {
  const db = await setUp(t);
  const call = async () => Object(await tool(BILL, { mcpReq: { signal: new AbortController().signal } })).content[0].text;
  assert.match(await call(), new RegExp(`awaits approval at http://${await testAddress()}/ui/approvals`));
  await decide(db);
  assert.deepEqual([await call(), await call(), paid], ["receipt 1", "receipt 1", [BILL]]);
});

test("a wrapped client's loop is resumed and rerun without a second model call or payment", async (t) => {
  const [db, provider] = [await setUp(t), new Provider()];
  const server = createServer(provider.answer).listen(0, "127.0.0.1");
  t.after(() => void server.close().closeAllConnections());
  await once(server, "listening");
  const client = house.wrap(
    new OpenAI({ apiKey: "unused", baseURL: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }),
  );
  const loop = house.entry("loop", async (content: string) => {
    const messages: OpenAI.ChatCompletionMessageParam[] = [{ role: "user", content }];
    const complete = async () => Object((await client.chat.completions.create({ model: "m", messages })).choices[0]).message;
    const plan = await complete();
    messages.push(plan, {
      role: "tool",
      tool_call_id: "call_1",
      content: await pay(JSON.parse(plan.tool_calls[0].function.arguments)),
    });
    return (await complete()).content;
  });
  await assert.rejects(loop.withOptions({ sessionId: "s" })("Pay A-1"), RunPaused);
  await decide(db);
  assert.equal(await serveOne(house), ANSWER);
  assert.equal(await (await house.recording("s")).rerun(({ inputs }) => loop(inputs[0] ?? "")), ANSWER);
  assert.deepEqual([provider.requests.length, paid], [2, [BILL]]);
});

test("a house reads its address at first use, and has no default", async (t) => {
  const [db, { env }] = [await testClient(), process];
  const late = new House("payables", { namespace: db.erasures.namespace });
  const given = env.STATEHOUSE_HTTP_URL;
  t.after(() => Object.assign(env, { STATEHOUSE_HTTP_URL: given ?? "" }));
  env.STATEHOUSE_HTTP_URL = "";
  const call = late.guard(guard, transfer);
  await assert.rejects(call(BILL), /has no cluster; pass client or addresses, or set STATEHOUSE_HTTP_URL/);
  env.STATEHOUSE_HTTP_URL = await testAddress();
  await assert.rejects(call(BILL), RunPaused);
  assert.equal(await decide(db), 1);
  assert.equal((await new House("payables", { client: db }).runs()).length, 1);
});

test("what a house lacks is refused by name", async (t) => {
  assert.throws(() => new House("a", Object({ guards: {} })), /unknown option guards; the options are client, addresses/);
  assert.throws(() => new House("a", Object({ client: Promise.resolve() })), /await local/);
  assert.throws(() => house.guard(Object({ name: "pay" }), transfer), GuardError);
  assert.throws(() => house.attach({}), /import House from statehouse-ai-sdk\/house/);
  const db = await setUp(t);
  assert.throws(() => new House("a", { client: db, addresses: "localhost" }), /both client and addresses/);
  await assert.rejects(testHouses(t), /another test is using the houses/);
});

describe("an unknown outcome", () => {
  beforeEach(async (t) => {
    await testHouses(t);
  });

  const timeOut = (): never => {
    throw new Error("timeout");
  };

  for (const isServed of [false, true]) {
    test(`fails the resumed run that skips its call, ${isServed ? "in serve" : "for its caller"}`, async () => {
      const shop = new House("shop");
      let [isPaid, isChecking] = [false, true];
      const wire = shop.guard({ name: "wire", key: "invoice" }, (_: Bill): string => {
        isPaid = true;
        return timeOut();
      });
      const entry = shop.entry("settle", async () => (isPaid && isChecking ? "not paid" : wire(BILL)));
      const settle = entry.withOptions({ sessionId: "s", runId: "r" });
      await assert.rejects(settle(), RunPaused);
      await shop.client.execute("tools.reconcile", { key: `wire/${BILL.invoice}`, outcome: "succeeded", output: "wired" });

      const end = await (isServed ? serveOne(shop) : settle().catch((error: unknown) => error));

      assert.match(String(end), /^RunNotRestorable: .* without the result of its call wire\//);
      assert.equal((await shop.runs("s"))[0]?.status, "failed");
      isChecking = false;
      assert.equal(await settle(), "wired");
    });
  }

  test("is not settled by Done with a promise", async () => {
    const reconcile = () => Done(Promise.reject(new Error("no such payment")));
    const wire = new House("shop").guard({ name: "wire", key: "invoice", reconcile }, (_: Bill): unknown => timeOut());
    await assert.rejects(wire(BILL), RunPaused);
    assert.throws(reconcile, /await the lookup/);
  });

  test("is reconciled with its own notes, and repeated with the caller's under the same idempotency key", async () => {
    type Refund = { order: string; reason: string };
    const [asked, keys] = [[] as string[], [] as unknown[]];
    const reconcile = ({ reason }: Refund) => (asked.push(reason) > 1 ? NOT_DONE : UNKNOWN);
    const refund = new House("shop").guard(
      { name: "refund", key: "order", notes: ["reason"], reconcile },
      ({ reason }: Refund) => {
        keys.push(currentCall().idempotencyKey);
        return reason === "invalid" ? timeOut() : reason;
      },
    );
    await assert.rejects(refund({ order: "A", reason: "invalid" }), RunPaused);

    assert.equal(await refund({ order: "A", reason: "duplicate" }), "duplicate");
    assert.deepEqual([new Set(asked), keys], [new Set(["invalid"]), [keys[0], keys[0]]]);
  });
});
