/**
 * Random turns, tool calls and restarts give the same results as an in-memory model. OpenClaw has no store to compare with: its
 * default engine stores nothing.
 *
 * STATEHOUSE_TEST_SEED selects other sequences, and STATEHOUSE_TEST_EXAMPLES sets their number.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { Statehouse } from "statehouse-client";
import { ToolCalls } from "../src/calls.js";
import type { Message } from "../src/host.js";
import { agentOf } from "../src/texts.js";
import { commitTurn } from "../src/turns.js";
import { config } from "./gateway.js";

const content = fc.oneof(
  { weight: 6, arbitrary: fc.jsonValue({ maxDepth: 2 }).map((value) => JSON.parse(JSON.stringify(value))) },
  { weight: 3, arbitrary: fc.constantFrom("\0", "cut \ud83d", 2 ** 60) },
  { weight: 1, arbitrary: fc.constant(1_100_000).map((length) => "x".repeat(length)) },
);
const steps = fc.oneof(
  fc.record({
    kind: fc.constant("turn" as const),
    key: fc.constantFrom("1", "2", "3", "a/b ü", "%"),
    contents: fc.array(content, { maxLength: 3 }),
  }),
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("call" as const), bill: fc.constantFrom(7, "cut \ud83d") }) },
  fc.record({ kind: fc.constantFrom("result" as const, "restart" as const) }),
);

test("random operations match the model", async () => {
  const { STATEHOUSE_TEST_SEED: seed = "1", STATEHOUSE_TEST_EXAMPLES: examples = "8" } = process.env;
  const sequences = fc.array(steps, { minLength: 15, maxLength: 30 });
  const agree = fc.asyncProperty(fc.constantFrom("s", "@s/ü"), sequences, async (sessionId, sequence) => {
    const db = new Statehouse(config());
    const turns = new Map<string, Message[]>();
    let calls = new ToolCalls(db);
    let inFlight: { id: string; bill: unknown }[] = [];
    let interrupted: unknown[] = [];
    for (const [index, step] of sequence.entries()) {
      if (step.kind === "turn") {
        const messages = step.contents.map((one) => ({ role: "user", content: one }));
        const { status } = await commitTurn(db, { sessionId, advancementKey: step.key, messages });
        assert.equal(status, turns.has(step.key) ? "duplicate" : "committed");
        if (status === "committed") {
          turns.set(step.key, messages);
          [inFlight, interrupted] = [[], []];
        }
      } else if (step.kind === "call") {
        const blocked = await calls.begin(sessionId, { toolName: "pay", params: { bill: step.bill }, toolCallId: `${index}` });
        assert.equal(blocked !== undefined, interrupted.includes(step.bill));
        interrupted = interrupted.filter((bill) => bill !== step.bill);
        inFlight.push(...(blocked ? [] : [{ id: `${index}`, bill: step.bill }]));
      } else if (step.kind === "result") {
        await calls.end(inFlight.shift()?.id ?? "unknown");
      } else {
        [calls, interrupted, inFlight] = [new ToolCalls(db), [...interrupted, ...inFlight.map(({ bill }) => bill)], []];
        const lines = (await calls.interrupted(sessionId)).split("\n").slice(1);
        assert.deepEqual(lines.sort(), interrupted.map((bill) => `- pay ${JSON.stringify({ bill })}`).sort());
      }
    }
    const stored: unknown[] = [];
    for await (const { value } of db.scan(agentOf(sessionId), "turns/")) {
      stored.push(value);
    }
    assert(isDeepStrictEqual(stored, [...turns.values()]), "the stored turns differ");
  });
  await fc.assert(agree, { seed: Number(seed), numRuns: Number(examples), endOnFailure: true });
});
