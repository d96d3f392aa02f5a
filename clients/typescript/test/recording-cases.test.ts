/** Costs and masking: the cases that all clients share, and the rules that need no framework. */

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Statehouse } from "../src/index.js";
import { masker } from "../src/runs/common/masker.js";
import { mayBeBilled } from "../src/runs/costs/failures.js";
import {
  callPart,
  listPrice,
  type Mask,
  maskSecrets,
  Recorder,
  type RecorderOptions,
  Recording,
  RunScope,
  resuming,
  textPart,
  toJson,
  type Usage,
} from "../src/runs.js";
import { testClient } from "../src/testing.js";
import { PATIENT, ROOT } from "./nodes.js";

const CASES = JSON.parse(readFileSync(join(ROOT, "clients/recording-cases.json"), "utf8"));
/** The codes with which `fetch` reports each kind of failure. */
const CODES: Readonly<Record<string, string>> = {
  connection_refused: "ECONNREFUSED",
  dns: "ENOTFOUND",
  tls_handshake: "DEPTH_ZERO_SELF_SIGNED_CERT",
  connect_timeout: "UND_ERR_CONNECT_TIMEOUT",
  read_timeout: "UND_ERR_HEADERS_TIMEOUT",
  connection_reset: "ECONNRESET",
  canceled: "ABORT_ERR",
};

const hidePin: Mask = (value) =>
  JSON.parse(JSON.stringify(value), (name, member) => (name === "pin" && typeof member === "string" ? "[masked]" : member));

function ask(house: Recorder, model: string, text: string, usage: Usage): Promise<string> {
  const reply = { message: { role: "assistant", parts: [textPart("ok")] }, native: "ok", usage };
  return house.modelCall("s", { model, messages: [{ role: "user", parts: [textPart(text)] }] }).run(
    () => "ok",
    () => reply,
    String,
  );
}

test("failures are classified as in the shared cases", () => {
  for (const { status, kind, billed } of CASES.failures) {
    const cause = Object.assign(new Error("failed"), { status, code: CODES[kind] });
    assert.equal(mayBeBilled(new TypeError("fetch failed", { cause })), billed, String(status ?? kind));
  }
});

test("list prices match the shared cases", async () => {
  for (const { name, provider, model, service_tier: serviceTier, usage, cost } of CASES.prices) {
    const { input, output, cache_read: cacheRead, cache_write: cacheWrite, reasoning, ...units } = usage;
    const price = await listPrice(model, { input, output, cacheRead, cacheWrite, reasoning, units, provider, serviceTier });
    assert.equal(price?.toString() ?? null, cost, name);
  }
});

test("the provider's URL takes precedence over the client's name", async () => {
  const usage = { input: 100_000, output: 10_000, provider: "openai", providerUrl: "https://api.groq.com/openai/v1" };
  assert.equal(await listPrice("llama-3.3-70b-versatile", usage), 0.0669);
});

test("JSON in strings is masked as in the shared cases", () => {
  for (const { name, value, masked } of CASES.masking) {
    assert.deepEqual(masker(hidePin)(value), masked, name);
  }
});

test("a key is masked inside bytes", () => {
  assert.equal(masker(maskSecrets)(Buffer.from(`key=sk-${"a1".repeat(15)}`)), toJson(Buffer.from("key=[masked]")));
});

test("a cost comes from the price function, the provider or the list, and is otherwise unknown", async () => {
  const cases: [string, RecorderOptions["price"], number | undefined, string][] = [
    ["gpt-4o", () => 123 * 1.1e-7, 2, "0.00001353"],
    ["gpt-4o", () => undefined, 2, "2"],
    ["gpt-4o", () => undefined, undefined, "0.035"],
    ["no-such-model", undefined, undefined, "unknown"],
  ];
  for (const [model, price, reportedCost, expected] of cases) {
    const db = await testClient(PATIENT);
    await ask(new Recorder(db, "support", { price }), model, "Hi", { input: 10_000, output: 1000, reportedCost });
    const shown: string[] = [];
    for await (const { extra, costUsd } of db.sessions.events("s", { types: ["llm_response"] })) {
      shown.push(extra?.cost_basis ?? String(costUsd));
    }
    assert.deepEqual([shown, (await db.sessions.state("s")).unpricedCalls], [[expected], Number(expected === "unknown")]);
  }
});

test("a saved recording reruns with a client in another namespace", async (t) => {
  const [db, other, folder] = [await testClient(PATIENT), await testClient(PATIENT), mkdtempSync(join(tmpdir(), "rerun-"))];
  t.after(() => rmSync(folder, { recursive: true }));
  const run = (client: Statehouse, house = new Recorder(client, "support")): Promise<string> =>
    house.within("s", async () =>
      ask(house, "gpt-4o", String((await client.get("memory", "note")).value), { input: 1, output: 1 }),
    );
  await db.put("memory", "note", "likes tea");
  await run(db);
  await (await Recording.fetch(db, "s")).save(join(folder, "s.json"));
  assert.equal(await (await Recording.load(join(folder, "s.json"))).rerun(() => run(other)), "ok");
});

test("an approval that was requested without masking inside strings is still used", async () => {
  const [db, args] = [await testClient(PATIENT), { body: '{"pin": "blue-heron"}' }];
  const options = { mask: hidePin, guards: { unlock: { approval: true } } };
  const [released, current] = [new Recorder(db, "support", options), new Recorder(db, "support", options)];
  Object(released).settings.masked = masker(hidePin, false);
  const unlock = (house: Recorder) =>
    house.toolCall("s", { id: "1", name: "unlock", arguments: args }).run(
      () => "open",
      (content) => ({ content, status: "ok" }),
    );
  await new RunScope({ session: "s" }).run(async () => {
    const call = released.modelCall("s", { model: "gpt-4o", messages: [{ role: "user", parts: [textPart("Open")] }] });
    await call.begin();
    await call.finish({
      message: { role: "assistant", parts: [callPart("1", "unlock", args)] },
      native: null,
      usage: { input: 1, output: 1 },
    });
    await unlock(released);
  });
  const approvals = db.approvals("");
  for (const request of await approvals.pending()) {
    await approvals.approve(request, "ada");
  }
  assert.deepEqual(await resuming(() => new RunScope({ session: "s" }).run(() => unlock(current))), { output: "open" });
});
