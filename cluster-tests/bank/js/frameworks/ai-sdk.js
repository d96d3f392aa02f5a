export { createOpenAI } from "@ai-sdk/openai";
export { generateText, stepCountIs, streamText, ToolLoopAgent, tool } from "ai";
