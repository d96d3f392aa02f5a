/** A conversation resumes after its gateway is killed during a tool call. */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { itemKey, put, Statehouse } from "statehouse-client";
import { ToolCalls } from "../src/calls.js";
import type { Message } from "../src/host.js";
import { commitTurn } from "../src/turns.js";
import { config, Gateway } from "./gateway.js";

const session = { sessionId: "s", sessionKey: "agent:main:main" };
const asked = { ...session, messages: [{ role: "user", content: "pay the rent" }] };

test("a tool call that a killed gateway was in is told, and not repeated unasked", async () => {
  const { addresses, namespace } = config();
  const program = fileURLToPath(new URL("gateway.js", import.meta.url));
  const killed = spawn(process.execPath, [program, addresses, namespace, "s"], { stdio: ["ignore", "pipe", "inherit"] });
  await once(killed.stdout, "data");
  killed.kill("SIGKILL");
  await once(killed, "exit");

  const gateway = new Gateway({ addresses, namespace }, "remembered");
  const { messages, systemPromptAddition } = await gateway.engine.assemble(asked);
  assert.deepEqual(messages, asked.messages);
  assert.match(systemPromptAddition ?? "", /^remembered\n\nThe gateway was restarted .*\n- pay \{"bill":7,"note":"rent"\}$/s);

  const again = { toolName: "pay", params: { note: "rent", bill: 7 }, toolCallId: "2" };
  assert.match((await gateway.call(again, session))?.blockReason ?? "", /it is unknown whether it took effect/);
  // The model has been told, and wants it.
  assert.equal(await gateway.call(again, session), undefined);
  assert.equal(await gateway.call({ toolName: "pay", params: { bill: 8 } }, session), undefined);
});

test("a tool call whose result is written is over", async () => {
  const { addresses, namespace } = config();
  const gateway = new Gateway({ addresses, namespace });
  assert.equal(await gateway.call({ toolName: "look", params: {}, toolCallId: "1" }, session), undefined);
  const next = new Gateway({ addresses, namespace });
  assert.match((await next.engine.assemble(asked)).systemPromptAddition ?? "", /- look \{\}/);
  gateway.wrote({ toolCallId: "1" });
  while ((await next.engine.assemble(asked)).systemPromptAddition !== undefined) {}
  assert.deepEqual(gateway.warnings, []);
});

test("of two identical calls at once each is noted until it ends", async () => {
  const db = new Statehouse(config());
  const [calls, next] = [new ToolCalls(db), new ToolCalls(db)];
  const look = { toolName: "look", params: {} };
  await Promise.all(["1", "2"].map((toolCallId) => calls.begin("s", { ...look, toolCallId })));
  assert.match(await next.interrupted("s"), /:\n- look \{\}\n- look \{\}$/);
  await calls.end("1");
  assert.match(await next.interrupted("s"), /:\n- look \{\}$/);
  assert.match((await next.begin("s", look))?.blockReason ?? "", /it is unknown/);
  assert.equal(await next.begin("s", look), undefined);
});

test("a tool call that could not be let through is not told later", async (t) => {
  const db = new Statehouse(config());
  const scan = t.mock.method(db, "scan", () => {
    throw new Error("no node answers");
  });
  await assert.rejects(new ToolCalls(db).begin("s", { toolName: "pay", params: {} }), /no node answers/);
  scan.mock.restore();
  assert.equal(await new ToolCalls(db).interrupted("s"), "");
});

test("an accepted turn is kept once, and ends its tool calls", async () => {
  const { addresses, namespace } = config();
  const gateway = new Gateway({ addresses, namespace });
  await gateway.call({ toolName: "look", params: {} }, session);
  const turn = { ...session, advancementKey: "turn/1", messages: asked.messages };
  assert.deepEqual(await gateway.engine.commitTurn(turn), { status: "committed" });
  assert.deepEqual(await new Gateway({ addresses, namespace }).engine.commitTurn(turn), { status: "duplicate" });
  assert.equal((await new Gateway({ addresses, namespace }).engine.assemble(asked)).systemPromptAddition, undefined);

  const image = {
    role: "user",
    content: [
      { type: "image", data: "x".repeat(5_000_000) },
      { type: "text", text: "\ud83d" },
    ],
  };
  assert.deepEqual(await gateway.engine.commitTurn({ ...turn, advancementKey: "turn/2", messages: [image] }), {
    status: "committed",
  });
  const db = new Statehouse({ addresses, namespace });
  assert.deepEqual((await db.get("s", itemKey("turns", 1))).value, asked.messages);
  assert.deepEqual((await db.get("s", itemKey("turns", 2))).value, [image]);
});

test("a turn above the size limit is stored with its texts truncated", async () => {
  const db = new Statehouse(config());
  const messages = [{ role: "user", content: "x".repeat(65 << 20) }];
  assert.deepEqual(await commitTurn(db, { ...session, advancementKey: "1", messages }), { status: "committed" });
  const [stored] = (await db.get<Message[]>("s", itemKey("turns", 1))).value ?? [];
  assert.equal(String(stored?.content).slice(4_000_000), "… (64157440 more characters)");
});

test("an existing client and a timeline", async () => {
  const opened = config();
  const db = new Statehouse(opened);
  await db.timelines.create("try");
  const gateway = new Gateway({ namespace: opened.namespace, timeline: "try" }, "", db);
  await gateway.engine.commitTurn({ ...asked, advancementKey: "1" });
  const turns = await Promise.all([db, db.with({ timeline: "try" })].map((one) => one.get("s", "turns")));
  assert.deepEqual(
    turns.map(({ version }) => version),
    [0, 1],
  );
});

test("records of the previous release are still recognized", async () => {
  const opened = config();
  const key = `calls/${createHash("sha256").update('["pay",{"bill":7}]').digest("hex")}/1`;
  await new Statehouse(opened).commit([
    put("s", "kept/turn%2F1", true),
    put("s", key, { tool: "pay", params: { bill: 7 }, process: "old" }),
  ]);
  const gateway = new Gateway(opened);
  assert.deepEqual(await gateway.engine.commitTurn({ ...asked, advancementKey: "turn/1" }), { status: "duplicate" });
  assert.equal((await gateway.call({ toolName: "pay", params: { bill: 7 } }, session))?.block, true);
});

test("overriding the client's namespace warns", (t) => {
  const { mock } = t.mock.method(console, "warn", () => undefined);
  new Gateway({}, "", new Statehouse(config()));
  assert.match(String(mock.calls[0]?.arguments), /stores its data in 'openclaw'/);
});
