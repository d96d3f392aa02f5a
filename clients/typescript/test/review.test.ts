/** Totals, search, scores, export and trace ids, against a real node. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { context, INVALID_TRACEID, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { Recorder, Recording, textPart } from "../src/runs.js";
import { all, client } from "./common.js";
import { modelStep } from "./scenario.js";

const HELLO = { model: ["hi"], reply: "hello" };
const [FIRST, SECOND] = ["0a".repeat(16), "0b".repeat(16)];

context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());

function inTrace<T>(traceId: string, task: () => T): T {
  return context.with(trace.setSpanContext(context.active(), { traceId, spanId: "1".repeat(16), traceFlags: 1 }), task);
}

test("review: a scored run is totaled, found, exported and rerun in another trace", async () => {
  const db = await client();
  const house = new Recorder(db, "support", { labels: { user: "u" }, price: () => "0.1" });
  await inTrace(FIRST, () => modelStep(house, "a", HELLO));
  await inTrace(INVALID_TRACEID, () => modelStep(house, "b", HELLO));
  await modelStep(house, "c", HELLO);
  const id = await db.runs.score("a", "thumbs", false);

  const { groups } = await db.runs.totals({ since: "2d", label: "user" });
  assert.deepEqual(
    groups.map(({ name, sums }) => [name, sums.runs, sums.costUsd]),
    [["u", 3, "0.3"]],
  );
  assert.deepEqual(
    (await all(db.runs.find({ scoreMax: 0 }))).map((run) => [run.sessionId, run.id]),
    [["a", id]],
  );
  const calls = (await all(db.runs.export())).flatMap((page) => page.calls);
  assert.deepEqual(
    calls.map((call) => call.trace_id),
    [FIRST, null, null],
  );
  const recording = await Recording.fetch(db, "a");
  assert.equal(await inTrace(SECOND, () => recording.rerun(() => modelStep(house, "a", HELLO))), "reused");
});

test("review: a call keeps the trace in which it began, and another trace does not repeat it", async () => {
  const db = await client();
  const house = new Recorder(db, "support", { guards: { refund: {} }, price: () => 0 });
  const refund = { id: "c1", name: "refund", arguments: {} };
  const message = { role: "assistant", parts: [{ type: "tool_call", ...refund }] } as const;
  let payments = 0;
  const pay = () =>
    house.toolCall("s", refund).run(
      () => ++payments,
      (content) => ({ content, status: "ok" }),
    );

  const call = inTrace(FIRST, () =>
    house.modelCall("s", { model: "m", messages: [{ role: "user", parts: [textPart("pay")] }] }),
  );
  await call.begin();
  await inTrace(SECOND, () => call.finish({ message, native: message, usage: { input: 1, output: 1 } }));
  await inTrace(FIRST, pay);
  await inTrace(SECOND, pay);

  assert.equal(payments, 1);
  const events = await all(db.sessions.events("s"));
  assert.deepEqual(
    events.map(({ payload }) => (payload as { trace_id: string }).trace_id),
    Array(5).fill(FIRST),
  );
});
