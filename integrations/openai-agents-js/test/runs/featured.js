// The agent of the shared trials, built with the OpenAI Agents SDK. Its variant is a subclass, and takes a list as input.
import { Agent, MCPServerStdio, OpenAIProvider, Runner, setTracingDisabled, tool } from "@openai/agents";
import { OpenAI } from "openai";
import { z } from "zod";
import { ASIDE, MODEL } from "../../../testing/runs/model-server.js";

export { StatehouseRunner as Recorder } from "statehouse-openai-agents";

setTracingDisabled(true);

const parameters = z.object({ pin: z.string() });

export async function connect(options) {
  const server = new MCPServerStdio({ ...options, clientSessionTimeoutSeconds: 60 });
  await server.connect();
  return server;
}

class Support extends Agent {
  #turns = 0;

  async getSystemPrompt() {
    return `This is turn ${this.#turns}.`;
  }

  getAllTools(...args) {
    this.#turns++;
    return super.getAllTools(...args);
  }
}

export async function converse({ url, house, signal, onChunk, tools: given, mcp, isStream = false, ...has }) {
  const modelProvider = new OpenAIProvider({
    openAIClient: new OpenAI({ baseURL: url, apiKey: "none", maxRetries: 0 }),
    useResponses: false,
  });
  const [runner, model] = [new Runner({ modelProvider }), await modelProvider.getModel(MODEL)];
  const delegate = async () => {
    const result = await runner.run(new Agent({ name: "clerk", model: MODEL }), ASIDE, { stream: isStream });
    await result.completed;
    return result.finalOutput;
  };
  const request = { input: ASIDE, modelSettings: {}, tools: [], handoffs: [], outputType: "text", tracing: false };
  const functions = { ...given, delegate, ask: async () => (await model.getResponse(request)).output[0].content[0].text };
  const onStream = ({ event }) => onChunk(event.type);
  const worker = new Agent({ name: "worker", model });
  const work = (house?.guards.size ? house.wrap(worker) : worker).asTool({
    toolName: "work",
    parameters,
    inputBuilder: () => ASIDE,
    onStream: isStream ? undefined : onStream,
  });
  const check = {
    name: "check",
    runInParallel: false,
    execute: async () => ({ outputInfo: await delegate(), tripwireTriggered: false }),
  };
  const agent = new (has.isVariant ? Support : Agent)({
    name: "support",
    model: MODEL,
    tools: [
      work,
      ...Object.entries(functions).map(([name, execute]) => tool({ name, description: name, parameters, execute })),
    ],
    mcpServers: mcp ? [mcp] : [],
    inputGuardrails: has.hasGuardrail ? [check] : [],
    outputType: has.isStructured ? z.object({ count: z.number() }) : "text",
    modelSettings: has.hasRetries ? { retry: { maxRetries: 2, policy: () => ({ retry: true, delayMs: 0 }) } } : {},
  });
  const [input, options] = [
    has.isVariant ? [{ role: "user", content: "Go ahead." }] : "Go ahead.",
    { stream: isStream, signal },
  ];
  const result = await (house?.run(agent, input, { ...options, sessionId: "s", runConfig: runner }) ??
    runner.run(agent, input, options));
  for await (const { type, name, data, item } of isStream ? result : []) {
    onChunk({ type, name, data, item: item?.rawItem });
  }
  await result.completed;
  return {
    answer: result.cancelled ? undefined : result.finalOutput,
    history: result.history,
    tokens: result.state.usage.totalTokens,
  };
}
