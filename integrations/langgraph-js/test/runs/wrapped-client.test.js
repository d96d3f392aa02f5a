import { ChatOpenAICompletions } from "@langchain/openai";
import { createAgent, tool } from "langchain";
import { z } from "zod";
import { MODEL } from "../../../testing/runs/model-server.js";
import { testWrappedClient } from "../../../testing/runs/wrapped-client.js";
import { Recorder } from "./featured.js";

async function run({ house, client, ask, isStream }) {
  class Model extends ChatOpenAICompletions {
    client = client;
  }
  const model = new Model({ model: MODEL, apiKey: "none", configuration: { baseURL: client.baseURL } });
  const screen = { name: "screen", wrapModelCall: async (request, next) => (await ask()) && next(request) };
  const agent = createAgent({ model, tools: [tool(ask, { name: "ask", schema: z.object({}) })], middleware: [house, screen] });
  const config = { configurable: { thread_id: "s" }, streamMode: isStream ? "messages" : "values" };
  for await (const _ of await agent.stream({ messages: [{ role: "user", content: "Hi" }] }, config)) {
    // Only the charge matters.
  }
}

testWrappedClient("langgraph-js", Recorder, run, 5);
