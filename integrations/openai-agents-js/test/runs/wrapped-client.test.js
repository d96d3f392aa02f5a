import { Agent, OpenAIChatCompletionsModel, tool } from "@openai/agents";
import { z } from "zod";
import { MODEL } from "../../../testing/runs/model-server.js";
import { testWrappedClient } from "../../../testing/runs/wrapped-client.js";
import { Recorder } from "./featured.js";

testWrappedClient("openai-agents-js", Recorder, async ({ house, client, ask, isStream }) => {
  const tools = [tool({ name: "ask", description: "", parameters: z.object({ pin: z.string() }), execute: ask })];
  const agent = new Agent({ name: "a", model: new OpenAIChatCompletionsModel(client, MODEL), tools });
  await (await house.run(agent, "Hi", { sessionId: "s", stream: isStream })).completed;
});
