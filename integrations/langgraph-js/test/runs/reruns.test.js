import { MemorySaver } from "@langchain/langgraph";
import { ChatOpenAI } from "@langchain/openai";
import { createAgent, tool } from "langchain";
import { StatehouseSaver } from "langgraph-checkpoint-statehouse";
import { StatehouseMiddleware } from "langgraph-checkpoint-statehouse/middleware";
import { z } from "zod";
import { MODEL } from "../../../testing/runs/model-server.js";
import { testLiveReruns } from "../../../testing/runs/reruns.js";

const schema = z.object({ order: z.string(), amount: z.number().default(0) });

testLiveReruns(({ db, url, functions }, systemPrompt, options, { stream, isStored, isHosted }) => {
  const model = new ChatOpenAI({ model: MODEL, apiKey: "none", configuration: { baseURL: url }, maxRetries: 0 });
  // With an artifact, the recorded message includes the id of its call.
  const tools = Object.entries(functions).map(([name, run]) =>
    tool(async (args) => [await run(args), args], { name, schema, responseFormat: "content_and_artifact" }),
  );
  const inner = createAgent({ model, tools, systemPrompt });
  const delegate = async ({ order }) => (await inner.invoke({ messages: [["user", order]] })).messages.at(-1).text;
  const hosted = isHosted ? [{ type: "mcp", server_label: "bank", server_url: url }] : [];
  const agent = createAgent({
    model,
    systemPrompt,
    tools: [...tools, ...hosted, tool(delegate, { name: "delegate", schema })],
    middleware: options ? [new StatehouseMiddleware(db, "support", options)] : [],
    checkpointer: isStored ? new StatehouseSaver({ client: db, namespace: db.erasures.namespace }) : new MemorySaver(),
  });
  return async (thread_id, text, statehouse) => {
    const config = { configurable: { thread_id, statehouse }, streamMode: stream ? "messages" : "values" };
    await (await agent.stream({ messages: [["user", text]] }, config)).pipeTo(new WritableStream());
  };
});
