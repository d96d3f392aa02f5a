/** The thread marker, and idle expiry on a node. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { entrypoint, interrupt, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { Statehouse, type StatehouseOptions } from "statehouse-client";
import { Admin } from "statehouse-client/admin";
import { expect, test } from "vitest";
import { StatehouseSaver } from "../src/index.js";
import { options } from "./common.js";

/** A session in any namespace keeps the threads with its id, and other tests leave paused ones on this node. */
const FINISHED = "to-expire";
const MARKER = "0/statehouse-thread/langgraph-js";
const expected = JSON.parse(readFileSync(new URL("../../../clients/marker-cases.json", import.meta.url), "utf8"))[
  "langgraph-js"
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

test("a marked thread expires unless it waits or has a next step that has not failed", async () => {
  const opened = options();
  const db = new Statehouse(opened);
  const checkpointer = new StatehouseSaver(opened);
  const reply = (text: unknown) => (text === "ask" ? interrupt("send?") : text === "fail" ? assert.fail("the node") : "ok");
  const graph = new StateGraph(MessagesAnnotation)
    .addNode("reply", ({ messages }) => ({ messages: [reply(messages.at(-1)?.content)] }))
    .addNode("beside", () => ({}))
    .addNode("joined", () => ({}))
    .addEdge(START, "reply")
    .addEdge(START, "beside")
    .addEdge(["reply", "beside"], "joined")
    .compile({ checkpointer });
  const thread = (thread_id: string) => ({ configurable: { thread_id } });
  await graph.invoke({ messages: ["ask"] }, thread("asks"));
  await graph.invoke({ messages: ["hi"] }, { ...thread("stopped"), interruptBefore: ["joined"] });
  await expect(graph.invoke({ messages: ["fail"] }, thread("failed"))).rejects.toThrow("the node");
  await entrypoint({ checkpointer, name: "function" }, async (text: string) => reply(text)).invoke("hi", thread("function"));
  await graph.invoke({ messages: ["x".repeat(5000), "hi"] }, thread(FINISHED));
  await graph.invoke({ messages: ["hi"] }, thread("gone"));
  await checkpointer.deleteThread("gone");

  const pending: string[] = [];
  for (const agent of ["asks", "stopped", "function", FINISHED]) {
    const [marker, head] = await db.getMany<{ id?: string; pending?: boolean }>(agent, [MARKER, expected.head]);
    expect(marker).toMatchObject({ value: { ...expected, waiting: `w//${head?.value?.id}/*/-3` }, commitTs: head?.commitTs });
    pending.push(...(marker?.value?.pending ? [agent] : []));
  }
  expect(pending).toEqual(["asks", "stopped"]);
  expect(await keysOf(db, "gone")).toEqual(["deleted"]);
  const keys = (agents: string[]) => Promise.all(agents.map((agent) => keysOf(db, agent)));
  const waiting = await keys(pending);

  await expire(opened);

  expect(await keys(pending)).toEqual(waiting);
  expect(await keys(["failed", "function", "gone"])).toEqual([[], [], []]);
}, 60_000);
