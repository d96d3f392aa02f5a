// Runs the README's routes against the chat state and the transport on which useChat is built.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import * as ai from "ai";
import { until } from "../../../testing/runs/conversations.js";
import { fleet } from "../../../testing/runs/serving.js";
import { adapter } from "./adapter.js";

const README = readFileSync(new URL("../../README.md", import.meta.url), "utf8");
const RECIPE = /## useChat.*?```js\n(.*?)```/s
  .exec(README)[1]
  .replace(/import (.*) from "ai"/, "const $1 = ai")
  .replaceAll("export ", "");
const routesOf = new Function("ai", "house", "agent", `${RECIPE} return { POST, GET };`);

class Chat extends ai.AbstractChat {
  constructor({ POST, GET }, messages = []) {
    const fetch = (url, init) => (init.method === "POST" ? POST : GET)(new Request(url, init), { params: { id: "s" } });
    const state = {
      status: "ready",
      messages,
      toolStates: new Set(),
      snapshot: (value) => structuredClone(value),
      pushMessage: (message) => state.replaceMessage(state.messages.length, message),
      replaceMessage(index, message) {
        state.messages[index] = structuredClone(message);
        for (const part of message.parts.filter(ai.isToolUIPart)) {
          state.toolStates.add(part.state);
        }
      },
    };
    super({ id: "s", state, transport: new ai.DefaultChatTransport({ api: "http://localhost/api/chat", fetch }) });
  }

  get run() {
    return this.lastMessage?.parts.find(({ type }) => type === "data-run")?.data;
  }

  /** The last message's texts, and the outputs or states of its tool calls. */
  get shown() {
    return this.lastMessage.parts.flatMap((part) => part.text ?? part.output ?? part.errorText ?? part.state ?? []);
  }

  /** Sends a message, and resolves once the chat shows the wait. */
  async waitingAfter(text, kind = "approval") {
    const ended = this.sendMessage({ text });
    await until(() => this.run?.waitingFor === kind);
    return { ended };
  }
}

/** Opens a chat on one worker, while another serves its runs. */
async function open(t, guard, { settings, ...options } = {}) {
  const attached = (given) => {
    const built = adapter(given);
    return { ...built, served: built.house.attach({ ...built.served, ...settings }) };
  };
  const { worker, ...shared } = await fleet(t, attached, guard);
  const { house, served, db } = worker(options);
  worker(options).serve();
  const routes = routesOf(ai, house, served);
  const chat = new Chat(routes);
  t.after(() => chat.stop());
  return { ...shared, house, db, routes, chat };
}

test("an open chat shows each wait without a button, and gets the answer after approvals elsewhere", async (t) => {
  const { chat, approve, world } = await open(t, { approval: true });
  const { ended } = await chat.waitingAfter("check, then refund A and then B");
  assert.deepEqual([chat.shown, world.bank], [["lookup 1", "input-available"], []]);
  await approve();
  await until(() => chat.shown.length === 3 && chat.run.waitingFor === "approval");
  await approve();
  await ended;
  assert.deepEqual(chat.shown, ["lookup 1", "refunded A", "refunded B", "lookup 1\nrefunded A\nrefunded B"]);
  assert.deepEqual([chat.status, chat.run.status, chat.messages.length], ["ready", "completed", 2]);
  assert.deepEqual([...chat.state.toolStates], ["input-available", "output-available"]);
  await chat.sendMessage({ text: "recap" });
  assert.deepEqual([chat.shown, world.bank], [["lookup 1\nrefunded A\nrefunded B"], ["A", "B"]]);
});

test("a reloaded chat gets the answer in the same message, also after the run's end", async (t) => {
  const { chat, routes, approve } = await open(t, { approval: true });
  await chat.waitingAfter("refund A");
  await chat.stop();
  for (const meanwhile of [approve, () => undefined]) {
    const reloaded = new Chat(routes, structuredClone(chat.messages));
    await Promise.all([reloaded.resumeStream(), meanwhile()]);
    assert.deepEqual([reloaded.shown, reloaded.messages.length], [["refunded A", "refunded A"], 2]);
  }
});

test("a chat gets a refusal", async (t) => {
  const { chat, db, world } = await open(t, { approval: true });
  const { ended } = await chat.waitingAfter("refund A");
  await db.approvals("").refuse((await db.approvals("").pending())[0], "ada", { reason: "too late" });
  await ended;
  assert.deepEqual([chat.shown.map((text) => text.includes("too late")), world.bank], [[true, true], []]);
});

test("a chat waits for a subagent's approval, and shows none of its steps", async (t) => {
  const { chat, approve } = await open(t, { approval: true });
  const { ended } = await chat.waitingAfter("delegate");
  await approve();
  await ended;
  assert.deepEqual(chat.shown, ["refunded A", "refunded A"]);
});

test("a chat shows an unknown outcome as a wait, and not as a failed payment", async (t) => {
  const { chat, db } = await open(t, { key: "order" }, { during: () => Promise.reject(new Error("no response")) });
  const { ended } = await chat.waitingAfter("refund A", "outcome_unknown");
  await db.tools("ada").reconcile("refund/A", { output: "sent by hand" });
  await ended;
  assert.deepEqual([chat.shown, chat.state.toolStates.has("output-error")], [["sent by hand", "sent by hand"], false]);
});

test("a chat waits for a hold on its first model call", async (t) => {
  const { chat, house } = await open(t, {});
  await house.hold("agent:support");
  const { ended } = await chat.waitingAfter("refund A", "hold");
  await house.lift("agent:support");
  await ended;
  assert.deepEqual(chat.shown, ["refunded A", "refunded A"]);
});

test("a cancellation ends the wait, and the chat continues", async (t) => {
  const { chat, house } = await open(t, { approval: true });
  const { ended } = await chat.waitingAfter("refund A");
  await house.cancel("s", chat.run.id);
  await ended;
  assert.deepEqual([chat.status, chat.run.status], ["ready", "cancelled"]);
  await chat.sendMessage({ text: "recap" });
  assert.match(chat.shown[0], /Not executed/);
});

test("a refused message and a failed run end with errors without details", async (t) => {
  const asking = (messages) => assert.notEqual(messages.at(-1).role, "tool");
  const { chat, routes, approve } = await open(t, { approval: true }, { asking, options: { onMessage: "refuse" } });
  const { ended } = await chat.waitingAfter("refund A");
  const second = new Chat(routes);
  await second.sendMessage({ text: "refund B" });
  await approve();
  await ended;
  assert.deepEqual([second.error.message, chat.error.message], ["An error occurred.", "An error occurred."]);
  assert.deepEqual([chat.run.status, chat.shown], ["failed", ["refunded A"]]);
});

test("the application's own approval keeps a button that works", async (t) => {
  const { chat } = await open(t, { approval: true }, { settings: { toolApproval: { lookup: "user-approval" } } });
  await chat.sendMessage({ text: "check A" });
  await chat.addToolApprovalResponse({ id: chat.lastMessage.parts.find(ai.isToolUIPart).approval.id, approved: true });
  await chat.sendMessage();
  assert.deepEqual(chat.shown, ["lookup 1", "lookup 1"]);
});
