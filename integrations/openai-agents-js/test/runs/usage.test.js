import { Agent, OpenAIChatCompletionsModel, OpenAIResponsesModel } from "@openai/agents";
import OpenAI from "openai";
import { testUsage } from "../../../testing/runs/usage.js";
import { Recorder } from "./featured.js";

const MODELS = { chat: OpenAIChatCompletionsModel, responses: OpenAIResponsesModel };

testUsage("openai-agents-js", {
  Recorder,
  apis: Object.keys(MODELS),
  async call({ api, model, url, mode, house }) {
    const agent = new Agent({ name: "a", model: new MODELS[api](new OpenAI({ baseURL: url, apiKey: "none" }), model) });
    await (await house.run(agent, "Hi", { sessionId: "s", stream: mode === "stream" })).completed;
  },
});
