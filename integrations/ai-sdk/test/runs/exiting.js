// Makes one call that stops after its tool results, and exits at once or when the process is idle.
import { generateText, streamText, tool } from "ai";
import { StatehouseRecorder } from "statehouse-ai-sdk";
import { Statehouse } from "statehouse-client";
import { z } from "zod";
import { modelOf } from "./adapter.js";

const { client, session, isStream } = JSON.parse(process.argv[2]);
const house = new StatehouseRecorder(new Statehouse(client), "support", { price: () => 0, leaseMs: 3_600_000 });
const model = modelOf(() => ({ calls: [{ id: "c1", name: "lookup", args: {} }] }));
const tools = { lookup: tool({ inputSchema: z.object({}), execute: () => "41" }) };
const options = { ...house.wrap({ session, model, tools }), prompt: "check A", onFinish: () => undefined };
if (isStream) {
  const parts = streamText(options).fullStream.getReader();
  while ((await parts.read()).value.type !== "start-step") {}
} else {
  await generateText(options);
  process.exit(0);
}
