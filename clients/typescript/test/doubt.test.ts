/** A write whose answer is lost and whose repetition is refused, as by a proxy: what became of it is found out, or can be. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import {
  AmbiguousEffect,
  newId,
  OutcomeUnknown,
  PermissionDenied,
  QuotaExceeded,
  Refused,
  RuleBroken,
  type Statehouse,
} from "../src/index.js";
import { address, awaitQueue, client, freshNamespace } from "./common.js";
import { type Fate, Relay } from "./relay.js";

/** A client whose first requests fare so, and one beside it that has no trouble. */
async function clients(...fates: Fate[]): Promise<[Statehouse, Statehouse]> {
  const relay = await Relay.to(await address(), (request) => fates[request - 1] ?? "carried");
  after(() => relay.close());
  const namespace = freshNamespace();
  return [await client({ namespace, addresses: relay.address }), await client({ namespace })];
}

/** The id of a call that ends in doubt. */
async function doubt(call: Promise<unknown>): Promise<string> {
  const error = await call.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  assert(error instanceof OutcomeUnknown, String(error));
  assert(error.cause instanceof PermissionDenied);
  assert.match(error.message, /; the same call with the id '.*' returns its outcome$/);
  return error.id;
}

test("a commit that was applied is answered", async () => {
  const [db] = await clients("lost", 403);
  const { versions, replayed } = await db.put("ada", "plan", 1);
  assert.deepEqual([versions, replayed], [[1], true]);
});

test("a commit that was not applied is refused", async () => {
  const [db, other] = await clients(502, 403);
  await assert.rejects(db.put("ada", "plan", 1), PermissionDenied);
  assert.equal((await other.get("ada", "plan")).version, 0);
});

test("an id is resolved, although only the first of two tries came through", async () => {
  const [db] = await clients("lost", 403);
  assert.equal((await db.resolve(newId())).status, "aborted");
});

test("a timeline that was made and not read is not called refused", async () => {
  const [db, other] = await clients("carried", 403);
  const failed = await db.timelines.create("try").catch((error: unknown) => error);
  assert(
    failed instanceof OutcomeUnknown && /^timeline try was created, but reading it back failed;/.test(failed.message),
    String(failed),
  );
  const { id } = failed;
  assert.deepEqual(await db.timelines.create("try", { id }), await other.timelines.get("try"));
  await other.timelines.delete("try");
  await assert.rejects(db.timelines.create("try", { id }), (error) => {
    return (
      !(error instanceof Refused) &&
      /^StatehouseError: timeline try was created, but has since been deleted$/.test(String(error))
    );
  });
});

test("a lease that was granted is had by the same call", async () => {
  const [db, other] = await clients("lost", 403);
  const held = await other.leases("a").acquire("printer");
  assert(held);
  const id = doubt(db.leases("b").acquire("printer", { waitMs: 60_000 }));
  await awaitQueue(other, "printer");
  await other.leases("a").release(held);
  const lease = await db.leases("b").acquire("printer", { waitMs: 60_000, id: await id });
  assert.deepEqual(lease?.tokens, { printer: 2 });
});

test("a session is created once", async () => {
  const [db, other] = await clients("lost", 403);
  const id = await doubt(db.sessions.create({ name: "talk" }));
  await assert.rejects(db.sessions.create({ name: "talk", id }), RuleBroken);
  assert.deepEqual(
    (await other.sessions.list()).map((one) => one.id),
    [id],
  );
});

test("an amount is reserved once", async () => {
  const [db, other] = await clients("lost", 403);
  await other.budgets.set("namespace", { money: "1.00" });
  const id = await doubt(db.budgets.reserve({ money: "0.6" }));
  assert.equal((await db.budgets.reserve({ money: "0.6", id })).reserved.money, "0.6");
});

test("a refusal by what is left holds when an earlier try was not applied", async () => {
  const [db, other] = await clients(502);
  await other.budgets.set("namespace", { money: "1.00" });
  await assert.rejects(db.budgets.reserve({ money: "2" }), QuotaExceeded);
});

test("an amount that an earlier try has reserved is not called refused", async () => {
  const [db, other] = await clients("lost", "late");
  await other.budgets.set("namespace", { money: "1.00" });
  await other.budgets.release(await db.budgets.reserve({ money: "0.6" }));
  await other.budgets.reserve({ money: "1.00" });
});

test("an effect that happened is not called refused", async () => {
  const [db] = await clients("carried", 403);
  const failed = await db
    .tools("a")
    .once("charge", 1, () => "done")
    .catch((error: unknown) => error);
  assert(failed instanceof AmbiguousEffect && failed.cause instanceof PermissionDenied, String(failed));
  assert.equal(failed.output, "done");
});

test("an effect is done once, whether its beginning or its end was in doubt", async () => {
  for (const fates of [["lost", 403] as const, ["carried", "lost", 403] as const]) {
    const [db] = await clients(...fates);
    let done = 0;
    const charge = (): number => ++done;
    const id = await doubt(db.tools("a").once("charge", 1, charge));
    assert.equal(done, fates.length - 2);
    assert.equal(await db.tools("a").once("charge", 1, charge, { id }), 1);
    assert.equal(done, 1);
  }
});
