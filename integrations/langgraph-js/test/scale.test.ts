/** Large steps are stored, and reads and writes cost only what they need. */

import { AIMessage } from "@langchain/core/messages";
import type { RunnableConfig } from "@langchain/core/runnables";
import { Annotation, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { BaseCheckpointSaver, emptyCheckpoint, MemorySaver } from "@langchain/langgraph-checkpoint";
import { Statehouse } from "statehouse-client";
import { expect, test } from "vitest";
import { Codec } from "../src/common/codec.js";
import { StatehouseSaver } from "../src/index.js";
import { dumpChannel, type Segment } from "../src/saver/lists.js";
import { collect } from "../src/saver/paging.js";
import { metered, options } from "./common.js";

const thread = { configurable: { thread_id: "t", checkpoint_ns: "" } };
const metadata = { source: "loop", step: 1, parents: {} } as const;

const chat = (checkpointer: StatehouseSaver, text = "Yes.") =>
  new StateGraph(MessagesAnnotation)
    .addNode("answer", () => ({ messages: [new AIMessage(text)] }))
    .addEdge(START, "answer")
    .compile({ checkpointer });

test("one step writes 24 channels of 200 kB", async () => {
  const each = <T>(value: () => T) => Object.fromEntries(Array.from({ length: 24 }, (_, n) => [`part${n}`, value()]));
  const values = each(() => "x".repeat(200_000));
  const graph = new StateGraph(Annotation.Root(each(() => Annotation<string>())))
    .addNode("load", () => values)
    .addEdge(START, "load")
    .compile({ checkpointer: new StatehouseSaver(options()) });
  await graph.invoke({ part0: "" }, thread);
  expect((await graph.getState(thread)).values).toEqual(values);
});

test("a turn does not store the earlier messages again, also in a new process", async () => {
  const { opened, cost } = metered();
  const text = "x".repeat(20_000);
  const sent: number[] = [];
  for (let turn = 0; turn < 20; turn++) {
    sent.push((await cost(() => chat(new StatehouseSaver(opened), text).invoke({ messages: [`${turn}`] }, thread))).sent);
  }
  // A few turns also merge segments.
  expect(sent.toSorted((one, other) => one - other)[15]).toBeLessThan(4 * text.length);
  const { messages } = (await chat(new StatehouseSaver(opened)).getState(thread)).values;
  expect(messages.map((one: AIMessage) => one.content)).toEqual(sent.flatMap((_, turn) => [`${turn}`, text]));
});

test("a list that grows 600 times keeps few segments and stores each item at most three times", async () => {
  const items: string[] = [];
  let segments: readonly Segment[] | undefined;
  let stored = 0;
  const codec = new Codec(new MemorySaver().serde);
  while (items.push(`${items.length}`.padEnd(100)) <= 600) {
    const { value, added } = await dumpChannel(codec, items, segments ?? [], new Map());
    segments = value.segments;
    stored += [...added.values()].flatMap(({ json }) => json).length;
  }
  expect(segments?.length).toBeLessThan(32);
  expect(stored).toBeLessThan(3 * 600);
});

test("a page of history and the history of a delta channel take few reads", async () => {
  const { opened, cost } = metered();
  const saver = new StatehouseSaver(opened);
  const configs: RunnableConfig[] = [];
  for (let step = 0; step < 220; step++) {
    const seed = step === 3 ? { channel_values: { log: ["seed"] }, channel_versions: { log: 1 } } : { channel_versions: {} };
    configs.push(await saver.put(configs.at(-1) ?? thread, { ...emptyCheckpoint(), ...seed }, metadata, seed.channel_versions));
    if (step % 10 < 4) {
      await saver.putWrites(configs.at(-1) ?? {}, [["log", step]], "task");
    }
  }
  const page = (before: object | undefined) => collect(saver.list(thread, { limit: 3, ...(before && { before }) }));
  expect((await page(configs[100])).map(({ config }) => config)).toEqual(configs.slice(97, 100).reverse());
  for (const before of [undefined, configs[100]]) {
    expect((await cost(() => page(before))).received).toBeLessThan(6000);
  }
  const request = { config: thread, channels: ["log", "other"] };
  const expected = await BaseCheckpointSaver.prototype.getDeltaChannelHistory.call(saver, request);
  expect(expected.log?.seed).toEqual(["seed"]);
  const { requests } = await cost(async () => expect(await saver.getDeltaChannelHistory(request)).toEqual(expected));
  expect(requests).toBeLessThan(10);
});

test("listing one user's threads or the newest ones does not read the others", async () => {
  const { opened, cost } = metered();
  const saver = new StatehouseSaver({ ...opened, metadataFields: ["user_id"] });
  const run = (thread_id: string, user_id: string) =>
    chat(saver).invoke({ messages: ["Hello"] }, { configurable: { thread_id }, metadata: { user_id } });
  const threads = async (listing: object) => [
    ...new Set((await collect(saver.list({}, listing))).map(({ config }) => config.configurable?.thread_id)),
  ];
  const listings = [{ filter: { user_id: "ada" } }, { limit: 6 }];
  const requests = async () => (await cost(() => Promise.all(listings.map(threads)))).requests;
  await run("m", "ada");
  await run("a", "ada");
  const few = await requests();
  for (let number = 0; number < 20; number++) {
    await run(`other${number}`, "bob");
  }
  expect(await requests()).toBe(few);
  expect(await Promise.all(listings.map(threads))).toEqual([
    ["a", "m"],
    ["other19", "other18"],
  ]);
});

test("deleting a thread removes its index entries", async () => {
  const opened = options();
  const saver = new StatehouseSaver({ ...opened, metadataFields: ["user_id"] });
  await chat(saver).invoke({ messages: ["Hello"] }, { configurable: { thread_id: 7, user_id: "ada" } });
  const keys = () => collect(new Statehouse(opened).keys("%index"));
  expect(await keys()).toHaveLength(5);
  await saver.deleteThread(7 as never);
  expect(await keys()).toEqual(["ready"]);
});
