/**
 * Random operations give the same results as on the SDK's MemorySession.
 *
 * STATEHOUSE_TEST_SEED selects other sequences, and STATEHOUSE_TEST_EXAMPLES sets their number.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { type AgentInputItem, MemorySession, UserError } from "@openai/agents";
import * as fc from "fast-check";
import { StatehouseSession } from "../src/index.js";
import { options, said } from "./common.js";

type Store = MemorySession | StatehouseSession;

const text = fc.oneof(
  { weight: 6, arbitrary: fc.string({ unit: "binary", maxLength: 4 }) },
  { weight: 3, arbitrary: fc.constantFrom("", "\0", "cut \ud83d", "\\ud83d") },
  { weight: 1, arbitrary: fc.constant(1_100_000).map((length) => "x".repeat(length)) },
);
const value = fc.oneof(
  fc.jsonValue({ maxDepth: 2 }).map((one) => structuredClone(one)),
  fc.double(),
  fc.uint8Array({ maxLength: 3 }),
  fc.constantFrom(Number.NaN, -0, 2 ** 60, [undefined], { $type: "number", $value: "1" }),
);
const call = fc
  .tuple(fc.constantFrom("1", "2"), text)
  .map(([callId, args]) => ({ type: "function_call" as const, callId, name: "f", arguments: args }));
const message = fc
  .tuple(text, value)
  .map(([content, extra]): AgentInputItem => ({ type: "message", role: "user", content, providerData: { extra } }));
const items = fc.array(fc.oneof(message, call), { maxLength: 3 });
const operationId = fc.constantFrom("a", "b", "c", "d", "é/".repeat(600), " ");

/** Each operation returns what the two stores must agree on. */
const OPERATIONS = {
  add: (store: Store, added: AgentInputItem[]) => store.addItems(added),
  addMany: (store: Store, count: number) => store.addItems(said(...Array.from({ length: count }, (_, index) => `${index}`))),
  get: (store: Store, limit: number | undefined) => store.getItems(limit),
  pop: (store: Store) => store.popItem(),
  clear: (store: Store) => store.clearSession(),
  // The runner clears and refills a session that lacks the hook.
  compact: (store: Store, kept: AgentInputItem[]) =>
    store instanceof StatehouseSession
      ? store.replaceHistoryWithCompaction(kept)
      : store.clearSession().then(() => store.addItems(kept)),
  rewrite: (store: Store, replacement: AgentInputItem & { type: "function_call" }) =>
    store.applyHistoryMutations({ mutations: [{ type: "replace_function_call", callId: "1", replacement }] }),
  append: async (store: Store, id: string, added: AgentInputItem[]) => {
    for (let attempt = 0; attempt < 2; attempt++) {
      await store.applyHistoryTransaction({ operationId: id, transaction: { type: "append_items", items: added } });
    }
  },
  replace: async (store: Store, id: string, suffix: number | AgentInputItem[], replacement: AgentInputItem[]) => {
    const expectedSuffix = typeof suffix === "number" ? await store.getItems(suffix) : suffix;
    await store.applyHistoryTransaction({
      operationId: id,
      transaction: { type: "replace_suffix", expectedSuffix, replacement },
    });
  },
};

type Step = readonly [keyof typeof OPERATIONS, ...unknown[]];

const step = (name: Step[0], ...args: fc.Arbitrary<unknown>[]): fc.Arbitrary<Step> => fc.tuple(fc.constant(name), ...args);

const steps = fc.oneof(
  step("add", items),
  step("addMany", fc.constantFrom(2, 5, 30, 1100)),
  step("get", fc.option(fc.integer({ min: -1, max: 5 }), { nil: undefined })),
  step("pop"),
  step("clear"),
  step("compact", items),
  step("rewrite", call),
  step("append", operationId, items),
  step("replace", operationId, fc.oneof(fc.nat(3), items), items),
);

async function outcome(store: Store, [name, ...args]: Step): Promise<unknown> {
  try {
    return await (OPERATIONS[name] as (...given: unknown[]) => Promise<unknown>)(store, ...args);
  } catch (error) {
    assert(error instanceof UserError, error as Error);
    return error.message;
  }
}

test("random operations match MemorySession", async () => {
  const { STATEHOUSE_TEST_SEED: seed = "1", STATEHOUSE_TEST_EXAMPLES: examples = "8" } = process.env;
  const agree = fc.asyncProperty(fc.array(steps, { minLength: 15, maxLength: 30 }), async (sequence) => {
    const [reference, adapter] = [new MemorySession(), new StatehouseSession(options())];
    for (const [index, one] of [...sequence, ["get"] as const].entries()) {
      // Not deepEqual, whose diff of large items is unreadable.
      assert(isDeepStrictEqual(await outcome(adapter, one), await outcome(reference, one)), `step ${index}: ${one[0]}`);
    }
  });
  await fc.assert(agree, { seed: Number(seed), numRuns: Number(examples), endOnFailure: true });
});
