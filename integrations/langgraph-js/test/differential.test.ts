/**
 * Random operations give the same results as on MemorySaver and InMemoryStore, apart from the differences in the README.
 *
 * STATEHOUSE_TEST_SEED selects other sequences, and STATEHOUSE_TEST_EXAMPLES sets their number.
 */

import { Annotation, Command, DeltaChannel, EmptyInputError, interrupt, START, StateGraph } from "@langchain/langgraph";
import {
  type BaseCheckpointSaver,
  type BaseStore,
  InMemoryStore,
  type Item,
  MemorySaver,
} from "@langchain/langgraph-checkpoint";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { StatehouseSaver, StatehouseStore } from "../src/index.js";
import { collect } from "../src/saver/paging.js";
import { embeddings, options } from "./common.js";

const RUNS = {
  seed: Number(process.env.STATEHOUSE_TEST_SEED ?? 1),
  numRuns: Number(process.env.STATEHOUSE_TEST_EXAMPLES ?? 10),
  // Shrinking against a node takes minutes.
  endOnFailure: true,
};

const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);
const value = fc.oneof(
  { weight: 30, arbitrary: fc.jsonValue({ maxDepth: 2, stringUnit: "binary" }).map((one) => JSON.parse(JSON.stringify(one))) },
  { weight: 20, arbitrary: fc.constantFrom("", "\0", "cut \ud83d", "\\ud83d", 2 ** 60, 1e-7, [undefined], nested(220)) },
  { weight: 10, arbitrary: fc.constantFrom(new Map([["a", 1]]), new Set([1]), new Uint8Array([0, 255])) },
  { weight: 20, arbitrary: fc.constantFrom("a", "é", "\udc00").map((one) => one.repeat(2500)) },
  { weight: 1, arbitrary: fc.constant(1_100_000).map((length) => "x".repeat(length)) },
);

const threadId = fc.constantFrom("a", "a", "a", "@b/1", "%index", "cut \ud83d");
const position = fc.nat(20);
const graphOperation = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ kind: fc.constant("invoke"), value, durability: fc.constantFrom("async", "sync", "exit") }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("resume"), value }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom("fork", "truncate", "replay"), value, position }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("page"), position, limit: fc.nat(4), isFiltered: fc.boolean() }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("delete") }) },
);
type ValueOf<T> = T extends fc.Arbitrary<infer V> ? V : never;

const State = Annotation.Root({
  // A number truncates the list, as a compaction does.
  log: Annotation<unknown[], unknown[] | number>({
    reducer: (all, more) => (typeof more === "number" ? all.slice(more % 2, more) : [...all, ...more]),
    default: () => [],
  }),
  sizes: () => new DeltaChannel<number[], number[]>((all, writes) => [...all, ...writes.flat()], { snapshotFrequency: 3 }),
  last: Annotation<unknown>,
});

async function onGraph(checkpointer: BaseCheckpointSaver, thread_id: string, operation: ValueOf<typeof graphOperation>) {
  const graph = new StateGraph(State)
    .addNode("echo", ({ log }) => ({ last: [log.at(-1)], sizes: [log.length] }))
    .addNode("ask", ({ log }) => ({ log: [log.length % 3 === 0 ? interrupt("more?") : "done"] }))
    .addEdge(START, "echo")
    .addEdge("echo", "ask")
    .compile({ checkpointer });
  const thread = { configurable: { thread_id } };
  const history = async (listing = {}) =>
    (await collect(graph.getStateHistory(thread, listing))).map(({ values, next, metadata, tasks }) => ({
      values,
      next,
      metadata,
      interrupts: tasks.flatMap((task) => task.interrupts.map((one) => one.value)),
    }));
  const states = await collect(graph.getStateHistory(thread));
  const old = "position" in operation ? states[operation.position % states.length]?.config : undefined;
  if (operation.kind === "page") {
    return history({ limit: operation.limit, before: old, filter: operation.isFiltered ? { source: "loop" } : undefined });
  }
  if (operation.kind === "delete") {
    await checkpointer.deleteThread(thread_id);
  } else if (operation.kind === "invoke") {
    await graph.invoke({ log: [operation.value] }, { ...thread, durability: operation.durability });
  } else if (operation.kind === "resume") {
    await (states[0]?.next.length ? graph.invoke(new Command({ resume: [operation.value] }), thread) : undefined);
  } else if (old !== undefined) {
    const log = operation.kind === "fork" ? [operation.value] : operation.position;
    const from = operation.kind === "replay" ? old : await graph.updateState(old, { log }, "echo");
    try {
      await graph.invoke(null, from);
    } catch (error) {
      // With the durability "exit", a thread begins with an empty checkpoint, which LangGraph cannot replay.
      return error instanceof EmptyInputError ? error.name : Promise.reject(error);
    }
  }
  return history();
}

test("a graph behaves as on MemorySaver", async () => {
  const sequences = fc.array(fc.tuple(threadId, graphOperation), { minLength: 6, maxLength: 12 });
  const property = fc.asyncProperty(sequences, async (sequence) => {
    const [ours, theirs] = [new StatehouseSaver(options()), new MemorySaver()];
    for (const [thread, operation] of sequence) {
      expect(await onGraph(ours, thread, operation)).toEqual(await onGraph(theirs, thread, operation));
    }
    const threads = async (saver: BaseCheckpointSaver) =>
      (await collect(saver.list({})))
        .map(({ config, metadata }) => `${config.configurable?.thread_id} ${metadata?.step}`)
        .sort();
    expect(await threads(ours)).toEqual(await threads(theirs));
  });
  await fc.assert(property, RUNS);
});

const namespace = fc.array(fc.constantFrom("a", "a", "ab", "B/=", "\ud83d"), { minLength: 1, maxLength: 2 });
const key = fc.constantFrom("k", "", "a/=b", "\0", "cut \ud83d");
const scalar = fc.constantFrom(1, 2, 10, "9", "10", true, null);
const condition = fc.oneof(
  scalar,
  fc.dictionary(fc.constantFrom("$eq", "$ne", "$gt", "$gte", "$lt", "$lte"), scalar, { minKeys: 1, maxKeys: 2 }),
  fc.dictionary(fc.constantFrom("$in", "$nin"), fc.array(scalar, { maxLength: 3 }), { minKeys: 1 }),
);
const text = fc.constantFrom("soup", "rice", "a banana", "tea or coffee");
const item = fc.record({ text, n: scalar, extra: value }, { requiredKeys: ["text"], noNullPrototype: true });
const write = fc.record({ namespace, key, value: fc.option(item) });
const storeOperation = fc.oneof(
  fc.record({ writes: fc.array(write, { minLength: 1, maxLength: 5 }) }),
  fc.record({ namespace, key }),
  fc.record({
    prefix: namespace.map((labels) => labels.slice(1)),
    search: fc.record({ filter: fc.record({ n: condition }), query: fc.oneof(text, fc.constant("")) }, { requiredKeys: [] }),
  }),
  fc.record({ listing: fc.record({ prefix: namespace, suffix: namespace, maxDepth: fc.constant(1) }, { requiredKeys: [] }) }),
);

async function onStore(store: BaseStore, operation: ValueOf<typeof storeOperation>): Promise<unknown> {
  const shown = (one: (Item & { score?: number }) | null) => one && [one.namespace, one.key, one.score?.toFixed(4), one.value];
  if ("writes" in operation) {
    return (await store.batch(operation.writes)).length;
  }
  if ("key" in operation) {
    return shown(await store.get(operation.namespace, operation.key));
  }
  if ("search" in operation) {
    const found = await store.search(operation.prefix, { ...operation.search, limit: 100 });
    const name = (one: Item): string => JSON.stringify([one.namespace, one.key]);
    const scores = found.map(({ score }) => score?.toFixed(4));
    return [scores, found.toSorted((one, other) => (name(one) < name(other) ? -1 : 1)).map(shown)];
  }
  if (store instanceof InMemoryStore) {
    // InMemoryStore also lists namespaces that have become empty, so it is rebuilt from its items.
    const rebuilt = new InMemoryStore();
    await rebuilt.batch(await store.search([], { limit: 1000 }));
    return rebuilt.listNamespaces(operation.listing);
  }
  return store.listNamespaces(operation.listing);
}

test.each([false, true])("the store behaves as InMemoryStore; with an index: %s", async (isIndexed) => {
  const config = isIndexed ? { index: { dims: 5, embeddings, fields: ["text"] } } : {};
  const property = fc.asyncProperty(fc.array(storeOperation, { minLength: 15, maxLength: 30 }), async (sequence) => {
    const [ours, theirs] = [new StatehouseStore({ ...options(), ...config }), new InMemoryStore(config)];
    for (const operation of [...sequence, { prefix: [], search: {} }]) {
      expect(await onStore(ours, operation)).toEqual(await onStore(theirs, operation));
    }
  });
  await fc.assert(property, RUNS);
});
