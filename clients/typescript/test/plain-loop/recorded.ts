import { OpenAI } from "openai";
import { Statehouse } from "../../src/index.js";
import { Recorder } from "../../src/runs.js";
import { tools, transfer } from "./office.js";

export const house = new Recorder(new Statehouse(), "payables", { reserve: "0.05", leaseMs: 3000 });
const client = house.wrap(new OpenAI());
const pay = house.guard({ name: "transfer", key: (a) => a.invoice, approval: (a) => !(a.amount <= 500) }, transfer);

export const answer = house.entry("answer", async (text: string) => {
  const messages: OpenAI.ChatCompletionMessageParam[] = [{ role: "user", content: text }];
  for (;;) {
    const { choices } = await client.chat.completions.create({ model: "gpt-5", messages, tools });
    const reply = choices[0]?.message;
    if (!reply?.tool_calls) {
      return reply?.content;
    }
    messages.push(reply);
    for (const call of reply.tool_calls.filter((one) => one.type === "function")) {
      const content = await pay(JSON.parse(call.function.arguments)).catch(String);
      messages.push({ role: "tool", tool_call_id: call.id, content });
    }
  }
});
