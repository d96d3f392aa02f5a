// The agent built with the OpenAI Agents SDK for JavaScript, with a wrapped subagent.
import { Agent, OpenAIChatCompletionsModel, setTracingDisabled, tool } from "@openai/agents";
import OpenAI from "openai";
import { StatehouseRunner, StatehouseSession } from "statehouse-openai-agents";
import { MODEL, SUBAGENT } from "./shop.js";

const TURNS_MAX = 50;

export function build({ binding, db, threadsNamespace, instructions, provider, tools: given, options, runOptions }) {
  setTracingDisabled(true);
  const model = new OpenAIChatCompletionsModel(new OpenAI({ ...provider, maxRetries: 0 }), MODEL);
  const tools = given.map(({ schema, run, ...named }) => tool({ ...named, parameters: schema, execute: (args) => run(args) }));
  const house = new StatehouseRunner(db, binding, options);
  const billing = house.wrap(new Agent({ name: "billing", model, tools }));
  const delegate = billing.asTool({ toolName: "delegate", toolDescription: SUBAGENT.description });
  const agent = new Agent({ name: "support", instructions, model, tools: [...tools, delegate] });

  function optionsOf(job) {
    const session = new StatehouseSession({ sessionId: job.session, client: db, namespace: threadsNamespace });
    return { session, maxTurns: TURNS_MAX };
  }

  async function handle(job) {
    const common = optionsOf(job);
    if (job.kind === "resume") {
      return outcome(await house.resume(agent, common));
    }
    const send = (more) => house.run(agent, job.text, { ...common, statehouse: runOptions(job), ...more });
    if (!job.stream) {
      return outcome(await send());
    }
    const controller = new AbortController();
    const result = await send({ stream: true, signal: controller.signal });
    for await (const { type } of result) {
      if (job.stream === "aborted" && type === "run_item_stream_event") {
        controller.abort();
        return ["aborted"];
      }
    }
    await result.completed;
    return outcome(result);
  }

  return { house, handle, served: { agent, prepare: (job) => ({ ...optionsOf(job), input: job.text }), outcome } };
}

function outcome(result) {
  return result.interruptions.length > 0 ? ["paused"] : ["answered", String(result.finalOutput)];
}
