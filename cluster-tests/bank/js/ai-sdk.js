// The agent built with the AI SDK. It has no checkpoints, so the application supplies the history and repeats the call.
import { createOpenAI } from "@ai-sdk/openai";
import { generateText, stepCountIs, streamText, tool } from "ai";
import { StatehouseRecorder } from "statehouse-ai-sdk";
import { resuming } from "statehouse-client/runs";
import { MODEL, SUBAGENT } from "./shop.js";

const LIMITS = { stopWhen: stepCountIs(50), maxRetries: 0 };
const input = (job) => ({ messages: [...job.history, { role: "user", content: job.text }] });

export function build({ binding, db, instructions, provider, tools: given, options, runOptions }) {
  const model = createOpenAI(provider).chat(MODEL);
  const define = ({ description, schema, run }) => tool({ description, inputSchema: schema, execute: (args) => run(args) });
  const tools = Object.fromEntries(given.map((one) => [one.name, define(one)]));
  const house = new StatehouseRecorder(db, binding, options);
  const billing = new StatehouseRecorder(db, `${binding}-billing`, options);
  const run = async ({ task }) => (await generateText({ ...billing.wrap({ model, tools }), prompt: task, ...LIMITS })).text;
  const all = { ...tools, delegate: define({ ...SUBAGENT, run }) };

  async function invoke(job) {
    const agent = house.wrap({ session: job.session, model, tools: all, ...runOptions(job) });
    const call = { ...agent, ...LIMITS, instructions, ...input(job) };
    const result = job.stream ? await stream(call, job.stream === "aborted") : await generateText(call);
    if (result === undefined) {
      return ["aborted"];
    }
    const { content, text } = (await result.steps).at(-1);
    return content.some(({ type }) => type === "tool-approval-request") ? ["paused"] : ["answered", text];
  }

  const served = {
    agent: { model, tools: all, instructions, ...LIMITS },
    prepare: input,
    outcome: ({ text }) => ["answered", text],
  };
  return { house, served, handle: (job) => (job.kind === "resume" ? resuming(() => invoke(job)) : invoke(job)) };
}

/** Reads a stream to its end, or aborts it at the first tool call and returns nothing. */
async function stream(call, isAborted) {
  const controller = new AbortController();
  const errors = [];
  const result = streamText({ ...call, abortSignal: controller.signal, onError: ({ error }) => errors.push(error) });
  for await (const { type } of result.fullStream) {
    if (isAborted && type === "tool-call") {
      controller.abort();
    }
  }
  if (errors.length > 0 && !controller.signal.aborted) {
    throw errors[0];
  }
  return controller.signal.aborted ? undefined : result;
}
