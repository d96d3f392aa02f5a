// The shared support agent, built with `createAgent` or as a plain graph.
import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { Command, MemorySaver, MessagesAnnotation, START, StateGraph } from "@langchain/langgraph";
import { toolsCondition } from "@langchain/langgraph/prebuilt";
import { AIMessage, createAgent, tool } from "langchain";
import { StatehouseSaver } from "langgraph-checkpoint-statehouse";
import { resume, StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { z } from "zod";

const schema = z.object({ order: z.string(), amount: z.number().default(0) });

export class Scripted extends BaseChatModel {
  constructor(plan) {
    super({});
    this.plan = plan;
  }

  _llmType() {
    return "scripted";
  }

  bindTools() {
    return this;
  }

  async _generate(messages) {
    const results = messages.filter(({ type }) => type === "tool").map(({ text }) => text);
    const next = await this.plan(messages.find(({ type }) => type === "human").text, results);
    const usage = { input_tokens: 100, output_tokens: 10, total_tokens: 110 };
    const message = new AIMessage({ content: next.id ? "" : next, tool_calls: next.id ? [next] : [], usage_metadata: usage });
    return { generations: [{ text: message.text, message }] };
  }
}

function plainGraph(house, llm, tools, instructions, options) {
  const model = house.model(llm, tools);
  return new StateGraph(MessagesAnnotation)
    .addNode("model", async ({ messages }) => ({ messages: [await model.invoke([["system", instructions], ...messages])] }))
    .addNode("tools", house.toolNode(tools))
    .addEdge(START, "model")
    .addConditionalEdges("model", toolsCondition)
    .addEdge("tools", "model")
    .compile(options);
}

export function build({ db, options, instructions, plan, tools: given, isRerun, isPlain, store, later = [] }) {
  const house = new StatehouseMiddleware(db, "support", options);
  const tools = Object.entries(given).map(([name, { description, run }]) => tool(run, { name, description, schema }));
  const checkpointer = isRerun ? new MemorySaver() : new StatehouseSaver({ client: db, namespace: threadsOf(db) });
  const model = new Scripted(plan);
  const agent = isPlain
    ? plainGraph(house, model, tools, instructions, { checkpointer, store })
    : createAgent({ model, tools, systemPrompt: instructions, middleware: [house, ...later], checkpointer, store });
  const outcome = (state) => state.__interrupt__?.[0].value ?? state.messages.at(-1).text;
  const invoke = (input, thread_id) => agent.invoke(input, { configurable: { thread_id }, durability: "sync" }).then(outcome);
  return {
    house,
    checkpointer,
    ask: (session, text) => invoke({ messages: [["user", text]] }, session),
    forge: (session) => invoke(new Command({ resume: "approve" }), session),
    resume: (session) => resume(agent, session).then(outcome),
  };
}

/** Tests share a node and their session ids, so each needs its own namespace for threads. */
export const threadsOf = (db) => `threads-${db.calls.options.namespace}`;
