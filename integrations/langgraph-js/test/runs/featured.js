// The agent of the shared trials, built with `createAgent`. Its variant lists the recorder before the other middleware.
import { MultiServerMCPClient } from "@langchain/mcp-adapters";
import { ChatOpenAI } from "@langchain/openai";
import {
  createAgent,
  modelFallbackMiddleware,
  modelRetryMiddleware,
  providerStrategy,
  tool,
  toolRetryMiddleware,
} from "langchain";
import { z } from "zod";
import { ASIDE, MODEL } from "../../../testing/runs/model-server.js";

export { StatehouseMiddleware as Recorder } from "langgraph-checkpoint-statehouse/middleware";

const schema = z.object({ pin: z.string() });

export async function connect(server) {
  const client = new MultiServerMCPClient({ doors: { transport: "stdio", ...server } });
  return { tools: (await client.getTools()).map((one) => Object.assign(one, { name: "remote" })), close: () => client.close() };
}

export function modelAt(url, fields) {
  return new ChatOpenAI({ model: MODEL, apiKey: "none", configuration: { baseURL: url }, maxRetries: 0, ...fields });
}

function essence({ type, content, tool_calls, status, artifact }) {
  return { type, content, tool_calls, status, artifact };
}

async function textOf(chunks) {
  let text = "";
  for await (const chunk of await chunks) {
    text += chunk.text;
  }
  return text;
}

function toolsOf(model, { look, ...given }, isStream) {
  const functions = {
    ...given,
    work(_input, { writer }) {
      writer?.("working");
      return "finished";
    },
    ask: async () => (isStream ? textOf(model.stream(ASIDE)) : (await model.invoke(ASIDE)).text),
    delegate: async () => (await createAgent({ model }).invoke({ messages: ASIDE })).messages.at(-1).text,
  };
  return [
    tool((input) => ["found", look(input)], { name: "look", schema, responseFormat: "content_and_artifact" }),
    ...Object.entries(functions).map(([name, run]) => tool(run, { name, schema })),
  ];
}

export async function converse({ url, house, signal, onChunk, tools, mcp, tier, isStream, fields, format, ...has }) {
  const model = modelAt(url, { service_tier: tier, ...fields });
  const atOnce = { maxRetries: 2, initialDelayMs: 0 };
  const others = [
    ...(has.hasRetries ? [modelRetryMiddleware(atOnce), toolRetryMiddleware(atOnce)] : []),
    ...(has.hasFallback ? [modelFallbackMiddleware(modelAt(url, { model: "gpt-4o-mini" }))] : []),
  ];
  const agent = createAgent({
    model,
    tools: [...toolsOf(model, tools, isStream), ...(mcp?.tools ?? [])],
    middleware: (has.isVariant ? [house, ...others] : [...others, house]).filter(Boolean),
    responseFormat: has.isStructured ? providerStrategy(z.object({ count: z.number() })) : format,
  });
  const [input, config] = [{ messages: "Go ahead." }, { configurable: { thread_id: "s" }, signal }];
  let state = isStream ? undefined : await agent.invoke(input, config);
  for await (const [mode, chunk] of state
    ? []
    : await agent.stream(input, { ...config, streamMode: ["messages", "custom", "values"] })) {
    if (mode === "values") {
      state = chunk;
    } else {
      onChunk(mode === "custom" ? chunk : essence(chunk[0]));
    }
  }
  return { answer: state.structuredResponse ?? state.messages.at(-1).text, messages: state.messages.map(essence) };
}
