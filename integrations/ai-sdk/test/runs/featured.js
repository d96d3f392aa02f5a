// The agent of the shared trials, built with the AI SDK. In its variant, an ordinary function returns a tool's progress.
import { createMCPClient } from "@ai-sdk/mcp";
import { Experimental_StdioMCPTransport } from "@ai-sdk/mcp/mcp-stdio";
import { createOpenAI } from "@ai-sdk/openai";
import { generateText, Output, stepCountIs, streamText, tool, wrapLanguageModel } from "ai";
import { z } from "zod";
import { ASIDE, MODEL } from "../../../testing/runs/model-server.js";
import { generate } from "./binding.js";

export { StatehouseRecorder as Recorder } from "statehouse-ai-sdk";

const inputSchema = z.object({ pin: z.string() });

export async function connect(server) {
  const client = await createMCPClient({ transport: new Experimental_StdioMCPTransport(server) });
  return { tools: await client.tools(), close: () => client.close() };
}

async function* work() {
  yield "working";
  yield "finished";
}

function withFallback(model, other) {
  const wrapGenerate = ({ doGenerate, params }) => doGenerate().catch(() => other.doGenerate(params));
  const wrapStream = ({ doStream, params }) => doStream().catch(() => other.doStream(params));
  return wrapLanguageModel({ model, middleware: { wrapGenerate, wrapStream } });
}

function essence({ type, text, delta, toolCallId, input, output, preliminary, error, finishReason }) {
  return { type, text, delta, toolCallId, input, output, preliminary, error: error?.message ?? error, finishReason };
}

export async function converse({ url, house, signal, onChunk, tools: given, mcp, tier, isStream, ...has }) {
  const openai = createOpenAI({ baseURL: url, apiKey: "none" });
  const model = openai.chat(MODEL);
  const functions = {
    ...given,
    work: has.isVariant ? () => work() : work,
    ask: async () =>
      (await model.doGenerate({ prompt: [{ role: "user", content: [{ type: "text", text: ASIDE }] }] })).content[0].text,
    delegate: async () => (await generate({ model, prompt: ASIDE }, isStream)).text,
  };
  const tools = {
    ...mcp?.tools,
    ...Object.fromEntries(Object.entries(functions).map(([name, execute]) => [name, tool({ inputSchema, execute })])),
  };
  const wrap = (parts) => house?.wrap({ session: "s", ...parts }) ?? parts;
  const agent = wrap({ model, tools });
  const options = {
    ...agent,
    model: has.hasFallback ? withFallback(agent.model, wrap({ model: openai.chat("gpt-4o-mini"), tools }).model) : agent.model,
    prompt: "Go ahead.",
    prepareStep: has.hasSummarizer ? async () => ({ instructions: await functions.delegate() }) : undefined,
    stopWhen: stepCountIs(8),
    maxRetries: has.hasRetries ? 2 : 0,
    abortSignal: signal,
    providerOptions: { openai: { serviceTier: tier } },
    output: has.isStructured ? Output.object({ schema: z.object({ count: z.number() }) }) : undefined,
  };
  const result = isStream ? streamText({ ...options, onError: () => undefined }) : await generateText(options);
  for await (const part of result.fullStream ?? []) {
    onChunk(essence(part));
  }
  return {
    answer: await result.output,
    steps: (await result.steps).map(({ content }) => content.map(({ type }) => type).sort()),
  };
}
