/** The thread marker, and idle expiry on a node. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Statehouse, type StatehouseOptions } from "statehouse-client";
import { Admin } from "statehouse-client/admin";
import { ToolCalls } from "../src/calls.js";
import { commitTurn } from "../src/turns.js";
import { config } from "./gateway.js";

/** A session in any namespace keeps the threads with its id, and other tests leave paused ones on this node. */
const FINISHED = "to-expire";
const MARKER = "0/statehouse-thread/openclaw";
const expected = JSON.parse(readFileSync(new URL("../../../../clients/marker-cases.json", import.meta.url), "utf8")).openclaw;

async function keysOf(db: Statehouse, agent: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const key of db.keys(agent)) {
    keys.push(key);
  }
  return keys;
}

/** Keeps idle expiry on until `FINISHED` has only the key `note`. A pass visits the agents in the order of their names. */
async function expire(opened: StatehouseOptions): Promise<void> {
  const [db, admin, namespace] = [new Statehouse(opened), new Admin(opened), String(opened.namespace)];
  await db.put(FINISHED, "note", "mine");
  await admin.setRetention(namespace, { idleMs: 1 });
  for (const deadline = Date.now() + 30_000; (await keysOf(db, FINISHED)).length > 1 && Date.now() < deadline;) {
    await setTimeout(100);
  }
  await admin.setRetention(namespace);
  assert.deepEqual(await keysOf(db, FINISHED), ["note"]);
}

test("a marked session expires unless the outcome of a call is unknown", async () => {
  const { addresses, namespace } = config();
  const db = new Statehouse({ addresses, namespace });
  for (const sessionId of ["crashed", FINISHED]) {
    await commitTurn(db, { sessionId, advancementKey: "turn/1", messages: [{ role: "user", content: "hi" }] });
  }
  await new ToolCalls(db).begin("crashed", { toolName: "pay", params: {} });
  const [marker, head] = await db.getMany(FINISHED, [MARKER, expected.head]);
  assert.deepEqual([marker?.value, marker?.commitTs], [{ ...expected, waiting: "calls/**" }, head?.commitTs]);
  const waiting = await keysOf(db, "crashed");

  await expire({ addresses, namespace });

  assert.deepEqual(await keysOf(db, "crashed"), waiting);
});
