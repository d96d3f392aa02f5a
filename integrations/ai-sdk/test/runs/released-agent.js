// The agent of released-shop.js on the AI SDK. A release runs this file to record its runs.
import { generateText, stepCountIs, tool } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { StatehouseRecorder } from "statehouse-ai-sdk";
import { RunPaused, resuming } from "statehouse-client/runs";
import { z } from "zod";

export { Statehouse } from "statehouse-client";
export { Recording } from "statehouse-client/runs";
export const BINDING = "ai-sdk";

const inputSchema = z.object({ order: z.string(), amount: z.number().optional() });

/** Returns an agent whose functions return the answer or the kind of pause. */
export function build(shop, { reconcile, instructions = "Be kind." } = {}) {
  const house = new StatehouseRecorder(shop.db, "support", { guards: shop.guards(reconcile) });
  const tools = Object.fromEntries(Object.entries(shop.tools).map(([name, execute]) => [name, tool({ inputSchema, execute })]));
  const say = async (session, prompt) => {
    const agent = house.wrap({ session, model: scripted(shop), tools });
    try {
      const { steps, text } = await generateText({ ...agent, instructions, prompt, stopWhen: stepCountIs(5), maxRetries: 0 });
      return steps.at(-1).content.some(({ type }) => type === "tool-approval-request") ? "approval" : text;
    } catch (error) {
      return error instanceof RunPaused ? error.pause.kind : Promise.reject(error);
    }
  };
  return { house, say, resume: (session) => resuming(() => say(session, session)) };
}

function scripted(shop) {
  const doGenerate = ({ prompt }) => {
    const parts = (wanted) => prompt.filter(({ role }) => role === wanted).flatMap(({ content }) => content);
    const results = parts("tool").map(({ output }) => output.value);
    const next = shop.plan(parts("user")[0].text, results);
    const call = { type: "tool-call", toolCallId: next.id, toolName: next.name, input: JSON.stringify(next.args) };
    return {
      content: [next.id ? call : { type: "text", text: next }],
      finishReason: { unified: next.id ? "tool-calls" : "stop" },
      usage: { inputTokens: { total: 100 }, outputTokens: { total: 10 } },
      warnings: [],
    };
  };
  return new MockLanguageModelV4({ doGenerate });
}
