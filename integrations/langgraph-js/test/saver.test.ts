/** Cases that LangGraph's conformance kit lacks: two writers, deleted threads, forks, and whole graphs. */

import { Annotation, START, StateGraph } from "@langchain/langgraph";
import { type CheckpointTuple, emptyCheckpoint, type PendingWrite, uuid6 } from "@langchain/langgraph-checkpoint";
import { LimitExceeded, type Statehouse } from "statehouse-client";
import { expect, test, vi } from "vitest";
import { StatehouseSaver, StatehouseStore, ThreadDeleted, ThreadTakenOver } from "../src/index.js";
import { options } from "./common.js";

const thread = { configurable: { thread_id: "@t/1" } };
const metadata = { source: "loop", step: 1, parents: {} } as const;

const State = Annotation.Root({
  log: Annotation<string[]>({ reducer: (all, more) => [...all, ...more], default: () => [] }),
});

const graphOn = (checkpointer: StatehouseSaver) =>
  new StateGraph(State)
    .addNode("first", ({ log }) => ({ log: [`first after ${log.length}`] }))
    .addNode("second", ({ log }) => ({ log: [`second after ${log.length}`] }))
    .addEdge(START, "first")
    .addEdge("first", "second")
    .compile({ checkpointer });

test("the second of two runs to store a step is rejected", async () => {
  const opened = options();
  const [one, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  const begun = await one.put(thread, { ...emptyCheckpoint(), id: uuid6(0) }, metadata, {});
  await other.getTuple(thread);
  const won = await other.put(begun, { ...emptyCheckpoint(), id: uuid6(1) }, metadata, {});
  const late = one.put(begun, { ...emptyCheckpoint(), id: uuid6(2) }, metadata, {});
  await expect(late).rejects.toThrow(ThreadTakenOver);
  expect((await one.getTuple(thread))?.config).toEqual(won);
});

test("an overtaken run is rejected even if its checkpoint has been read again", async () => {
  const opened = options();
  const [saver, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  const graph = new StateGraph(State)
    .addNode("first", () => ({ log: ["first"] }))
    .addNode("second", async () => {
      const { config } = (await other.getTuple(thread)) as CheckpointTuple;
      await other.put(config, { ...emptyCheckpoint(), id: uuid6(0) }, metadata, {});
      await saver.getTuple(config);
      return { log: ["second"] };
    })
    .addEdge(START, "first")
    .addEdge("first", "second")
    .compile({ checkpointer: saver });
  // The first step is stored before the second begins.
  const run = graph.invoke({ log: ["begin"] }, { ...thread, durability: "sync" });
  await expect(run).rejects.toThrow(ThreadTakenOver);
});

test("reading delta history does not count as reading the thread", async () => {
  const opened = options();
  const [one, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  const begun = await one.put(thread, { ...emptyCheckpoint(), id: uuid6(0) }, metadata, {});
  const run = { ...begun, metadata: {} };
  await one.getTuple(run);
  await other.put(begun, { ...emptyCheckpoint(), id: uuid6(1) }, metadata, {});
  expect(await one.getDeltaChannelHistory({ config: run, channels: ["log"] })).toEqual({ log: { writes: [] } });
  await expect(one.put(run, { ...emptyCheckpoint(), id: uuid6(2) }, metadata, {})).rejects.toThrow(ThreadTakenOver);
});

test.each([true, false])("runs that started before a deletion cannot write; singleWriter: %s", async (singleWriter) => {
  const opened = { ...options(), singleWriter };
  const [saver, other] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  const store = (by: StatehouseSaver, after: object) => by.put(after, { ...emptyCheckpoint(), id: uuid6(0) }, metadata, {});
  // One run has stored a checkpoint, and one has only begun.
  expect(await other.getTuple(thread)).toBeUndefined();
  const begun = await store(saver, thread);
  await saver.deleteThread("@t/1");
  expect(await saver.getTuple(thread)).toBeUndefined();
  const isRefused = async (): Promise<void> => {
    await expect(store(saver, begun)).rejects.toThrow(ThreadDeleted);
    await expect(saver.putWrites(begun, [["log", "late"]], "task")).rejects.toThrow(ThreadDeleted);
    await expect(store(other, thread)).rejects.toThrow(ThreadDeleted);
  };
  await isRefused();
  const anew = await store(saver, thread);
  await isRefused();
  expect((await saver.getTuple(thread))?.config).toEqual(anew);
});

test("a thread that takes several commits to delete can be restarted meanwhile", async () => {
  const saver = new StatehouseSaver(options());
  await graphOn(saver).invoke({ log: ["old"] }, thread);
  const { db } = saver as unknown as { db: Statehouse };
  const keys = db.keys.bind(db);
  vi.spyOn(db, "commit").mockRejectedValueOnce(new LimitExceeded("more keys than one commit deletes", "LIMIT_EXCEEDED"));
  vi.spyOn(db, "keys").mockImplementationOnce(async function* (...asked) {
    await graphOn(saver).invoke({ log: ["new"] }, thread);
    yield* keys(...asked);
  });
  await saver.deleteThread("@t/1");
  expect((await graphOn(saver).getState(thread)).values.log?.[0]).toBe("new");
});

test("a task can make many or large writes", async () => {
  const saver = new StatehouseSaver(options());
  const begun = await saver.put(thread, { ...emptyCheckpoint(), id: uuid6(0) }, metadata, {});
  const written: { [task: string]: PendingWrite[] } = {
    many: Array.from({ length: 1001 }, (_, number) => ["log", number]),
    large: Array.from({ length: 25 }, (_, number) => ["log", `${number + 10}`.repeat(100_000)]),
  };
  for (const [task, writes] of Object.entries(written)) {
    await saver.putWrites(begun, writes, task);
    await saver.putWrites(begun, writes.slice(0, 2), task);
    const found = (await saver.getTuple(begun))?.pendingWrites?.filter(([by]) => by === task);
    expect(found).toEqual(writes.map(([channel, value]) => [task, channel, value]));
  }
});

test("a replayed subgraph continues from the checkpoint that it lists", async () => {
  const saver = new StatehouseSaver(options());
  const store = (after: object, number: number) => saver.put(after, { ...emptyCheckpoint(), id: uuid6(number) }, metadata, {});
  const first = await store(thread, 0);
  const second = await store(first, 1);
  const { value: found } = await saver.list(thread, { before: second, limit: 1 }).next();
  expect(found?.config).toEqual(first);
  const replayed = await store(found?.config, 2);
  expect((await saver.getTuple(thread))?.config).toEqual(replayed);
});

test("a checkpoint is copied in the process that wrote its thread", async () => {
  const graph = graphOn(new StatehouseSaver(options()));
  const { log } = await graph.invoke({ log: ["begin"] }, thread);
  const copy = await graph.updateState(thread, null, "__copy__");
  const { config, values } = await graph.getState(thread);
  expect([config, values.log]).toEqual([copy, log]);
});

test("a text that was cut through an emoji is kept", async () => {
  const saver = new StatehouseSaver(options());
  const values = { channel_values: { text: "\u{1f642}".slice(0, 1) }, channel_versions: { text: 1 } };
  await saver.put(thread, { ...emptyCheckpoint(), ...values, id: uuid6(0) }, metadata, { text: 1 });
  expect((await saver.getTuple(thread))?.checkpoint.channel_values).toEqual(values.channel_values);
});

test("a thread may be named by a number", async () => {
  const saver = new StatehouseSaver(options());
  const numbered = { configurable: { thread_id: 42 } };
  const begun = await saver.put(numbered, { ...emptyCheckpoint(), id: uuid6(0) }, metadata, {});
  expect((await saver.list(numbered).next()).value?.config).toEqual(begun);
});

test("an undefined namespace selects the default", async () => {
  const asked: string[] = [];
  const answer = async (_: string, { body }: RequestInit): Promise<Response> => {
    const request = JSON.parse(String(body));
    asked.push((request.gets?.[0] ?? request).namespace);
    const absent = { exists: false, version: "0", commitTs: "0", wallTimeMs: "0", readTs: "0" };
    return Response.json({ ...absent, gets: [absent], scans: [] });
  };
  await new StatehouseSaver({ namespace: undefined, fetch: answer }).getTuple(thread);
  await new StatehouseStore({ namespace: undefined, fetch: answer }).get(["a"], "k");
  expect(asked).toEqual(["langgraph-js", "langgraph-js-store"]);
});

test("a graph resumes in another process, and a fork leaves its origin unchanged", async () => {
  const opened = options();
  await graphOn(new StatehouseSaver(opened)).invoke({ log: ["begin"] }, thread);
  const graph = graphOn(new StatehouseSaver(opened));
  const { log } = await graph.invoke({ log: ["again"] }, thread);
  expect(log).toEqual(["begin", "first after 1", "second after 2", "again", "first after 4", "second after 5"]);

  const history = [];
  for await (const state of graph.getStateHistory(thread)) {
    history.push(state);
  }
  const middle = history.find((state) => state.values.log?.length === 2);
  expect(middle?.next).toEqual(["second"]);
  const fork = await graph.updateState(middle?.config ?? {}, { log: ["forked"] }, "first");
  expect((await graph.invoke(null, fork)).log).toEqual(["begin", "first after 1", "forked", "second after 3"]);
  expect((await graph.getState(history[0]?.config ?? {})).values.log).toEqual(log);
});
