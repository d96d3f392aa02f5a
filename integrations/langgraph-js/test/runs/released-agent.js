// The agent of released-shop.js on LangChain. A release runs this file to record its runs.
import { BaseChatModel } from "@langchain/core/language_models/chat_models";
import { MemorySaver } from "@langchain/langgraph";
import { AIMessage, createAgent, tool } from "langchain";
import { StatehouseSaver } from "langgraph-checkpoint-statehouse";
import { resume, StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { z } from "zod";

export { Statehouse } from "statehouse-client";
export { Recording } from "statehouse-client/runs";
export const BINDING = "langchain-js";

const schema = z.object({ order: z.string(), amount: z.number().optional() });

/** Returns an agent whose functions return the answer or the kind of pause. */
export function build(shop, { reconcile, instructions = "Be kind.", inMemory = false } = {}) {
  const house = new StatehouseMiddleware(shop.db, "support", { guards: shop.guards(reconcile) });
  const agent = createAgent({
    model: new Scripted(shop),
    tools: Object.entries(shop.tools).map(([name, run]) => tool(run, { name, description: name, schema })),
    systemPrompt: instructions,
    middleware: [house],
    checkpointer: inMemory ? new MemorySaver() : new StatehouseSaver({ client: shop.db, namespace: `${BINDING}-threads` }),
  });
  const outcome = (state) => state.__interrupt__?.[0].value.kind ?? state.messages.at(-1).text;
  return {
    house,
    say: (session, text) =>
      agent.invoke({ messages: [["user", text]] }, { configurable: { thread_id: session } }).then(outcome),
    resume: (session) => resume(agent, session).then(outcome),
  };
}

class Scripted extends BaseChatModel {
  constructor(shop) {
    super({});
    this.shop = shop;
  }

  _llmType() {
    return "scripted";
  }

  bindTools() {
    return this;
  }

  _generate(messages) {
    const texts = (wanted) => messages.filter(({ type }) => type === wanted).map(({ text }) => text);
    const next = this.shop.plan(texts("human")[0], texts("tool"));
    const message = new AIMessage(next.id ? { content: "", tool_calls: [next] } : next);
    return Promise.resolve({ generations: [{ text: message.text, message }] });
  }
}
