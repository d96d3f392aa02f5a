import { createOpenAI } from "@ai-sdk/openai";
import { stepCountIs, tool, wrapLanguageModel } from "ai";
import { z } from "zod";
import { MODEL } from "../../../testing/runs/model-server.js";
import { testWrappedClient } from "../../../testing/runs/wrapped-client.js";
import { generate } from "./binding.js";
import { Recorder } from "./featured.js";

async function run({ house, client, ask, isStream }) {
  const fetch = (_url, { body }) => client.chat.completions.create(JSON.parse(body)).asResponse();
  const inner = createOpenAI({ baseURL: client.baseURL, apiKey: "none", fetch }).chat(MODEL);
  const model = wrapLanguageModel({
    model: inner,
    middleware: { transformParams: async ({ params }) => (await ask()) && params },
  });
  const tools = { ask: tool({ inputSchema: z.object({}), execute: ask }) };
  await generate({ ...house.wrap({ session: "s", model, tools }), prompt: "Hi", stopWhen: stepCountIs(2) }, isStream);
}

testWrappedClient("ai-sdk", Recorder, run, 5);
