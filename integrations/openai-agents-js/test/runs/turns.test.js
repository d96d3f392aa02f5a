// Second messages and stops.
import { Agent, MemorySession, OpenAIChatCompletionsModel, run, setTracingDisabled, tool } from "@openai/agents";
import { OpenAI } from "openai";
import { isRerun } from "statehouse-client/runs";
import { StatehouseRunner, StatehouseSession } from "statehouse-openai-agents";
import { z } from "zod";
import { testTurns } from "../../../testing/runs/turns.js";

setTracingDisabled(true);

async function textOf(result) {
  await result.completed;
  return result.finalOutput;
}

function binding({ isAttached, stream }) {
  const build = (house, { db, namespace, url, pay }) => {
    const model = new OpenAIChatCompletionsModel(new OpenAI({ baseURL: url, apiKey: "none" }), "m");
    const tools = [tool({ name: "pay", description: "Pays.", parameters: z.object({ order: z.string() }), execute: pay })];
    const agent = new Agent({ name: "support", model, tools });
    const served = isAttached ? house.attach(agent) : agent;
    const session = isRerun() ? new MemorySession() : new StatehouseSession({ sessionId: "s", client: db, namespace });
    const say = (text, signal) => house.run(served, text, { session, signal, stream }).then(textOf);
    return { served, say, ask: (text) => run(new Agent({ name: "clerk", model }), text, { stream }).then(textOf), textOf };
  };
  return { Recorder: StatehouseRunner, build };
}

// An agent that is not attached queues because its session has one writer.
testTurns("plain", binding({}));
testTurns("attached and streamed", binding({ isAttached: true, stream: true }));
