/** The requests and the serialization work of a turn, and the cases in which the cache and combined commits could go wrong. */

import { AIMessage, type BaseMessage, HumanMessage } from "@langchain/core/messages";
import { MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { type BaseCheckpointSaver, emptyCheckpoint, MemorySaver, uuid6 } from "@langchain/langgraph-checkpoint";
import { LimitExceeded, OutcomeUnknown, Statehouse } from "statehouse-client";
import { expect, test, vi } from "vitest";
import { StatehouseSaver, ThreadTakenOver } from "../src/index.js";
import { collect } from "../src/saver/paging.js";
import { metered, options } from "./common.js";

const thread = { configurable: { thread_id: "t" } };
const metadata = { source: "loop", step: 1, parents: {} } as const;
const TEXT_CHARS = 1000;

const history = (count = 30, prefix = "old"): BaseMessage[] =>
  Array.from(
    { length: count },
    (_, number) => new AIMessage({ id: `${number}`, content: `${prefix} ${number}`.padEnd(TEXT_CHARS) }),
  );

/** A graph of two steps. `edit` runs in the first one. */
const chat = (checkpointer: BaseCheckpointSaver, edit = (_messages: BaseMessage[]): unknown => undefined) =>
  new StateGraph(MessagesAnnotation)
    .addNode("plan", ({ messages }) => {
      edit(messages);
      return { messages: [new AIMessage({ id: `plan ${messages.length}`, content: "plan" })] };
    })
    .addNode("answer", ({ messages }) => ({
      messages: [new AIMessage({ id: `answer ${messages.length}`, content: "answer" })],
    }))
    .addEdge(START, "plan")
    .addEdge("plan", "answer")
    .compile({ checkpointer });

const messagesOf = async (saver: BaseCheckpointSaver, config: object = thread) =>
  (await saver.getTuple(config))?.checkpoint.channel_values.messages as BaseMessage[];

test("a thread is loaded with one request, which transfers no messages that this worker has", async () => {
  const { opened, cost } = metered();
  const [writer, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  await chat(writer).invoke({ messages: history() }, thread);
  const warm = await cost(() => writer.getTuple(thread));
  const cold = await cost(() => other.getTuple(thread));
  expect([warm.requests, cold.requests]).toEqual([1, 1]);
  expect(warm.received).toBeLessThan(3 * TEXT_CHARS);
  expect(cold.received).toBeGreaterThan(30 * TEXT_CHARS);
  expect(await writer.getTuple(thread)).toEqual(await other.getTuple(thread));

  await chat(other).invoke({ messages: ["more"] }, thread);
  const stale = await cost(() => writer.getTuple(thread));
  expect(stale.requests).toBe(2);
  expect(stale.received).toBeLessThan(10 * TEXT_CHARS);
  expect(await writer.getTuple(thread)).toEqual(await new StatehouseSaver(opened).getTuple(thread));
});

test("a node of version 0.1, which refuses to follow references, needs more requests", async () => {
  const { opened, cost } = metered();
  const old = async (url: string, init: RequestInit): Promise<Response> => {
    if ("follow" in JSON.parse(String(init.body))) {
      const message = "follow: GetStatesRequest has no such field; did you mean gets?";
      return Response.json({ code: "invalid_argument", message }, { status: 400 });
    }
    const response = await opened.fetch(url, init);
    const { followed: _followed, followedAll: _all, erasureEpoch: _epoch, ...known } = await response.json();
    return Response.json(known, response);
  };
  await chat(new StatehouseSaver(opened)).invoke({ messages: history() }, thread);
  const saver = new StatehouseSaver({ ...opened, fetch: old });
  const expected = await messagesOf(new StatehouseSaver(opened));
  for (const requests of [2, 1]) {
    expect(await cost(async () => expect(await messagesOf(saver)).toEqual(expected))).toMatchObject({ requests });
  }
});

test("a turn makes one commit per checkpoint, and serializes only its new messages", async () => {
  const { opened, cost } = metered();
  const saver = new StatehouseSaver(opened);
  await chat(saver).invoke({ messages: history() }, thread);
  await saver.getTuple(thread);
  const spies = [vi.spyOn(saver.serde, "dumpsTyped"), vi.spyOn(saver.serde, "loadsTyped")];
  const { requests } = await cost(() => chat(saver).invoke({ messages: ["more"] }, { ...thread, durability: "sync" }));
  expect(requests).toBe(1 + 4);
  expect(JSON.stringify(spies.map((spy) => spy.mock.calls))).not.toContain("old 0");
  expect(await messagesOf(new StatehouseSaver(opened))).toHaveLength(35);
});

class Counter {
  #count = 0;
  add = (): number => ++this.#count;
  toJSON(): number {
    return this.#count;
  }
}

const kwargs = (messages: BaseMessage[]) => (messages[1] as BaseMessage).additional_kwargs as Record<string, unknown>;
const EDITS: Record<string, (messages: BaseMessage[]) => unknown> = {
  content: (messages) => Object.assign(messages[1] as BaseMessage, { content: `${messages.length}`.padEnd(TEXT_CHARS) }),
  "nested list": (messages) => (kwargs(messages).list as unknown[]).push(messages.length),
  "new property": (messages) => Object.assign(kwargs(messages), { [`key${messages.length}`]: undefined }),
  "removed property": (messages) => delete kwargs(messages)[Object.keys(kwargs(messages))[0] as string],
  "property order": (messages) => Object.assign(kwargs(messages), { list: delete kwargs(messages).list && [] }),
  date: (messages) => Object.assign(kwargs(messages), { date: new Date(messages.length) }),
  class: (messages) => messages.splice(2, 1, new HumanMessage({ id: "2", content: messages[2]?.content ?? "" })),
  order: (messages) => messages.reverse(),
  removal: (messages) => messages.splice(3, 1),
};

test.each(Object.keys(EDITS))("a message list that is modified in place is saved as by MemorySaver: %s", async (name) => {
  const opened = options();
  const [ours, theirs] = [new StatehouseSaver(opened), new MemorySaver()];
  for (const saver of [ours, theirs]) {
    const messages = history(6);
    Object.assign(kwargs(messages), { list: [], other: 1 });
    // The first turn modifies the application's objects, the second deserialized ones, and the third copies.
    for (const input of [messages, [], []]) {
      await chat(saver, EDITS[name]).invoke({ messages: input }, { ...thread, durability: "sync" });
    }
  }
  const expected = await messagesOf(theirs);
  for (const saver of [ours, new StatehouseSaver(opened)]) {
    const found = await messagesOf(saver);
    expect(found).toStrictEqual(expected);
    expect(JSON.stringify(found)).toBe(JSON.stringify(expected));
  }
});

test("items with hidden state or cycles are saved as by MemorySaver", async () => {
  const [date, map, counter] = [new Date(0), new Map<number, number>(), new Counter()];
  const list: unknown[] = ["x".repeat(3000), { date }, { map }, [counter], JSON.parse('{"__proto__":1}'), Number.NaN];
  const savers = [new StatehouseSaver(options()), new MemorySaver()];
  const configs: object[] = [thread, thread];
  for (let step = 1; step <= 4; step++) {
    const found = [];
    for (const [index, saver] of savers.entries()) {
      const state = { channel_values: { list }, channel_versions: { list: step }, id: uuid6(step) };
      configs[index] = await saver.put(configs[index] as object, { ...emptyCheckpoint(), ...state }, metadata, { list: step });
      found.push((await collect(saver.list(thread)))[0]?.checkpoint.channel_values);
    }
    expect(found[0]).toEqual(found[1]);
    date.setTime(step);
    map.set(step, step);
    counter.add();
    list.push(step === 3 ? { list } : step);
  }
});

test("modifying a loaded or saved message does not change what is loaded next", async () => {
  const opened = options();
  const saver = new StatehouseSaver(opened);
  let { messages } = await chat(saver).invoke({ messages: history() }, thread);
  const expected = await messagesOf(new StatehouseSaver(opened));
  for (let load = 0; load < 3; load++) {
    Object.assign(messages[0] as BaseMessage, { content: "changed" });
    Object.assign(kwargs(messages), { changed: true });
    messages.pop();
    messages = await messagesOf(saver);
    expect(messages).toStrictEqual(expected);
  }
});

test("a cached thread shows another worker's pending writes, deletion and restart", async () => {
  const opened = options();
  const [saver, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  await chat(saver).invoke({ messages: history() }, thread);
  await other.putWrites((await other.getTuple(thread))?.config ?? {}, [["messages", "late"]], "task");
  expect((await saver.getTuple(thread))?.pendingWrites).toEqual([["task", "messages", "late"]]);
  await other.deleteThread("t");
  await chat(other).invoke({ messages: history(30, "new") }, thread);
  expect((await messagesOf(saver))[0]?.content).toMatch(/^new/);
  await other.deleteThread("t");
  expect(await saver.getTuple(thread)).toBeUndefined();
});

test("erased data is not served from the cache", async () => {
  const opened = options();
  const [saver, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  await chat(saver).invoke({ messages: history() }, thread);
  await other.forgetThread("t", { reason: "test" });
  expect(await saver.getTuple(thread)).toBeUndefined();

  // This erasure leaves the head unchanged, and happens while a run holds the messages.
  await chat(saver).invoke({ messages: history() }, thread);
  const run = { ...thread, metadata: {} };
  const { config, checkpoint } = (await saver.getTuple(run)) ?? expect.unreachable();
  await new Statehouse(opened).erasures.erase([{ agent: "t", prefix: "s/" }], { reason: "test" });
  await expect(saver.getTuple(thread)).rejects.toThrow(/is incomplete/);
  const next = { ...checkpoint, id: uuid6(0), channel_versions: { messages: 99 } };
  await saver.put({ ...config, metadata: run.metadata }, next, metadata, next.channel_versions);
  await expect(saver.getTuple(thread)).rejects.toThrow(/is incomplete/);
});

test.each([
  [0, [true, true]],
  [250_000, [false, true]],
  [500_000, [false, false]],
])("a cache of %i bytes evicts the least recently used thread", async (cacheBytes, areFetched) => {
  const { opened, cost } = metered();
  const saver = new StatehouseSaver({ ...opened, cacheBytes });
  const threads = ["a", "b"].map((thread_id) => ({ configurable: { thread_id } }));
  for (const config of threads) {
    await chat(saver).invoke({ messages: history() }, config);
  }
  const found = [];
  for (const config of threads.toReversed()) {
    const { received } = await cost(async () => expect(await messagesOf(saver, config)).toHaveLength(32));
    found.push(received > 30 * TEXT_CHARS);
  }
  expect(found).toEqual(areFetched);
});

test("a custom serializer sees every whole list", async () => {
  const { serde } = new MemorySaver();
  const saver = new StatehouseSaver({ ...options(), serde });
  await chat(saver).invoke({ messages: history() }, thread);
  await saver.getTuple(thread);
  const spies = [vi.spyOn(serde, "dumpsTyped"), vi.spyOn(serde, "loadsTyped")];
  await chat(saver).invoke({ messages: ["more"] }, thread);
  for (const spy of spies) {
    expect(JSON.stringify(spy.mock.calls)).toContain("old 0");
  }
});

test("a thread that exceeds one response or has many channels is loaded whole", async () => {
  const opened = options();
  const small = Array.from({ length: 120 }, (_, number) => [`channel${number}`, number]);
  const list = Array.from({ length: 5 }, (_, number) => `${number}`.padEnd(900_000));
  for (const values of [Object.fromEntries(small), { list }]) {
    const saver = new StatehouseSaver(opened);
    const versions = Object.fromEntries(Object.keys(values).map((channel) => [channel, saver.getNextVersion(0)]));
    const checkpoint = { ...emptyCheckpoint(), id: uuid6(0), channel_values: values, channel_versions: versions };
    const config = await saver.put(thread, checkpoint, metadata, versions);
    await saver.putWrites(
      config,
      list.map((text) => ["list", text]),
      "task",
    );
    for (const selected of [thread, config]) {
      const found = await new StatehouseSaver(opened).getTuple(selected);
      expect(found?.checkpoint.channel_values).toEqual(values);
      expect(found?.pendingWrites?.map(([, , text]) => text)).toEqual(list);
    }
  }
});

test("calls that share a commit keep their own outcomes", async () => {
  const { opened, cost } = metered();
  const [saver, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  const checkpoint = (step: number) => ({ ...emptyCheckpoint(), id: uuid6(step) });
  const begun = await saver.put(thread, checkpoint(0), metadata, {});
  const write = (task: string, value: string) => saver.putWrites(begun, [["log", value]], task);
  expect((await cost(() => Promise.all([write("a", "first"), write("a", "second"), write("b", "b")]))).requests).toBe(1);

  await other.put(begun, checkpoint(1), metadata, {});
  const outcomes = await Promise.allSettled([
    write("c", "c"),
    write("x".repeat(2000), "the key is too long"),
    saver.put(begun, checkpoint(2), metadata, {}),
  ]);
  const errors = outcomes.map((outcome) => (outcome.status === "rejected" ? outcome.reason.constructor : undefined));
  expect(errors).toEqual([undefined, LimitExceeded, ThreadTakenOver]);
  expect((await other.getTuple(begun))?.pendingWrites?.map(([, , value]) => value)).toEqual(["first", "b", "c"]);
});

test("all calls of a commit with an unknown outcome report it, and are not sent again under another id", async () => {
  const ids = new Set<string>();
  const lose = async (_: string, { body }: RequestInit): Promise<Response> => {
    ids.add(JSON.parse(String(body)).txnId);
    throw new Error("connection reset");
  };
  const saver = new StatehouseSaver({ fetch: lose, timeoutMs: 500 });
  const config = { configurable: { thread_id: "t", checkpoint_id: "1" } };
  await Promise.all(
    ["a", "b"].map((task) => expect(saver.putWrites(config, [["log", 1]], task)).rejects.toThrow(OutcomeUnknown)),
  );
  expect(ids.size).toBe(1);
});
