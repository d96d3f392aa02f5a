/** The thread marker, and idle expiry on a node. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Agent, run, setTracingDisabled, tool } from "@openai/agents";
import { assistantMessage, functionCall, ScriptedModel } from "@openai/agents/testing";
import { Statehouse, type StatehouseOptions } from "statehouse-client";
import { Admin } from "statehouse-client/admin";
import { StatehouseSession } from "../src/index.js";
import { options } from "./common.js";

setTracingDisabled(true);

/** A session in any namespace keeps the threads with its id, and other tests leave paused ones on this node. */
const FINISHED = "to-expire";
const MARKER = "0/statehouse-thread/openai-agents-js";
const expected = JSON.parse(readFileSync(new URL("../../../../clients/marker-cases.json", import.meta.url), "utf8"))[
  "openai-agents-js"
];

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

test("a marked session expires unless it waits for an approval", async () => {
  const opened = options();
  const db = new Statehouse(opened);
  const parameters = { type: "object", properties: {}, required: [], additionalProperties: false } as const;
  const pay = tool({
    name: "pay",
    description: "",
    parameters: parameters as never,
    needsApproval: true,
    execute: () => "paid",
  });
  const ask = async (sessionId: string) => {
    const session = new StatehouseSession({ ...opened, sessionId });
    const model = new ScriptedModel([[functionCall("pay", {}, { callId: "1" })], [assistantMessage("done")]]);
    const agent = new Agent({ name: "clerk", model, tools: [pay] });
    const { state, interruptions } = await run(agent, "pay", { session });
    state.approve(interruptions[0] ?? assert.fail("the run did not stop"));
    return () => run(agent, state, { session });
  };
  await ask("asks");
  await (await ask(FINISHED))();
  const [marker, head] = await db.getMany(FINISHED, [MARKER, expected.head]);
  assert.deepEqual([marker?.value, marker?.commitTs], [expected, head?.commitTs]);
  const waiting = await keysOf(db, "asks");

  await expire(opened);

  assert.deepEqual(await keysOf(db, "asks"), waiting);
});
