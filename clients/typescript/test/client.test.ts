/** Reads, writes and transactions against a real node. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  add,
  append,
  Conflict,
  exists,
  type FieldCondition,
  isAbsent,
  itemKey,
  jsonPatch,
  mergePatch,
  newId,
  put,
  putIfAbsent,
  remove,
  removeAll,
  type ScanOptions,
  Statehouse,
  StatehouseError,
  TransactionIdRefused,
  touch,
  Unsupported,
  unchanged,
  versionIs,
} from "../src/index.js";
import { all, client, freshNamespace } from "./common.js";

test("a value is read now and then", async () => {
  const db = await client();
  const value = { n: 2n ** 64n + 1n, large: 1e20, list: [null, 1.5, "ü"] };
  const first = await db.put("ada", "plan", value);
  const second = await db.delete("ada", "plan");
  assert.deepEqual(first.versions, [1]);
  const now = await db.get("ada", "plan");
  assert.deepEqual([now.exists, now.value, now.version, now.commitTs], [false, undefined, 2, second.commitTs]);
  assert.deepEqual((await db.get("ada", "plan", { at: first.commitTs })).value, value);
  assert((await db.get("ada", "plan", { version: 1 })).exists);
  assert.equal((await db.get("ada", "plan", { at: new Date(first.time.getTime() - 86_400_000) })).version, 0);
  assert.equal((await db.get("ada", "plan", { fresh: second.commitTs })).version, 2);
  await db.get("ada", "plan", { fresh: "local" });
  assert(Math.abs(first.time.getTime() - Date.now()) < 300_000);
});

test("a null is a value", async () => {
  const db = await client();
  await db.put("ada", "nothing", null);
  const { exists, value } = await db.get("ada", "nothing");
  assert.deepEqual([exists, value], [true, null]);
});

test("a condition that does not hold refuses the commit", async () => {
  const db = await client();
  await db.put("ada", "plan", 1, { ifVersion: 0 });
  await assert.rejects(db.put("ada", "plan", 2, { ifVersion: 0 }), (error) => {
    return error instanceof Conflict && error.currentVersion === 1;
  });
  const since = (await db.get("ada", "plan")).readTs;
  const require = [versionIs("ada", "plan", 1), exists("ada", "plan"), isAbsent("ada", "x"), unchanged("ada", "", since)];
  await db.commit([put("ada", "y", 1)], { require });
  await assert.rejects(db.commit([put("ada", "y", 1)], { require: [unchanged("ada", "", since)] }), Conflict);
});

test("a condition is on the key that is written, in its namespace", async () => {
  const db = await client();
  const elsewhere = { namespace: freshNamespace() };
  await db.put("ada", "seat", 11);
  await db.put("ada", "seat", 12, { ...elsewhere, ifVersion: 0 });
  await assert.rejects(db.put("ada", "seat", 13, { ...elsewhere, ifVersion: 0 }), Conflict);
  await db.put("ada", "seat", 14);
  await db.delete("ada", "seat", { ...elsewhere, ifVersion: 1 });
  assert.equal((await db.get("ada", "seat")).value, 14);
  assert(!(await db.with(elsewhere).get("ada", "seat")).exists);
});

test("a commit carries every kind of operation", async () => {
  const db = await client();
  const elsewhere = "test-elsewhere";
  const done = await db.commit(
    [
      put("ada", "plan", { a: 1 }, { ttlMs: 3_600_000 }),
      mergePatch("ada", "plan", { b: 2 }),
      jsonPatch("ada", "plan", [
        { op: "test", path: "/b", value: 2 },
        { op: "remove", path: "/a" },
      ]),
      add("ada", "sum", 1),
      add("ada", "sum", 2),
      append("ada", "log", "first"),
      append("ada", "log", "second"),
      remove("ada", "gone"),
      putIfAbsent("ada", "sum", 7),
      put("bob", "plan", 1, { namespace: elsewhere }),
    ],
    { actor: "planner", traceId: "trace", labels: { run: "7" }, reads: [{ agent: "ada", key: "plan", version: 0 }] },
  );
  assert.deepEqual(done.versions.slice(0, 9), [1, 2, 3, 1, 2, 1, 2, 1, 0]);
  const entries = await all(db.scan("ada"));
  assert.deepEqual(Object.fromEntries(entries.map(({ key, value }) => [key, value])), {
    plan: { b: 2 },
    sum: 3,
    log: 2,
    [itemKey("log", 1)]: "first",
    [itemKey("log", 2)]: "second",
  });
  const [event] = await all(db.replay("ada"));
  assert.deepEqual([event?.actor, event?.traceId, event?.labels], ["planner", "trace", { run: "7" }]);
  assert(event?.operations[0]?.expires instanceof Date);
  assert.equal((await db.with({ namespace: elsewhere }).get("bob", "plan")).value, 1);
  await db.commit([removeAll("ada", "log")]);
  assert.deepEqual(await all(db.keys("ada")), ["plan", "sum"]);
});

test("the same id is applied once", async () => {
  const db = await client();
  const id = newId();
  const first = await db.commit([add("ada", "count", 1)], { id });
  const again = await db.commit([add("ada", "count", 1)], { id });
  assert.deepEqual([again.commitTs, again.replayed], [first.commitTs, true]);
  assert.equal((await db.get("ada", "count")).value, 1);
  const fate = await db.fate(id);
  assert(fate.status === "committed" && fate.commit.commitTs === first.commitTs);
  await assert.rejects(db.commit([add("ada", "count", 2)], { id }), TransactionIdRefused);
  const single = newId();
  await db.put("ada", "plan", 1, { id: single, ifVersion: 0 });
  assert((await db.put("ada", "plan", 1, { id: single, ifVersion: 0 })).replayed);
});

test("resolving an id settles it", async () => {
  const db = await client();
  const id = newId();
  assert.equal((await db.fate(id)).status, "unknown");
  assert.equal((await db.resolve(id)).status, "aborted");
  await assert.rejects(
    db.put("ada", "plan", 1).then(() => db.commit([put("ada", "plan", 1)], { id })),
    /aborted/,
  );
});

test("ids only grow", () => {
  const ids = Array.from({ length: 10_000 }, newId);
  assert.deepEqual(ids.toSorted(), ids);
  assert.match(ids[0] ?? "", /^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
});

test("a transaction is refused when what it read has changed", async () => {
  const db = await client();
  await db.put("ada", "plan", 1);
  const tx = db.transaction();
  tx.put("ada", "answer", (await tx.get("ada", "plan")).value);
  await db.put("ada", "plan", 5);
  assert.equal((await tx.get("ada", "plan")).value, 1);
  await assert.rejects(tx.commit(), Conflict);
  assert(!(await db.get("ada", "answer")).exists);
});

test("a transaction sees one moment and its own writes", async () => {
  const db = await client();
  await db.put("ada", "a", 1);
  const tx = db.transaction();
  const [a, none] = await Promise.all([tx.get("ada", "a"), tx.get("ada", "none")]);
  assert.deepEqual([a.value, none.exists], [1, false]);
  await db.put("ada", "b", 2);
  assert(!(await tx.get("ada", "b")).exists);
  const value = { n: 1 };
  tx.put("ada", "c", value);
  value.n = 2;
  assert.deepEqual((await tx.get("ada", "c")).value, { n: 1 });
  tx.delete("ada", "a");
  assert(!(await tx.get("ada", "a")).exists);
  tx.add(add("ada", "sum", 1));
  await assert.rejects(tx.get("ada", "sum"), /unknown until the commit completes/);
  tx.add(removeAll("ada", "c"));
  assert(!(await tx.get("ada", "c")).exists);
});

test("a scan in a transaction holds off new keys", async () => {
  const db = await client();
  await db.put("ada", "task/1", "a");
  const tx = db.transaction();
  tx.put("ada", "task/2", "b");
  assert.deepEqual(
    (await tx.scan("ada", "task/")).map((one) => one.value),
    ["a", "b"],
  );
  await tx.commit();
  await assert.rejects(tx.commit(), StatehouseError);
  const other = db.transaction();
  other.put("ada", "count", (await other.scan("ada", "task/")).length);
  await db.put("ada", "task/3", "c");
  await assert.rejects(other.commit(), Conflict);
});

test("a transaction may read more than 1,000 keys", async () => {
  const db = await client();
  for (const start of [0, 600]) {
    await db.commit(Array.from({ length: 600 }, (_, index) => put("ada", `task/${start + index}`, "open")));
  }
  const tx = db.transaction();
  tx.put("ada", "count", (await tx.scan("ada", "task/")).length);
  await tx.commit();
  assert.equal((await db.get("ada", "count")).value, 1200);
});

test("work is done again until it fits", async () => {
  const db = await client();
  let runs = 0;
  const result = await db.transact(async (tx) => {
    runs++;
    const value = ((await tx.get<number>("ada", "count")).value ?? 0) + 1;
    if (runs < 4) {
      await db.put("ada", "count", runs * 10);
    }
    tx.put("ada", "count", value);
    return value;
  });
  assert.deepEqual([result, (await db.get("ada", "count")).value], [31, 31]);
  const [read] = (await db.explain({ agent: "ada", key: "count", version: 4 })).reads;
  assert.deepEqual([read?.key, read?.version, read?.value], ["count", 3, 30]);
});

test("a conflict that stays is thrown", async () => {
  const db = await client();
  const impossible = db.transact((tx) => {
    tx.require(versionIs("ada", "never", 7));
    tx.put("ada", "x", 1);
  });
  await assert.rejects(impossible, Conflict);
});

test("listings are read page by page from one cut", async () => {
  const db = await client();
  const key = (number: number): string => `k${String(number).padStart(4, "0")}`;
  for (let start = 0; start < 1200; start += 400) {
    await db.commit(Array.from({ length: 400 }, (_, index) => put("ada", key(start + index), start + index)));
  }
  const found = db.scan("ada", "k");
  assert.equal((await found.next()).value?.value, 0);
  await db.put("ada", "k1199", "changed");
  assert.deepEqual(
    (await all(found)).map((one) => one.value),
    Array.from({ length: 1199 }, (_, index) => index + 1),
  );
  assert.equal((await all(db.keys("ada"))).length, 1200);
  assert.deepEqual(await all(db.agents("a")), ["ada"]);
  assert((await db.namespaces()).length > 0);
});

test("keys are put once, touched and deleted together", async () => {
  const db = await client();
  await db.commit([put("ada", "a/1", 1, { ttlMs: 3_600_000 }), put("ada", "b", 2)]);
  const done = await db.commit([putIfAbsent("ada", "a/1", 0), putIfAbsent("ada", "a/2", 2), touch("ada", "a/1")]);
  assert.deepEqual([done.versions, done.deleted], [[0, 1, 2], []]);
  const [newest] = await all(db.replay("ada", { prefix: "a/1", newestFirst: true, limit: 1 }));
  assert.equal(newest?.operations.at(-1)?.expires, undefined);

  const tx = db.transaction();
  tx.add(touch("ada", "a/1", { ttlMs: 3_600_000 }));
  assert.equal((await tx.get("ada", "a/1")).value, 1);
  tx.add(removeAll("ada", "a/"));
  const { deleted } = await tx.commit();
  assert.deepEqual(
    deleted.map((one) => [one.agent, one.key, one.version]),
    [
      ["ada", "a/1", 4],
      ["ada", "a/2", 2],
    ],
  );
});

test("a listing has an order, a limit and conditions", async () => {
  const db = await client();
  for (const number of [2, 0, 3, 1]) {
    await db.put("ada", `k${number}`, { number });
  }
  const keys = async (o: ScanOptions): Promise<string[]> => (await all(db.scan("ada", "", o))).map((entry) => entry.key);
  assert.deepEqual(await keys({ order: "newest", limit: 3 }), ["k1", "k3", "k0"]);
  assert.deepEqual(await keys({ order: "lastKey", limit: 1 }), ["k3"]);
  const where: FieldCondition[] = [
    ["number", ">=", 1],
    ["number", "!=", 2],
  ];
  assert.deepEqual(await keys({ where }), ["k1", "k3"]);
  assert.deepEqual(await keys({ limit: 0 }), []);
  await assert.rejects(keys({ where: [["number", "~" as never, 1]] }), /'~' is not a valid comparison; use ==/);
  await assert.rejects(keys({ order: "last_key" as never }), /'last_key' is not a valid order; use firstKey, lastKey, newest/);
});

test("a scan starts after a key, also on a node of version 0.1, which refuses the option", async () => {
  const db = await client();
  const keys = ["k/a", "k/b", "k/\uffff", "k/\u{1f642}"];
  await db.commit(keys.map((key) => put("ada", key, 1)));
  const old = new Statehouse({
    fetch: async (_, { body }) => {
      const { order, limit, after } = JSON.parse(String(body)).list ?? {};
      if (after !== undefined) {
        const message = "list.after: ListOptions has no such field; did you mean order?";
        return Response.json({ code: "invalid_argument", message }, { status: 400 });
      }
      const listed = (order === "LIST_ORDER_LAST_KEY" ? keys.toReversed() : keys).slice(0, limit);
      return Response.json({
        readTs: "1",
        nextPageToken: "",
        listApplied: true,
        entries: listed.map((key) => ({ key, json: 1 })),
      });
    },
  });
  for (const one of [db, old]) {
    const scan = async (o: ScanOptions): Promise<string[]> => (await all(one.scan("ada", "k/", o))).map(({ key }) => key);
    assert.deepEqual(await scan({ after: "k/a", limit: 2 }), keys.slice(1, 3));
    assert.deepEqual(await scan({ after: "k/\uffff" }), keys.slice(3));
    assert.deepEqual(await scan({ after: "k/c", order: "lastKey", limit: 1 }), ["k/b"]);
    assert.deepEqual(await scan({ after: "k/a", order: "lastKey" }), []);
  }
});

test("a node that does not know the order of a listing is told to be too old", async () => {
  const page = { readTs: "1", nextPageToken: "", entries: [{ key: "a", json: 1 }] };
  const db = new Statehouse({ fetch: async () => Response.json(page) });
  await assert.rejects(db.scan("ada", "", { order: "newest" }).next(), Unsupported);
  assert.equal((await db.scan("ada").next()).value?.value, 1);
});

test("a key with a time to live loses its value", async () => {
  const db = await client();
  await db.put("ada", "short", 1, { ttlMs: 50 });
  while ((await db.get("ada", "short")).exists) {
    await sleep(20);
  }
});

test("many keys are read at one moment, also when they hold more than an answer", async () => {
  const db = await client();
  assert.deepEqual(await db.getMany("ada", []), []);
  const done = await db.put("ada", "a", 1);
  await db.put("ada", "a", 3);
  assert.deepEqual(
    (await db.getMany("ada", ["none", "a"])).map((one) => one.value),
    [undefined, 3],
  );
  assert.equal((await db.getMany("ada", ["a"], { at: done.commitTs }))[0]?.value, 1);
  const keys = Array.from({ length: 6 }, (_, index) => String(index));
  for (const key of keys) {
    await db.put("ada", key, "x".repeat(1_000_000));
  }
  assert.deepEqual(
    (await db.getMany<string>("ada", keys)).map((one) => one.value?.length),
    keys.map(() => 1_000_000),
  );
});

test("getBatch reads keys, prefixes and references from one snapshot", async () => {
  const db = await client();
  const items = Array.from({ length: 501 }, (_, number) => put("ada", `item/${number + 1000}`, number));
  const { commitTs } = await db.commit([put("ada", "head", { keys: ["item/1007", ["item/1001", "item/1002"]] }), ...items]);
  await db.delete("ada", "item/1500");
  const query = { keys: ["head", "none"], prefixes: ["item/", "none/"], follow: "keys" };
  const { entries, scans, followed, isFollowedAll, readTs } = await db.getBatch("ada", query, { at: commitTs });
  assert.deepEqual([entries.map(({ exists }) => exists), isFollowedAll, readTs], [[true, false], true, commitTs]);
  const values = [...scans, followed].map((some) => some.map(({ value }) => value));
  assert.deepEqual(values, [[...items.keys()], [], [7, 1, 2]]);
});
