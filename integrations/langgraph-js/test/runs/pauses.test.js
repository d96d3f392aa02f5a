// A pause is final for its node, and no answer outlasts it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { RunnableLambda } from "@langchain/core/runnables";
import { Annotation, Command, entrypoint, interrupt, MemorySaver, START, StateGraph, task } from "@langchain/langgraph";
import { StatehouseSaver } from "langgraph-checkpoint-statehouse";
import { House, isPause } from "langgraph-checkpoint-statehouse/house";
import { testHouses } from "statehouse-client/testing";
import { decide } from "../../../testing/runs/house.js";
import { serveOne } from "../../../testing/runs/script.js";

const thread = { configurable: { thread_id: "s" } };
const State = Annotation.Root({ order: Annotation(), result: Annotation() });
const single = (node) => new StateGraph(State).addNode("work", node).addEdge(START, "work");
const saved = () => ({ checkpointer: new MemorySaver() });

async function setUp(t) {
  const [db, house, effects] = [await testHouses(t), new House("shop"), []];
  const guard = (name, approval) => house.guard({ name, key: "order", approval }, () => effects.push(name) && name);
  return { db, house, effects, pay: guard("pay", true), credit: guard("credit", false) };
}

const catching = (pay) => async (state) => ({ result: await pay(state).catch(() => "failed") });
const fallingBack = (credit) => async (state) => (state.result === "pay" ? {} : { result: await credit({ order: "A" }) });
const withFallback = (node, credit, options) =>
  new StateGraph(State)
    .addNode("work", node, options)
    .addNode("fallback", fallingBack(credit))
    .addEdge(START, "work")
    .addEdge("work", "fallback");

const CATCHERS = {
  "a node": (pay, credit) => withFallback(catching(pay), credit).compile(saved()),
  allSettled: (pay, credit) =>
    withFallback(async (state) => ({ result: (await Promise.allSettled([pay(state)]))[0].value }), credit).compile(saved()),
  "a runnable's fallback": (pay, credit) => {
    const node = RunnableLambda.from(async (state) => ({ result: await pay(state) }));
    return withFallback(node.withFallbacks([RunnableLambda.from(() => ({ result: "failed" }))]), credit).compile(saved());
  },
  "a node that throws to its error handler": (pay, credit) => {
    const node = async (state) => ({ result: await pay(state).catch(() => Promise.reject(new Error("declined"))) });
    return withFallback(node, credit, { errorHandler: fallingBack(credit) }).compile(saved());
  },
  "a runnable that throws to its error handler": (pay, credit) => {
    const node = async (state) => ({ result: await pay(state).catch(() => Promise.reject(new Error("declined"))) });
    return withFallback(RunnableLambda.from(node), credit, { errorHandler: fallingBack(credit) }).compile(saved());
  },
  "a subgraph's node": (pay, credit) => single(withFallback(catching(pay), credit).compile()).compile(saved()),
  ...Object.fromEntries(
    [undefined, true].map((checkpointer) => [
      `the caller of a subgraph (checkpointer: ${checkpointer})`,
      (pay, credit) => {
        const inner = single(async (state) => ({ result: await pay(state) })).compile({ checkpointer });
        return withFallback((state) => inner.invoke(state).catch(() => ({ result: "failed" })), credit).compile(saved());
      },
    ]),
  ),
  "a task": (pay, credit) => {
    const [work, fallback] = [task("work", catching(pay)), task("fallback", fallingBack(credit))];
    return entrypoint({ name: "flow", ...saved() }, async (state) => {
      const done = await work(state).catch(() => ({ result: "failed" }));
      return { ...done, ...(await fallback(done)) };
    });
  },
};

for (const [name, build] of Object.entries(CATCHERS)) {
  test(`a caught pause interrupts its node, which pays after the approval: ${name}`, async (t) => {
    const { db, house, effects, pay, credit } = await setUp(t);
    const state = await house.attach(build(pay, credit)).invoke({ order: "A" }, thread);
    assert.deepEqual([isPause(state.__interrupt__[0]), state.result, effects], [true, undefined, []]);
    await decide(db);
    assert.deepEqual([(await serveOne(house)).result, effects], ["pay", ["pay"]]);
  });
}

for (const isAttached of [false, true]) {
  test(`no node follows a caught pause in the graph of an entry function (attached: ${isAttached})`, async (t) => {
    const { db, house, effects, pay } = await setUp(t);
    const builder = single(catching(pay)).addNode("mail", ({ result }) => void effects.push(`mail ${result}`));
    const graph = builder.addEdge("work", "mail").compile(saved());
    const invoked = isAttached ? house.attach(graph) : graph;
    const settle = house.entry("settle", async () => (await invoked.invoke({ order: "A" }, thread)).result);
    await assert.rejects(settle.withOptions({ sessionId: "s" })(), isPause);
    assert.deepEqual(effects, []);
    await decide(db);
    assert.deepEqual([await serveOne(house), effects], ["pay", ["pay", "mail pay"]]);
  });
}

test("the pause of a call that nobody awaits interrupts its node, which pays after the approval", async (t) => {
  const { db, house, effects, pay } = await setUp(t);
  const builder = single((state) => void pay(state)).addNode("mail", () => void effects.push("mail"));
  const graph = house.attach(builder.addEdge("work", "mail").compile(saved()));
  assert.deepEqual([isPause((await graph.invoke({ order: "A" }, thread)).__interrupt__?.[0]), effects], [true, []]);
  await decide(db);
  await serveOne(house);
  assert.deepEqual([effects, (await house.runs("s"))[0].status], [["pay", "mail"], "completed"]);
});

test("serve delivers the result only after an approved call that nobody awaits", async (t) => {
  const { db, house, effects } = await setUp(t);
  const wire = house.guard({ name: "wire", key: "order", approval: true }, async () => {
    await sleep(1000); // outlasts the graph
    effects.push("wire");
  });
  await house.attach(single((state) => void wire(state)).compile(saved())).invoke({ order: "A" }, thread);
  await decide(db);
  await house.serve({ once: true, onResult: () => effects.push("result") });
  assert.deepEqual([effects, (await house.runs("s"))[0].status], [["wire", "result"], "completed"]);
});

test("a call that the last node does not await is executed, and may outlast the run", async (t) => {
  const [{ house }, answer, calls] = [await setUp(t), Promise.withResolvers(), []];
  const wire = house.guard({ name: "wire", key: "order" }, () => answer.promise);
  await house.attach(single((state) => void calls.push(wire(state))).compile(saved())).invoke({ order: "A" }, thread);
  answer.resolve("sent");
  assert.deepEqual([await calls[0], (await house.runs("s"))[0].status], ["sent", "completed"]);
});

for (const hasSaver of [false, true]) {
  test(`a graph returns no result if a call has paused after its node ended (checkpointer: ${hasSaver})`, async (t) => {
    const [{ house }, answer, calls] = [await setUp(t), Promise.withResolvers(), []];
    const wire = house.guard({ name: "wire", key: "order" }, () =>
      answer.promise.then(() => Promise.reject(new Error("down"))),
    );
    const builder = single((state) => void calls.push(wire(state))).addNode("finish", async () => {
      answer.resolve();
      await Promise.allSettled(calls);
    });
    const graph = house.attach(builder.addEdge("work", "finish").compile(hasSaver ? saved() : {}));
    await assert.rejects(graph.invoke({ order: "A" }, thread), /unknown outcome/);
    assert.equal((await house.runs("s"))[0].status, "paused");
  });
}

test("the sibling of a node that has caught a pause finishes, and does not run again", async (t) => {
  const { db, house, effects, pay, credit } = await setUp(t);
  let isCaught = false;
  const work = async (state) => {
    const update = await catching(pay)(state);
    isCaught = true;
    return update;
  };
  const sibling = async (state) => {
    while (!isCaught) {
      await sleep(10);
    }
    effects.push(`after ${await credit(state)}`);
  };
  const graph = house.attach(single(work).addNode("sibling", sibling).addEdge(START, "sibling").compile(saved()));
  await graph.invoke({ order: "A" }, thread);
  await decide(db);
  assert.deepEqual([(await serveOne(house)).result, effects], ["pay", ["credit", "after credit", "pay"]]);
});

for (const variant of ["once", "twice", "in a subgraph", "with StatehouseSaver"]) {
  test(`the answer before a pause does not answer the question after it: ${variant}`, async (t) => {
    const { db, house, effects, pay } = await setUp(t);
    const builder = single(async (state) => ({ result: [interrupt("Sure?"), await pay(state), interrupt("Close?")] }));
    const options =
      variant === "with StatehouseSaver"
        ? { checkpointer: new StatehouseSaver({ client: db, namespace: `${db.erasures.namespace}-threads` }) }
        : saved();
    const graph = house.attach((variant === "in a subgraph" ? single(builder.compile()) : builder).compile(options));
    const answer = (resume) => graph.invoke(new Command({ resume }), thread);
    await graph.invoke({ order: "A" }, thread);
    await answer("yes");
    await (variant === "twice" && answer("yes"));
    await decide(db);
    await serveOne(house);
    assert.equal((await graph.invoke(null, thread)).__interrupt__?.[0].value, "Close?");
    assert.deepEqual([(await answer("no")).result, effects], [["yes", "pay", "no"], ["pay"]]);
  });
}

test("an answer outlasts the failure of its node", async (t) => {
  const { house } = await setUp(t);
  const failures = [new Error("down")];
  const work = () => {
    const result = interrupt("Sure?");
    return failures.length > 0 ? Promise.reject(failures.pop()) : { result };
  };
  const graph = house.attach(single(work).compile(saved()));
  await graph.invoke({ order: "A" }, thread);
  await assert.rejects(graph.invoke(new Command({ resume: "yes" }), thread), /down/);
  assert.equal((await graph.invoke(null, thread)).result, "yes");
});

const shared = new House("shared");
const refund = shared.guard({ name: "refund", key: "order", approval: true }, () => "refunded");
const build = (label) => shared.attach(single(async (state) => ({ result: [label, await refund(state)] })).compile(saved()));
const atImport = build("import");

for (const label of ["first", "second", "import"]) {
  test(`a test can attach its own graph under a name that is taken, until it ends: ${label}`, async (t) => {
    const db = await testHouses(t);
    await (label === "import" ? atImport : build(label)).invoke({ order: "A" }, thread);
    await decide(db);
    assert.deepEqual((await serveOne(shared)).result, [label, "refunded"]);
    if (label !== "import") {
      assert.throws(() => build("again"), /already has an entry point/);
    }
  });
}
