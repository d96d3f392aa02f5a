/** Limits as a program meets them. The node's own tests cover their rules. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { CallRejected, House, RunPaused } from "../src/house.js";
import { testHouses } from "../src/testing.js";

type Bill = { invoice: string; amount: number; to: string };

const house = new House("payables");
const pay = house.guard({ name: "pay", key: ({ invoice }: Bill) => invoice }, ({ invoice }: Bill) => `paid ${invoice}`);
const rule = { tools: ["pay"], amount: "amount", per: "month", by: ["argument:to"] } as const;

test("a refused call names its limit, and runs once there is room", async (t) => {
  const db = await testHouses(t);
  const limit = await db.limits.set("payee", { ...rule, max: 0.3 });
  await pay({ invoice: "A", amount: 0.1, to: "ada" });
  await pay({ invoice: "B", amount: 0.2, to: "ada" });
  const third = { invoice: "C", amount: 0.1, to: "ada" };
  await assert.rejects(pay(third), (error) => error instanceof CallRejected && /limit payee allows 0.3/.test(error.message));

  assert.deepEqual(await db.limits.list(), [limit]);
  const sums = await db.limits.usage("payee");
  assert.deepEqual(
    sums.map(({ group, used }) => [group, used]),
    [[{ "argument:to": "ada" }, "0.3"]],
  );
  assert.equal(await db.limits.remove("payee"), true);
  assert.equal(await pay(third), "paid C");
});

test("a house's client sets a limit, and one name stands for a list", async (t) => {
  await testHouses(t);
  const limit = await house.client.limits.set("payee", { ...rule, tools: "pay", by: "argument:to", max: 5 });
  assert.deepEqual([limit.tools, limit.by], [["pay"], ["argument:to"]]);
  await assert.rejects(pay({ invoice: "A", amount: 6, to: "ada" }), CallRejected);
});

test("a misspelled option is refused", async (t) => {
  const misspelled = { tools: ["pay"], amont: "amount", max: 50, per: "day" } as const;
  await assert.rejects((await testHouses(t)).limits.set("daily", misspelled), /unknown option amont/);
});

test("a limit asks although the guard does not", async (t) => {
  const db = await testHouses(t);
  await db.limits.set("large", { ...rule, each: "500", over: "ask" });
  const bill = { invoice: "A", amount: 900, to: "ada" };
  await assert.rejects(pay(bill), RunPaused);

  const [request] = await db.approvals("").pending();
  assert.ok(request);
  assert.deepEqual([request.key, request.amount], ["pay/A", "900"]);
  await db.approvals("").approve(request, "ada");
  assert.equal(await pay(bill), "paid A");
});
