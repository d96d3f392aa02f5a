// The runs that a release records through each JavaScript binding. released-contract.js continues them.
// A binding's released-agent.js builds the agent. It stands for an application written against that release, so it uses only
// the public API and must keep working unchanged.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** `refund` is guarded by a business key, and `credit` per call. */
export const TOOLS = ["refund", "credit"];
/** A run is finished, awaits approval, has been approved, or has timed out after or before its payment. */
const OUTCOMES = {
  finished: "Done: sent 5",
  pending: "approval",
  approved: "approval",
  paid: "outcome_unknown",
  unpaid: "outcome_unknown",
};

/** Returns a scripted model and its tools. Each session pays one order, and both are named TOOL-STATE. */
export function openShop({ BINDING, Statehouse }, addresses, { payments = [], timesOut = false } = {}) {
  const db = new Statehouse({ addresses, namespace: BINDING, timeoutMs: 60_000, retry: { tryTimeoutMs: 10_000 } });
  // The calls of the model and of `lookup`.
  const calls = [];
  const lookup = ({ order }) => {
    calls.push("lookup");
    return /-(pending|approved)$/.test(order) ? "60" : "5";
  };
  const pay = ({ order, amount }) => {
    if (!(timesOut && order.endsWith("-unpaid"))) {
      payments.push(order);
    }
    if (timesOut && order.endsWith("paid")) {
      throw new Error("no response from the bank");
    }
    return `sent ${amount}`;
  };
  return {
    db,
    payments,
    calls,
    tools: { lookup, refund: pay, credit: pay },
    guards(reconcile) {
      const credit = { approval: ({ amount }) => amount > 50, reconcile };
      return { refund: { ...credit, key: ({ order }) => order }, credit };
    },
    /** Returns the answer, or the next call. Like a real model, it makes new call ids. */
    plan(order, results) {
      calls.push("model");
      const id = `call_${randomUUID()}`;
      const payment = { id, name: order.split("-")[0], args: { order, amount: Number(results[0]) } };
      return [{ id, name: "lookup", args: { order } }, payment][results.length] ?? `Done: ${results[1]}`;
    },
    async approve(session) {
      const requests = (await db.approvals("").pending()).filter((one) => one.arguments.order === session);
      assert.equal(requests.length, 1);
      await db.approvals("").approve(requests[0], "ada");
    },
  };
}

/** Records the runs of a binding, given as its released-agent.js, and writes its files to the directory `output`. */
export async function record(binding, address, output) {
  const shop = openShop(binding, address, { timesOut: true });
  for (const tool of TOOLS) {
    for (const [state, outcome] of Object.entries(OUTCOMES)) {
      const { house, say } = binding.build(shop);
      assert.equal(await say(`${tool}-${state}`, `${tool}-${state}`), outcome);
      await house.flush();
    }
    await shop.approve(`${tool}-approved`);
  }
  await (await binding.Recording.fetch(shop.db, "refund-finished")).save(join(output, `${binding.BINDING}.recording.json`));
  writeFileSync(join(output, `${binding.BINDING}.payments.txt`), `${shop.payments.join("\n")}\n`);
}
