import { ChatAnthropic } from "@langchain/anthropic";
import { ChatGoogleGenerativeAI } from "@langchain/google-genai";
import { ChatOpenAI } from "@langchain/openai";
import { createAgent } from "langchain";
import { testUsage } from "../../../testing/runs/usage.js";
import { Recorder } from "./featured.js";

const MODELS = {
  chat: (given, baseURL) => new ChatOpenAI({ ...given, configuration: { baseURL } }),
  responses: (given, baseURL) => new ChatOpenAI({ ...given, configuration: { baseURL }, useResponsesApi: true }),
  anthropic: (given, anthropicApiUrl) => new ChatAnthropic({ ...given, anthropicApiUrl, maxTokens: 100 }),
  gemini: (given, baseUrl) => new ChatGoogleGenerativeAI({ ...given, baseUrl }),
};
const SETTINGS = { fast: { invocationKwargs: { speed: "fast" } }, priority: { service_tier: "priority" } };
const TOOLS = {
  web_search: [{ type: "web_search" }],
  google_search: [{ googleSearch: {} }],
  url_context: [{ urlContext: {} }],
};
const BLOCKS = {
  audio: [{ type: "media", data: "AAAA", mimeType: "audio/wav" }],
  cache_1h: [{ type: "text", text: "Hi", cache_control: { type: "ephemeral", ttl: "1h" } }],
};

testUsage("langgraph-js", {
  Recorder,
  apis: Object.keys(MODELS),
  modes: ["plain", "stream", "events"],
  async call({ api, model, request, url, mode, house }) {
    const given = { model, apiKey: "none", maxRetries: 0, ...SETTINGS[request] };
    const agent = createAgent({ model: MODELS[api](given, url), tools: TOOLS[request] ?? [], middleware: [house] });
    const [input, configurable] = [{ messages: [{ role: "user", content: BLOCKS[request] ?? "Hi" }] }, { thread_id: "s" }];
    const chunks =
      mode === "events"
        ? agent.streamEvents(input, { configurable, version: "v3" })
        : agent.stream(input, { configurable, streamMode: mode === "stream" ? "messages" : "values" });
    for await (const _ of await chunks) {
      // Only the charge matters.
    }
  },
});
