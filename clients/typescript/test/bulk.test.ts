/** Commits above the limits of one message, large list items and lone surrogates, against a real node. */

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  add,
  append,
  Conflict,
  exists,
  isAbsent,
  itemKey,
  jsonPatch,
  mergePatch,
  newId,
  put,
  putIfAbsent,
  remove,
  removeAll,
  touch,
  unchanged,
  versionIs,
} from "../src/index.js";
import { JsonText } from "../src/json.js";
import { plan } from "../src/plan.js";
import { all, client, freshNamespace } from "./common.js";

const PHOTO = "p".repeat(1_500_000);
const numbers = (count: number): number[] => Array.from({ length: count }, (_, number) => number);

test("a list item may be a large value", async () => {
  const db = await client();
  assert.deepEqual((await db.commit([append("ada", "items", 1), append("ada", "items", { PHOTO })])).versions, [1, 2]);
  assert.deepEqual((await db.get("ada", itemKey("items", 2))).value, { PHOTO });
});

test("a bulk commit carries every kind of operation and condition, and is applied once", async () => {
  const db = await client();
  const before = await db.commit(["gone", "old/1", "kept"].map((key) => put("ada", key, 1)));
  const operations = [
    put("ada", "doc", { ü: 2n ** 70n }, { ttlMs: 2 ** 33 }),
    mergePatch("ada", "doc", { a: 1 }),
    jsonPatch("ada", "doc", [{ op: "add", path: "/b", value: [2] }]),
    add("ada", "sum", 3),
    putIfAbsent("ada", "kept", 2),
    putIfAbsent("ada", "photo", PHOTO),
    touch("ada", "kept", { ttlMs: 3_600_000 }),
    remove("ada", "gone"),
    removeAll("ada", "old/"),
    append("bob", "items", PHOTO),
    ...numbers(1200).map((number) => append("bob", "items", number)),
  ];
  const require = [
    versionIs("ada", "new", 0),
    exists("ada", "kept"),
    isAbsent("ada", "doc"),
    unchanged("ada", "kept", before.commitTs),
    unchanged("ada", "", before.commitTs),
  ];
  const terms = { id: newId(), require, reads: [{ agent: "ada", key: "kept", version: 1 }], labels: { why: "import" } };
  const done = await db.commit(operations, terms);

  assert.deepEqual(done.versions, [1, 2, 3, 1, 0, 1, 2, 2, 0, ...numbers(1201).map((number) => number + 1)]);
  assert.deepEqual(Object.fromEntries((await all(db.scan("ada"))).map(({ key, value }) => [key, value])), {
    doc: { ü: 2n ** 70n, a: 1, b: [2] },
    kept: 1,
    photo: PHOTO,
    sum: 3,
  });
  assert.deepEqual(
    (await all(db.scan("bob", "items/"))).map(({ value }) => value),
    [PHOTO, ...numbers(1200)],
  );
  assert.deepEqual((await all(db.replay("bob")))[0]?.labels, { why: "import" });
  const again = await db.commit(operations, terms);
  assert.deepEqual([again.commitTs, again.replayed], [done.commitTs, true]);
});

test("a bulk commit whose condition fails writes nothing", async () => {
  const db = await client();
  const pages = numbers(45).map((number) => put("ada", `page/${number}`, "x".repeat(100_000)));
  await assert.rejects(db.commit(pages, { require: [versionIs("ada", "head", 1)] }), Conflict);
  assert.deepEqual(await all(db.keys("ada")), []);
});

test("a bulk commit stays on the timeline of its client", async () => {
  const db = await client();
  await db.put("ada", "note", 1);
  await db.timelines.create("try");
  const branch = db.with({ timeline: "try" });
  await branch.commit(numbers(1001).map((number) => put("ada", `k${number}`, number)));
  assert.equal((await all(branch.keys("ada"))).length, 1002);
  assert.deepEqual(await all(db.keys("ada")), ["note"]);
});

test("lone surrogates round-trip in values and are refused in keys", async () => {
  const db = await client();
  const value = { text: "Thanks \ud83d", "\udc00": "😀" };
  await db.commit([put("ada", "small", value), put("ada", "large", [value, PHOTO])]);
  assert.deepEqual((await db.get("ada", "small")).value, value);
  assert.deepEqual((await db.get("ada", "large")).value, [value, PHOTO]);
  await assert.rejects(db.put("ada", "cut \ud83d", 1), /lone surrogate/);
  await assert.rejects(db.commit(numbers(1001).map(() => put("ada", "cut \ud83d", 1))), /lone surrogate/);
});

test("what a cluster below level 10 accepts is planned without bulk commits or list items in parts", () => {
  const key = { namespace: "n", agentId: "a", key: "k" };
  const value = (bytes: number) => new JsonText("1".repeat(bytes));
  const full = numbers(512).map(() => ({ ...key, json: value(8192 - 3) }));
  assert.deepEqual(plan({ operations: full }), { isBulk: false, large: new Set() });
  assert.equal(plan({ operations: [...full, { ...key, json: value(1) }] }).isBulk, true);
  const mixed = numbers(3).flatMap(() => [
    { ...key, append: value(1_000_000) },
    { ...key, json: value(500_000) },
  ]);
  assert.deepEqual(plan({ operations: mixed }), { isBulk: false, large: new Set([1]) });
});

test("the node accepts an ordinary commit of exactly 4 MiB", async () => {
  const namespace = freshNamespace();
  const db = (await client()).with({ namespace });
  const text = "x".repeat(8192 - `${namespace}ak""`.length);
  assert.equal((await db.commit(numbers(512).map(() => put("a", "k", text)))).versions.length, 512);
});
