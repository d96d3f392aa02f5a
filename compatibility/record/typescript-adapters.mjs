// Writes data through the TypeScript adapters of a release, each into a namespace of its name.
// The release-fixture.test.ts of each adapter reads and continues it. Usage: typescript-adapters.mjs RELEASE_ROOT HTTP_ADDRESS
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [root, addresses] = process.argv.slice(2);
const load = (path) => import(pathToFileURL(join(root, "integrations", path)).href);

async function langgraph() {
  const { Annotation, START, StateGraph } = await load("langgraph-js/node_modules/@langchain/langgraph/dist/index.js");
  const { StatehouseSaver, StatehouseStore } = await load("langgraph-js/dist/index.js");
  const options = { addresses, namespace: "langgraph-js" };
  const State = Annotation.Root({ messages: Annotation({ reducer: (all, more) => [...all, ...more], default: () => [] }) });
  const graph = new StateGraph(State)
    .addNode("find", () => ({ messages: ["seat 7A is free"] }))
    .addNode("book", () => ({ messages: ["booked"] }))
    .addEdge(START, "find")
    .addEdge("find", "book")
    .compile({ checkpointer: new StatehouseSaver(options), interruptBefore: ["book"] });
  await graph.invoke({ messages: ["a seat for Zoë"] }, { configurable: { thread_id: "trip/1" } });
  const store = new StatehouseStore(options);
  await store.put(["users", "zoë"], "taste", { food: "soup", stars: 5 });
  await store.put(["users", "bob"], "a/b", { food: "tea", stars: 2 });
}

async function openaiAgents() {
  const { StatehouseSession } = await load("openai-agents-js/dist/index.js");
  const session = new StatehouseSession({ sessionId: "user/7", addresses, namespace: "openai-agents-js" });
  await session.addItems([
    { role: "user", content: "a seat for Zoë" },
    { role: "user", content: "retracted" },
  ]);
  await session.popItem();
}

async function openclaw() {
  const { register } = await load("openclaw/dist/plugin.js");
  const hooks = {};
  let engine;
  const api = {
    pluginConfig: { addresses },
    registerContextEngine: (_, create) => {
      engine = create();
    },
    on: (name, hook) => {
      hooks[name] = hook;
    },
  };
  register(api, {});
  await engine.commitTurn({ sessionId: "s1", advancementKey: "turn/1", messages: [{ role: "user", content: "pay the rent" }] });
  await hooks.before_tool_call({ toolName: "pay", params: { bill: 7 }, toolCallId: "1" }, { sessionId: "s1" });
}

await langgraph();
await openaiAgents();
await openclaw();
