// Compares one conversation turn (load the thread, then model, tool and model) with LangGraph's PostgreSQL saver.
// Usage: npm run bench -- [MESSAGES...]
// Environment: STATEHOUSE_HTTP_URL, POSTGRES_URL, ROUNDS (7) and PRIMING (seconds of warm-up, 60).
// The last line of the output is JSON. Each ratio is the median of the ratios of alternating rounds.
import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { AIMessage, HumanMessage, ToolMessage } from "@langchain/core/messages";
import { MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { PostgresSaver } from "@langchain/langgraph-checkpoint-postgres";
import { StatehouseSaver } from "../dist/index.js";

const TURNS = 5;
const MESSAGES_PER_TURN = 4;
const { POSTGRES_URL, ROUNDS = "7", PRIMING = "60" } = process.env;
const lengths = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [0, 100, 1000];

for (const name of ["LANGSMITH_TRACING", "LANGSMITH_TRACING_V2", "LANGCHAIN_TRACING", "LANGCHAIN_TRACING_V2"]) {
  delete process.env[name];
}

/** Returns random text, which PostgreSQL cannot shrink by compression. */
const words = (length = 1000) =>
  randomBytes(length)
    .toString("base64")
    .slice(0, length)
    .replace(/[\d+/]/g, " ");

function median(numbers) {
  const sorted = numbers.toSorted((one, other) => one - other);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

const agent = (checkpointer) =>
  new StateGraph(MessagesAnnotation)
    .addSequence({
      plan: () => ({
        messages: [new AIMessage({ content: "", tool_calls: [{ name: "look", args: { q: words(40) }, id: randomUUID() }] })],
      }),
      tool: ({ messages }) => ({ messages: [new ToolMessage(words(), messages.at(-1).tool_calls[0].id)] }),
      answer: () => ({ messages: [new AIMessage(words())] }),
    })
    .addEdge(START, "plan")
    .compile({ checkpointer });

/** Returns the median wall and CPU milliseconds of a turn, on a new thread with this many messages. */
async function measure(graph, length) {
  const config = { configurable: { thread_id: randomUUID() } };
  const earlier = Array.from({ length }, (_, number) => new (number % 2 ? HumanMessage : AIMessage)(words()));
  let state = await graph.invoke({ messages: [...earlier, new HumanMessage("hi")] }, config);
  const [walls, cpus] = [[], []];
  for (let turn = 0; turn < TURNS; turn++) {
    const [began, before] = [performance.now(), process.cpuUsage()];
    state = await graph.invoke({ messages: [new HumanMessage(words(200))] }, config);
    const { user, system } = process.cpuUsage(before);
    walls.push(performance.now() - began);
    cpus.push((user + system) / 1000);
  }
  assert.equal(state.messages.length, length + MESSAGES_PER_TURN * (TURNS + 1));
  return { wall: median(walls), cpu: median(cpus) };
}

async function compare(graphs, messages) {
  const rounds = [];
  for (let number = 0; number < Number(ROUNDS); number++) {
    const round = {};
    for (const name of number % 2 ? ["statehouse", "postgres"] : ["postgres", "statehouse"]) {
      round[name] = await measure(graphs[name], messages);
    }
    rounds.push(round);
  }
  const of = (figure) => Number(median(rounds.map(figure)).toFixed(2));
  return {
    messages,
    statehouse_ms: of(({ statehouse }) => statehouse.wall),
    postgres_ms: of(({ postgres }) => postgres.wall),
    ratio: of(({ statehouse, postgres }) => statehouse.wall / postgres.wall),
    statehouse_cpu_ms: of(({ statehouse }) => statehouse.cpu),
    postgres_cpu_ms: of(({ postgres }) => postgres.cpu),
  };
}

assert(POSTGRES_URL, "set POSTGRES_URL, such as postgresql://localhost/postgres");
const postgres = PostgresSaver.fromConnString(POSTGRES_URL, { schema: "turns_js" });
await postgres.setup();
const statehouse = new StatehouseSaver({ namespace: `turns-js-${Date.now()}`, timeoutMs: 60_000 });
const graphs = { statehouse: agent(statehouse), postgres: agent(postgres) };

// Both savers are warmed, because Node compiles their code only after many calls.
for (const end = performance.now() + 1000 * Number(PRIMING); performance.now() < end;) {
  await measure(graphs.statehouse, 10);
  await measure(graphs.postgres, 10);
}
const results = [];
for (const length of lengths) {
  results.push(await compare(graphs, length));
}
await postgres.end();
console.table(results);
console.log(JSON.stringify(results));
