import assert from "node:assert/strict";
import { test } from "node:test";
import { createAnthropic } from "@ai-sdk/anthropic";
import { createGoogleGenerativeAI } from "@ai-sdk/google";
import { createOpenAI } from "@ai-sdk/openai";
import { generateText, streamText } from "ai";
import { testClient } from "statehouse-client/testing";
import { testUsage } from "../../../testing/runs/usage.js";
import { Recorder } from "./featured.js";

const PROVIDERS = {
  chat: (options) => createOpenAI(options).chat,
  responses: (options) => createOpenAI(options).responses,
  anthropic: createAnthropic,
  gemini: createGoogleGenerativeAI,
};

testUsage("ai-sdk", {
  Recorder,
  apis: Object.keys(PROVIDERS),
  async call({ api, model: name, url, mode, house }) {
    const model = PROVIDERS[api]({ baseURL: url, apiKey: "none" })(name);
    const options = { ...house.wrap({ session: "s", model }), prompt: "Hi" };
    await (mode === "stream" ? streamText(options).text : generateText(options));
  },
});

test("a model of the previous specification is charged under a budget", async () => {
  const usage = { inputTokens: { total: 200 }, outputTokens: { total: 30 } };
  const doGenerate = async () => ({ content: [], finishReason: { unified: "stop" }, warnings: [], usage });
  const model = { specificationVersion: "v3", provider: "openai.chat", modelId: "gpt-4.1", supportedUrls: {}, doGenerate };
  const db = await testClient();
  await db.budgets.set("agent:a", { money: 1 });
  await generateText({ ...new Recorder(db, "a", { reserve: 1 }).wrap({ session: "s", model }), prompt: "Hi" });
  assert.equal(Number((await db.sessions.state("s")).costUsd), 0.00064);
});
