/** The single-writer check stops a losing worker and never a lone one. */

import { Annotation, Command, interrupt, MemorySaver, Send, START, StateGraph } from "@langchain/langgraph";
import { type BaseCheckpointSaver, emptyCheckpoint, uuid6 } from "@langchain/langgraph-checkpoint";
import { Statehouse } from "statehouse-client";
import { expect, test, vi } from "vitest";
import { StatehouseSaver, StatehouseStore, ThreadTakenOver } from "../src/index.js";
import { collect } from "../src/saver/paging.js";
import { options } from "./common.js";

const thread = { configurable: { thread_id: "order" } };
const State = Annotation.Root({ log: Annotation<string[]>({ reducer: (all, more) => [...all, ...more], default: () => [] }) });
const step = (name: string) => () => ({ log: [name] });

test.each(["a node", "a subgraph"])("a worker that has lost the thread stops before it pays in %s", async (where) => {
  const opened = options();
  const [loser, winner] = [new StatehouseSaver(opened), new StatehouseSaver(opened)];
  const put = vi.spyOn(loser, "put");
  const pay = vi.fn(step("pay"));
  const untilRejected = async () => {
    const isRejected = (): boolean => put.mock.settledResults.some(({ type }) => type === "rejected");
    await vi.waitUntil(isRejected, { timeout: 60_000 });
    return {};
  };
  const checkAndPay = () => new StateGraph(State).addNode("check", untilRejected).addNode("pay", pay).addEdge("check", "pay");
  const overtake = async () => {
    await vi.waitUntil(() => put.mock.settledResults[1]?.type === "fulfilled", { timeout: 60_000 });
    const latest = await winner.getTuple(thread);
    await winner.put(latest?.config ?? {}, emptyCheckpoint(), { source: "loop", step: 9, parents: {} }, {});
    return {};
  };
  const builder =
    where === "a node"
      ? checkAndPay()
      : new StateGraph(State).addNode("check", checkAndPay().addEdge(START, "check").compile());
  const graph = (builder as ReturnType<typeof checkAndPay>)
    .addNode("plan", overtake)
    .addEdge(START, "plan")
    .addEdge("plan", "check")
    .compile({ checkpointer: loser });
  await expect(graph.invoke({ log: [] }, thread)).rejects.toThrow(ThreadTakenOver);
  expect(pay).not.toHaveBeenCalled();
});

test("a worker leaves the stream at an interrupt and resumes at once", async () => {
  const slow = async (url: string, init: RequestInit): Promise<Response> => {
    await new Promise((resolve) => setTimeout(resolve, url.endsWith("Commit") ? 50 : 0));
    return fetch(url, init);
  };
  const graph = new StateGraph(State)
    .addNode("model", step("May I pay?"))
    .addNode("ask", () => ({ log: [interrupt("Pay?") as string] }))
    .addEdge(START, "model")
    .addEdge("model", "ask")
    .compile({ checkpointer: new StatehouseSaver({ ...options(), fetch: slow }) });
  const stream = await graph.stream({ log: [] }, thread);
  while (!("__interrupt__" in (await stream.next()).value)) {
    // The stream is abandoned without being closed.
  }
  expect((await graph.invoke(new Command({ resume: "Yes" }), thread)).log).toEqual(["May I pay?", "Yes"]);
});

const helper = (act: () => { log: string[] }) =>
  new StateGraph(State)
    .addNode("plan", step("plan"))
    .addNode("act", act)
    .addEdge(START, "plan")
    .addEdge("plan", "act")
    .compile({ checkpointer: true });

test("a replay of the first turn of a stateful subgraph takes the new answer", async () => {
  const replay = async (checkpointer: BaseCheckpointSaver) => {
    const inner = helper(() => ({ log: [interrupt("Pay?") as string] }));
    const graph = new StateGraph(State)
      .addNode("help", () => inner.invoke({ log: [] }))
      .addEdge(START, "help")
      .compile({ checkpointer });
    await graph.invoke({ log: [] }, thread);
    await graph.invoke(new Command({ resume: "yes" }), thread);
    const before = (await collect(graph.getStateHistory(thread))).find(({ next }) => next[0] === "help");
    await graph.invoke(null, before?.config);
    return (await graph.invoke(new Command({ resume: "no" }), thread)).log;
  };
  expect(await replay(new StatehouseSaver(options()))).toEqual(await replay(new MemorySaver()));
});

test("parallel calls of a stateful subgraph do not reject each other", async () => {
  const graph = new StateGraph(State)
    .addNode("help", helper(step("act")))
    .addConditionalEdges(START, () => [1, 2, 3].map(() => new Send("help", { log: [] })))
    .compile({ checkpointer: new StatehouseSaver(options()) });
  const { log } = await graph.invoke({ log: [] }, thread);
  expect(log.filter((one) => one === "act").length).toBeGreaterThanOrEqual(3);
});

test.each([[[0, 1, 2, 3]], [[3, 2, 1, 0]], [[3, 0, 1, 2]]])("a forked thread is imported in the order %j", async (order) => {
  const saver = new StatehouseSaver(options());
  const ids = [0, 1, 2, 3].map((number) => uuid6(number)).sort();
  const parents = [undefined, ids[0], ids[1], ids[0]];
  for (const at of order) {
    const parent = { configurable: { ...thread.configurable, checkpoint_id: parents[at] } };
    await saver.put(parent, { ...emptyCheckpoint(), id: ids[at] as string }, { source: "loop", step: at, parents: {} }, {});
  }
  expect((await saver.get(thread))?.id).toBe(ids[3]);
});

test("a saver and a store use an existing client and a timeline", async () => {
  const { namespace = "", ...connection } = options();
  const client = new Statehouse(connection);
  const open = (timeline: string) => {
    const given = { client, namespace, timeline, fetch: () => expect.unreachable("a second client was created") };
    return new StateGraph(State)
      .addNode("note", async ({ log }, { store }) => {
        await store?.put(["notes"], `${log.length}`, {});
        return { log: [timeline] };
      })
      .addEdge(START, "note")
      .compile({ checkpointer: new StatehouseSaver(given), store: new StatehouseStore(given) });
  };
  await open("main").invoke({ log: [] }, thread);
  await client.with({ namespace }).timelines.create("trial");
  expect((await open("trial").invoke({ log: [] }, thread)).log).toEqual(["main", "trial"]);
  expect((await open("main").getState(thread)).values.log).toEqual(["main"]);
  expect(await open("trial").store?.search(["notes"])).toHaveLength(2);
  expect(await open("main").store?.search(["notes"])).toHaveLength(1);
});
