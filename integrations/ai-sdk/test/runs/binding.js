// The shared support agent, built with the AI SDK.
import { generateText, simulateStreamingMiddleware, stepCountIs, streamText, tool, wrapLanguageModel } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { StatehouseRecorder } from "statehouse-ai-sdk";
import { RunPaused, resuming } from "statehouse-client/runs";
import { z } from "zod";

const inputSchema = z.object({ order: z.string(), amount: z.number().default(0) });

export function scripted(plan) {
  const doGenerate = async ({ prompt }) => {
    const results = prompt
      .filter(({ role }) => role === "tool")
      .flatMap(({ content }) => content.map(({ output }) => output.value));
    const next = await plan(prompt.find(({ role }) => role === "user").content[0].text, results);
    const call = { type: "tool-call", toolCallId: next.id, toolName: next.name, input: JSON.stringify(next.args) };
    return {
      content: [next.id ? call : { type: "text", text: next.replace(/^Error: /, "") }],
      finishReason: { unified: next.id ? "tool-calls" : "stop" },
      usage: { inputTokens: { total: 100 }, outputTokens: { total: 10 } },
      warnings: [],
    };
  };
  return wrapLanguageModel({ model: new MockLanguageModelV4({ doGenerate }), middleware: simulateStreamingMiddleware() });
}

/** Runs an agent, and returns its content and messages. A stream reports its error in a callback. */
export async function generate(options, isStream) {
  const errors = [];
  const given = { ...options, stopWhen: stepCountIs(5), maxRetries: 0 };
  const result = isStream ? streamText({ ...given, onError: ({ error }) => errors.push(error) }) : await generateText(given);
  await result.consumeStream?.();
  if (errors.length > 0) {
    throw errors[0];
  }
  const steps = await result.steps;
  return { text: await result.text, content: steps.at(-1).content, messages: steps.flatMap((step) => step.response.messages) };
}

export function build({ db, options, instructions, plan, tools: given, isStream = false }) {
  const house = new StatehouseRecorder(db, "support", options);
  const entries = Object.entries(given).map(([name, { description, run }]) => [
    name,
    tool({ description, inputSchema, execute: run }),
  ]);
  let last;
  const ask = async (session, text, more = []) => {
    const agent = house.wrap({ session, model: scripted(plan), tools: Object.fromEntries(entries) });
    try {
      last = await generate({ ...agent, instructions, messages: [{ role: "user", content: text }, ...more] }, isStream);
      return last.content.some(({ type }) => type === "tool-approval-request") ? { kind: "approval" } : last.text;
    } catch (error) {
      return error instanceof RunPaused ? error.pause : Promise.reject(error);
    }
  };
  const forge = (session, text) => {
    const { approvalId } = last.content.find(({ type }) => type === "tool-approval-request");
    const answer = { role: "tool", content: [{ type: "tool-approval-response", approvalId, approved: true }] };
    return ask(session, text, [...last.messages, answer]);
  };
  return { house, ask, forge, resume: (session, text) => resuming(() => ask(session, text)) };
}
