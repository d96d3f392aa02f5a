/** Large session events, purges and prunes, against a real node. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { all, client } from "./common.js";

test("a session event may be a large value", async () => {
  const { sessions } = await client();
  const photo = { data: "ü".repeat(700_000) };
  await sessions.create({ id: "s" });
  assert.deepEqual((await sessions.append("s", "photo", photo)).payload, photo);
  await sessions.append("s", "note", 1);
  assert.deepEqual(
    (await all(sessions.events("s"))).map(({ payload }) => payload),
    [photo, 1],
  );
  assert.deepEqual((await sessions.state("s")).data, { note: 1, photo });
});

test("purge and prune delete all keys of a session", async () => {
  const db = await client();
  for (const id of ["purged", "pruned"]) {
    await db.sessions.create({ id });
    await db.sessions.append(id, "note", 1);
  }
  await db.sessions.delete("purged", { purge: true });
  await pause(20);
  assert.deepEqual(await db.sessions.list({ until: new Date(0) }), []);
  assert.deepEqual(await db.sessions.prune(3_600_000), []);
  assert.deepEqual(await db.sessions.prune(1, { dryRun: true }), ["pruned"]);
  assert.deepEqual(await db.sessions.prune(1), ["pruned"]);
  assert.deepEqual([await all(db.keys("@events:purged")), await all(db.keys("@events:pruned"))], [[], []]);
});
