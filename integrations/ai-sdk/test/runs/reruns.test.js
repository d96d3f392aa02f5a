import { createOpenAI } from "@ai-sdk/openai";
import { tool } from "ai";
import { StatehouseRecorder } from "statehouse-ai-sdk";
import { z } from "zod";
import { MODEL } from "../../../testing/runs/model-server.js";
import { testLiveReruns } from "../../../testing/runs/reruns.js";
import { generate } from "./binding.js";

const inputSchema = z.object({ order: z.string(), amount: z.number().default(0) });

function build({ db, url, functions }, instructions, options, { stream }) {
  const model = createOpenAI({ baseURL: url, apiKey: "none" }).chat(MODEL);
  const inner = Object.fromEntries(Object.entries(functions).map(([name, execute]) => [name, tool({ inputSchema, execute })]));
  const execute = async ({ order }) => (await generate({ model, instructions, tools: inner, prompt: order }, stream)).text;
  const parts = { model, tools: { ...inner, delegate: tool({ inputSchema, execute }) } };
  const [house, histories] = [options && new StatehouseRecorder(db, "support", options), new Map()];
  return async (session, content, run) => {
    const history = [...(histories.get(session) ?? []), { role: "user", content }];
    const messages = (await house?.withResults(session, history)) ?? history;
    const last = await generate({ ...(house?.wrap({ session, ...parts, ...run }) ?? parts), instructions, messages }, stream);
    histories.set(session, [...messages, ...last.messages]);
  };
}

testLiveReruns(build, { hasStore: false });
