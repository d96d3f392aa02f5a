/** Erasure against a real node. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Calls } from "../src/calls.js";
import { Erasures } from "../src/erasures.js";
import { type ErasureTarget, NotFound, put, Refused } from "../src/index.js";
import { all, client } from "./common.js";

const SECRET = "sk-m\u00e4rker-51c2";

test("found versions are erased on all timelines", async () => {
  const db = await client();
  await db.put("ada", "key", { text: SECRET });
  await db.put("ada", "key", "rotated");
  await db.timelines.create("try");
  const branch = db.with({ timeline: "try" });
  await branch.put("ada", "copy", SECRET);
  const targets = await all(branch.erasures.find(SECRET));
  assert.equal((await db.erasures.preview(targets)).versions, 2);

  const erasure = await branch.erasures.erase(targets, { reason: "leak" });

  assert.deepEqual(await all(db.erasures.find(SECRET)), []);
  assert.deepEqual([erasure.versions, erasure.reason, erasure.archive], [2, "leak", "none"]);
  assert.equal((await db.get("ada", "key")).value, "rotated");
  assert.deepEqual(
    (await db.erasures.list()).map(({ number }) => number),
    [erasure.number],
  );
  assert.ok((await db.erasures.waitClean(erasure.number, { waitMs: 60_000 })).isClean);
});

test("a receipt shows the state of the archive", async () => {
  for (const state of ["pending", "recorded", "expired"]) {
    const page = { receipts: [{ members: [], archive: `ARCHIVE_${state.toUpperCase()}` }] };
    const calls = { send: () => Promise.resolve(page) } as unknown as Calls;
    assert.equal((await new Erasures(calls, "default").get(1)).archive, state);
  }
});

test("a match in an agent id is erased, and a protected one is rejected", async () => {
  const db = await client();
  await db.put(SECRET, "key", 1);
  await db.execute("lease.acquire", { resources: ["mailbox"], holder: SECRET, ttl_ms: 600_000 });
  const matches = await all(db.erasures.find(SECRET));

  await assert.rejects(db.erasures.erase(matches, { reason: "r", names: true }), /@leases .* is protected/);
  await db.erasures.erase(matches.slice(0, 1), { reason: "r", names: true });

  assert.deepEqual(await all(db.erasures.find(SECRET)), matches.slice(1));
});

test("each kind of erasure target covers its own versions", async () => {
  const db = await client();
  await db.commit([put("ada", "a/1", 1), put("ada", "a/2", 1), put("ada", "b", 1), put("bob", "b", 1)]);
  await db.put("ada", "a/1", 2);
  const targets: ErasureTarget[] = [
    { agent: "ada", pastOf: "a/1" },
    { agent: "ada", key: "a/1" },
    { agent: "ada", prefix: "a/" },
    { agent: "ada", all: true },
    { wholeNamespace: true },
  ];
  const counts = await Promise.all(targets.map(async (target) => (await db.erasures.preview([target])).versions));
  assert.deepEqual(counts, [1, 2, 3, 4, 5]);
});

test("invalid erasure requests erase nothing", async () => {
  const db = await client();
  await db.put("ada", "key", "kept");
  for (const target of [{ agent: "ada" }, { agent: "ada", prefix: "" }, { agent: "ada", key: undefined }, {}]) {
    await assert.rejects(db.erasures.erase([target as ErasureTarget], { reason: "r" }), Refused);
  }
  await assert.rejects(db.erasures.erase([{ agent: "ada", all: true }], { reason: "" }), /reason/);
  await assert.rejects(db.erasures.get(1e9), NotFound);
  assert.deepEqual(await db.erasures.list(), []);
});
