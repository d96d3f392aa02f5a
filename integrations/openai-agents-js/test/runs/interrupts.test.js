import { Agent, MemorySession, OpenAIChatCompletionsModel, setTracingDisabled, tool } from "@openai/agents";
import { OpenAI } from "openai";
import { StatehouseRunner } from "statehouse-openai-agents";
import { z } from "zod";
import { testOwnApprovals } from "../../../testing/runs/interrupts.js";
import { MODEL } from "../../../testing/runs/model-server.js";
import { OLD } from "../../../testing/runs/rerun-world.js";

const parameters = z.object({ order: z.string(), amount: z.number().default(0) });
setTracingDisabled(true);

testOwnApprovals(({ db, url, functions, options }, stream, isDirect, replier) => {
  const model = new OpenAIChatCompletionsModel(new OpenAI({ baseURL: url, apiKey: "none", maxRetries: 0 }), MODEL);
  const tools = Object.entries(functions).map(([name, execute]) =>
    tool({ name, description: name, parameters, execute, needsApproval: !isDirect }),
  );
  const toolUseBehavior = isDirect ? "stop_on_first_tool" : "run_llm_again";
  const agent = new Agent({ name: "support", instructions: OLD, model, tools, toolUseBehavior });
  const [house, sessions] = [new StatehouseRunner(db, "support", options()), {}];
  const target = replier === "recording" ? house.attach(agent) : agent;
  const ask = async (sessionId, input, reply) => {
    sessions[sessionId] ??= new MemorySession({ sessionId });
    const result = await house.run(target, input, { session: sessions[sessionId], stream });
    await result.completed;
    if (reply) {
      result.state[reply === true ? "approve" : "reject"](result.interruptions[0], { message: reply });
      await ask(sessionId, result.state);
    }
  };
  return [house, ask];
});
