export { Agent, OpenAIChatCompletionsModel, run, setTracingDisabled, tool } from "@openai/agents";
export { OpenAI } from "openai";
