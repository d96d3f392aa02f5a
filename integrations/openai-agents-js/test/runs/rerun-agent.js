// The agent of the shared live reruns, built with the OpenAI Agents SDK.
import {
  Agent,
  hostedMcpTool,
  MemorySession,
  OpenAIChatCompletionsModel,
  OpenAIResponsesModel,
  run,
  tool,
} from "@openai/agents";
import { OpenAI } from "openai";
import { StatehouseRunner, StatehouseSession } from "statehouse-openai-agents";
import { z } from "zod";
import { MODEL } from "../../../testing/runs/model-server.js";
import { outcome } from "./binding.js";

const parameters = z.object({ order: z.string(), amount: z.number().default(0) });
const toolOf = ([name, execute]) => tool({ name, description: name, parameters, execute });

export function build({ db, url, functions }, instructions, options, { stream, isStored, isHosted, Class = Agent }) {
  const Model = isHosted ? OpenAIResponsesModel : OpenAIChatCompletionsModel;
  const model = new Model(new OpenAI({ baseURL: url, apiKey: "none", maxRetries: 0 }), MODEL);
  const inner = new Agent({ name: "billing", instructions, model, tools: Object.entries(functions).map(toolOf) });
  const delegate = toolOf(["delegate", async ({ order }) => (await run(inner, order)).finalOutput]);
  const hosted = isHosted ? [hostedMcpTool({ serverLabel: "bank", serverUrl: url })] : [];
  const agent = new Class({ name: "support", instructions, model, tools: [...inner.tools, ...hosted, delegate] });
  const [house, sessions] = [options ? new StatehouseRunner(db, "support", options) : { run }, {}];
  return (sessionId, text, statehouse) => {
    sessions[sessionId] ??= isStored ? new StatehouseSession({ sessionId, client: db }) : new MemorySession({ sessionId });
    return outcome(house.run(agent, text, { session: sessions[sessionId], stream, statehouse }));
  };
}
