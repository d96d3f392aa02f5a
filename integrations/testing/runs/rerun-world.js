// A bank, a memory, and a scripted server on loopback for OpenAI's chat completions.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { testClient } from "../../../clients/typescript/dist/esm/testing.js";
import { MODEL } from "./model-server.js";

export const [OLD, NEW] = ["Old", "New"];

const textOf = ({ content }) => content[0]?.text ?? content;

function toolCall(text, index) {
  const [name, order, amount] = text.split(" ");
  const args = JSON.stringify({ order, amount: amount && Number(amount) });
  return { index, id: randomUUID(), type: "function", function: { name, arguments: args } };
}

/** Follows the steps for the prompt and the last user message, and then answers with the prompt and the results. */
function respond({ recorded, now }, { messages, stream }, response) {
  const [prompt, turn] = [textOf(messages[0]), messages.slice(messages.findLastIndex(({ role }) => role === "user"))];
  const steps = { ...recorded, ...(prompt !== OLD && now) }[textOf(turn[0])];
  const step = steps[turn.filter(({ role }) => role === "assistant").length];
  const answered = messages.map((one) => one.tool_call_id);
  if (step === 400 || messages.some((one) => one.tool_calls?.some(({ id }) => !answered.includes(id)))) {
    return response.writeHead(400).end();
  }
  const content = [`${prompt}:`, ...turn.filter(({ role }) => role === "tool").map(textOf)].join(" ");
  const message = { role: "assistant", ...(step ? { tool_calls: step.split(", ").map(toolCall) } : { content }) };
  const choices = [{ index: 0, [stream ? "delta" : "message"]: message, finish_reason: step ? "tool_calls" : "stop" }];
  const usage = { prompt_tokens: 9, completion_tokens: 1, total_tokens: 10 };
  const text = JSON.stringify({ id: randomUUID(), created: 1, model: MODEL, choices, usage });
  response.writeHead(200, { "content-type": stream ? "text/event-stream" : "application/json" });
  return response.end(stream ? `data: ${text}\n\n` : text);
}

/** Starts a world that ends with the test `t`. */
export async function worldOf(t, scripts) {
  const [db, bank] = [await testClient({ timeoutMs: 60_000, retry: { tryTimeoutMs: 10_000 } }), []];
  await db.put("memory", "A", 41);
  await db.budgets.set("agent:support", { money: 100 });
  const server = createServer(async (request, response) => {
    const body = await json(request);
    if (!request.url.endsWith("/responses")) {
      return respond(scripts, body, response);
    }
    bank.push(...body.tools.flatMap((one) => one.server_label ?? []));
    return response.writeHead(400).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const guards = { refund: { key: ({ order }) => order, approval: ({ amount }) => amount > 50 } };
  const functions = {
    lookup: async ({ order }) => `${order}=${(await db.get("memory", order)).value ?? "None"}`,
    note: ({ order, amount }) => db.put("memory", order, amount).then(() => "noted"),
    refund: ({ order }) => bank.push(order) && db.put("memory", order, 0).then(() => "paid"),
  };
  return {
    db,
    bank,
    functions,
    url: `http://127.0.0.1:${server.address().port}`,
    options: (isGuarded = true) => ({ guards: isGuarded ? guards : {}, reserve: "0.05", price: () => "0.01" }),
    /**
     * Returns all that a rerun must leave unchanged: the payments, the timelines, and every write ever made on main. Only a
     * stored report's own keys are left out, and the lease of the worker that made the recordings, which ends by itself.
     */
    async main() {
      const writes = [];
      for await (const { operations } of db.replay()) {
        writes.push(...operations.filter(({ agent, key }) => agent !== "@workers" && !/^(index\/)?reruns?\//.test(key)));
      }
      assert.ok(["memory", "@spending", "@run-review"].every((name) => writes.some(({ agent }) => agent === name)));
      return [[...bank], (await db.timelines.list()).map(({ name }) => name), writes];
    },
  };
}
